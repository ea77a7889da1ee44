package synod.sim.run;

import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.sim.multipaxos.LogRun;
import synod.sim.multipaxos.LogSimulation;
import synod.sim.multipaxos.LogSimulationSettings;
import synod.sim.multipaxos.TraceSink;
import synod.sim.paxos.SmallWorld;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.all.CombinedWorld;
import synod.sim.world.all.Shrinker;
import synod.sim.world.all.WorldShape;
import synod.sim.world.conditions.BadDays;
import synod.sim.world.durability.PowerLosses;
import synod.sim.world.guarantees.GuaranteeWorkload;
import synod.sim.world.identity.OperatorErrors;
import synod.sim.world.locks.LockWorkload;
import synod.sim.world.mirror.MirrorWorld;
import synod.sim.world.outcomes.RegistryWorkload;
import synod.sim.world.overload.OverloadWorkload;
import synod.sim.world.rollback.Rollbacks;
import synod.sim.world.zookeeper.WorldRun;
import synod.sim.xa.XaWorld;
import synod.sim.zab.ZabSimulation;
import synod.sim.zab.ZabWorld;

/** Runs simulations and prints their results, for {@code bin/synod sim}. */
public final class SimMain {
    /** Subject of a simulation. */
    public enum Subject {
        /** Single-decree Paxos. All states of a small system are searched, so there are no seeds. */
        PAXOS,
        /** The replicated log without its server. */
        LOG,
        /** The replicated log while its members change. */
        MEMBERS,

        /** Complete servers with disks and clients. */
        REPLICA,
        /** {@link #LOG} and {@link #REPLICA}, with the same seeds. */
        MULTIPAXOS,
        /** ZAB without its server. */
        ZAB,
        /** Complete servers that switch between ZAB and Multi-Paxos. */
        SWITCH,
        /** Complete servers with clients of the lock service. */
        LOCKS,
        /** Ensembles that mirror each other over a faulty line. */
        MIRROR,
        /** Transaction managers, faulty XA resources and the outcome registry. */
        XA,
        /** Complete servers with clients of the outcome registry. */
        REGISTRY,
        /** Complete servers with little memory and greedy clients. */
        MEMORY,
        /** Complete servers with default settings, on long links and slow disks. */
        CONDITIONS,
        /** Complete servers with drawn timers and episodes of faults, judged only by what their clients see. */
        GUARANTEES,
        /** Complete servers that answer before their disks, and lose their power. */
        DURABILITY,
        /** Complete servers whose disks return to earlier copies. */
        ROLLBACK,
        /** Two clusters with real handshakes, and an operator who mixes up their directories, names and member lists. */
        IDENTITY,
        /** The commit protocols. Their module has the campaign, so {@link SimMain#run} refuses this subject. */
        COMMIT,
        /** Complete servers with any set of workloads. */
        ALL;

        /** Returns the name on the command line. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Options of a simulation.
     *
     * @param subject the subject
     * @param firstSeed the first seed
     * @param seeds the number of seeds
     * @param nodes the number of nodes; 0 if each seed decides
     * @param trace true to print all events
     * @param jobs the number of seeds that run at the same time
     * @param limitNanos after this time no further seed begins
     * @param shape changes the shape that a seed of {@link Subject#ALL} draws
     */
    public record Options(
            Subject subject,
            long firstSeed,
            int seeds,
            int nodes,
            boolean trace,
            int jobs,
            long limitNanos,
            UnaryOperator<WorldShape> shape) {
        /** @throws IllegalArgumentException if a number is out of range */
        public Options {
            if (seeds < 1) {
                throw new IllegalArgumentException("--seeds must be at least 1, not " + seeds);
            }
            if (nodes < 0 || nodes > 7) {
                throw new IllegalArgumentException("--nodes must be from 0 to 7, not " + nodes);
            }
            if (jobs < 1 || jobs > MAX_JOBS) {
                throw new IllegalArgumentException("--jobs must be from 1 to " + MAX_JOBS + ", not " + jobs);
            }
            if (trace && jobs > 1) {
                throw new IllegalArgumentException("a trace needs --jobs 1, not " + jobs);
            }
            if ((subject == Subject.COMMIT || subject == Subject.SWITCH || subject == Subject.XA) && nodes > 0) {
                throw new IllegalArgumentException(
                        "--nodes does not apply to " + subject.word() + ": each run decides the number of processes");
            }
        }
    }

    private static final int MAX_JOBS = 256;

    /** Results are printed in the order of their seeds. Each job may be this many seeds ahead of a slow one. */
    private static final int SEEDS_AHEAD = 16;

    /** Other workloads cannot share a world with a rollback, so a campaign of all workloads adds one for some seeds. Odd, to reach both protocols. */
    private static final int ROLLBACK_EVERY = 15;

    private final Options options;
    private final PrintStream out;
    private final AtomicLong usedCpuNanos = new AtomicLong();

    private SimMain(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /**
     * Runs the simulation and prints its results.
     *
     * @return the exit code: 0 if no rule was broken and nearly all runs were decided, otherwise 1
     */
    public static int run(Options options, PrintStream out) {
        if (options.subject == Subject.PAXOS) {
            return new SimMain(options, out).search();
        }
        return campaign(options, out).printVerdict() ? 0 : 1;
    }

    /** Runs the seeds, and prints all but the verdict. */
    static CampaignReport campaign(Options options, PrintStream out) {
        return new SimMain(options, out).runSeeds();
    }

    // ---- search of all states

    private int search() {
        boolean isGood = search(
                "one round per proposer, with refusals and crashes",
                new SmallWorld.Bound(3, 1, 1, true, true, 5_000_000));
        isGood &= search(
                "two rounds of the first proposer, with crashes",
                new SmallWorld.Bound(3, 2, 1, false, true, 5_000_000));
        isGood &= search("two rounds of the second proposer", new SmallWorld.Bound(3, 1, 2, false, false, 5_000_000));
        isGood &= search("two rounds per proposer", new SmallWorld.Bound(3, 2, 2, false, false, 5_000_000));
        return isGood ? 0 : 1;
    }

    private boolean search(String what, SmallWorld.Bound bound) {
        long began = System.nanoTime();
        SmallWorld.Result result = SmallWorld.search(bound);
        boolean isGood = result.broken() == null && result.isComplete();
        out.printf(
                Locale.ROOT,
                "%s: %s, %,d states, %,d steps, %.1f s%n",
                what,
                isGood
                        ? "no rule broken"
                        : result.broken() == null
                                ? "FAILED, too many states"
                                : "FAILED, broken rule: " + result.broken(),
                result.states(),
                result.steps(),
                (System.nanoTime() - began) / 1e9);
        if (!isGood) {
            result.trace().forEach(line -> out.println("  " + line));
        }
        return isGood;
    }

    // ---- seeds

    private CampaignReport runSeeds() {
        long began = System.nanoTime();
        CampaignReport report = new CampaignReport(out);
        ExecutorService jobs = Executors.newFixedThreadPool(options.jobs);
        ArrayDeque<CompletableFuture<List<SeedRun>>> running = new ArrayDeque<>();
        int window = options.jobs == 1 ? 1 : SEEDS_AHEAD * options.jobs;
        int begun = 0;
        try {
            do {
                long seed = options.firstSeed + begun++;
                running.addLast(CompletableFuture.supplyAsync(() -> runTimed(seed), jobs));
                if (running.size() == window) {
                    running.removeFirst().join().forEach(report::add);
                }
            } while (begun < options.seeds && System.nanoTime() - began < options.limitNanos);
            running.forEach(runs -> runs.join().forEach(report::add));
        } finally {
            jobs.shutdownNow();
        }
        report.printTotals(begun, System.nanoTime() - began, usedCpuNanos.get());
        if (options.subject == Subject.ALL) {
            report.printReach();
        }
        return report;
    }

    private List<SeedRun> runTimed(long seed) {
        long began = cpuNanos();
        List<Subject> subjects = options.subject == Subject.MULTIPAXOS
                ? List.of(Subject.LOG, Subject.REPLICA)
                : List.of(options.subject);
        if (options.subject == Subject.ALL && options.seeds > 1 && seed % ROLLBACK_EVERY == 0) {
            subjects = List.of(Subject.ALL, Subject.ROLLBACK);
        }
        List<SeedRun> runs =
                subjects.stream().map(subject -> runSeed(subject, seed)).toList();
        usedCpuNanos.addAndGet(cpuNanos() - began);
        return runs;
    }

    private SeedRun runSeed(Subject subject, long seed) {
        Consumer<String> trace = options.trace ? out::println : null;
        return switch (subject) {
            case LOG, MEMBERS, ZAB -> runCores(subject, seed);
            case SWITCH -> outcome(subject, ZabWorld.run(seed, ZabWorld.Plan.SWITCHES, trace));
            case XA -> runManagers(seed);
            case REPLICA -> outcome(subject, WorldRun.run(WorldSettings.usual().withNodes(options.nodes), seed, trace));
            case ALL -> runAll(options.shape.apply(WorldShape.of(seed, options.nodes)), trace);
            case LOCKS -> outcome(subject, LockWorkload.run(seed, options.nodes, trace));
            case REGISTRY -> outcome(subject, RegistryWorkload.run(seed, options.nodes, trace));
            case MEMORY -> outcome(subject, OverloadWorkload.run(seed, options.nodes, trace));
            case CONDITIONS -> outcome(subject, BadDays.run(seed, options.nodes, trace));
            case DURABILITY -> outcome(subject, PowerLosses.run(seed, options.nodes, trace));
            case ROLLBACK -> outcome(subject, Rollbacks.run(seed, options.nodes, trace));
            case IDENTITY -> outcome(subject, OperatorErrors.run(seed, options.nodes, trace));
            case GUARANTEES -> outcome(subject, GuaranteeWorkload.run(seed, options.nodes, trace));
            case MIRROR -> outcome(subject, MirrorWorld.run(seed, options.nodes, trace));
            case PAXOS, COMMIT, MULTIPAXOS -> throw new IllegalStateException(subject + " is no single run");
        };
    }

    /**
     * Prints the smallest run that breaks the same rule as a failing one.
     *
     * @return the exit code, as for {@link #run}
     */
    public static int shrink(WorldShape shape, PrintStream out) {
        WorldResult first = CombinedWorld.run(shape, null);
        if (first.isGood()) {
            out.println("seed " + shape.seed() + " passes, so there is nothing to shrink");
            return 0;
        }
        WorldShape smallest = Shrinker.shrink(shape, smaller -> {
            boolean fails = CombinedWorld.run(smaller, null).failsLike(first);
            if (fails) {
                out.println("still fails: " + smaller.command());
            }
            return fails;
        });
        CampaignReport report = new CampaignReport(out);
        SeedRun last = runAll(smallest, null);
        report.add(last);
        out.printf(
                Locale.ROOT,
                "shrunk from %,d to %,d events%n",
                first.events(),
                last.result().events());
        printReplays(report.failures(), out);
        return 1;
    }

    /** Returns a number with its noun, in the plural if necessary. */
    public static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Prints the commands that repeat the failed runs. */
    public static void printReplays(List<String> commands, PrintStream out) {
        commands.forEach(command -> out.println("replay a failure: " + command));
    }

    private TraceSink sink() {
        return options.trace
                ? (nanos, who, what) -> out.printf(Locale.ROOT, "%12.6f %-5s %s%n", nanos / 1e9, who, what)
                : TraceSink.NONE;
    }

    private SeedRun runManagers(long seed) {
        XaWorld.Result run = XaWorld.run(seed, options.trace ? out::println : line -> {});
        SortedMap<String, Integer> counts = new TreeMap<>();
        run.counts().forEach((kind, count) -> counts.put(kind, Math.toIntExact(count)));
        int decided = counts.getOrDefault("decided", 0);
        return outcome(
                Subject.XA,
                decided + " decisions",
                new WorldResult(seed, run.failure(), 0, run.events(), decided, counts, run.fingerprint()));
    }

    private SeedRun runCores(Subject subject, long seed) {
        TraceSink sink = sink();
        LogSimulationSettings usual = subject == Subject.MEMBERS
                ? LogSimulationSettings.changingMembership()
                : LogSimulationSettings.defaults();
        LogSimulationSettings settings = usual.withNodes(options.nodes);
        boolean isZab = subject == Subject.ZAB;
        LogRun run = isZab ? ZabSimulation.run(settings, seed, sink) : LogSimulation.run(settings, seed, sink);
        SortedMap<String, Integer> counts = new TreeMap<>();
        run.faults()
                .forEach((kind, count) ->
                        counts.put(kind.name().toLowerCase(Locale.ROOT).replace('_', ' '), Math.toIntExact(count)));
        String work = count(run.nodes(), "node") + ", " + run.chosen() + (isZab ? " transactions" : " slots");
        return outcome(
                subject,
                work,
                new WorldResult(
                        seed,
                        text(run.failure()),
                        run.simulatedNanos(),
                        run.events(),
                        run.chosen(),
                        counts,
                        run.traceHash()));
    }

    private static SeedRun runAll(WorldShape shape, @Nullable Consumer<String> trace) {
        WorldResult run = CombinedWorld.run(shape, trace);
        String words = shape.workloads().stream()
                .sorted()
                .map(kind -> kind.word() + ", ")
                .collect(Collectors.joining());
        String work = words + count(shape.clients(), "client") + ", " + run.operations() + " operations";
        return new SeedRun(Subject.ALL.word(), work, run, shape.command(), shape.workloads());
    }

    private SeedRun outcome(Subject subject, WorldResult run) {
        return outcome(subject, run.operations() + " operations", run);
    }

    private SeedRun outcome(Subject subject, String work, WorldResult run) {
        String nodes = options.nodes == 0 ? "" : " --nodes " + options.nodes;
        return new SeedRun(
                subject.word(),
                work,
                run,
                "bin/synod sim " + subject.word() + " --seed " + run.seed() + nodes,
                Set.of());
    }

    /** Returns the message and the stack trace of a failure. */
    private static @Nullable String text(@Nullable Throwable failure) {
        if (failure == null) {
            return null;
        }
        StringBuilder text = new StringBuilder(failure.toString());
        for (StackTraceElement place : failure.getStackTrace()) {
            text.append("\n  at ").append(place);
        }
        return text.toString();
    }

    /** Returns the CPU time of this thread. A seed runs on one thread. */
    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
