package synod.sim.run;

import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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
import synod.sim.world.all.WorkloadKind;
import synod.sim.world.locks.LockWorkload;
import synod.sim.world.mirror.MirrorWorld;
import synod.sim.world.outcomes.RegistryWorkload;
import synod.sim.world.overload.OverloadWorkload;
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
     */
    public record Options(Subject subject, long firstSeed, int seeds, int nodes, boolean trace) {
        /** @throws IllegalArgumentException if a number is out of range */
        public Options {
            if (seeds < 1 || nodes < 0 || nodes > 7) {
                throw new IllegalArgumentException(
                        "expected at least 1 seed and 0 to 7 nodes, found " + seeds + " and " + nodes);
            }
            if ((subject == Subject.COMMIT || subject == Subject.SWITCH || subject == Subject.XA) && nodes > 0) {
                throw new IllegalArgumentException(
                        "--nodes does not apply to " + subject.word() + ": each run decides the number of processes");
            }
        }
    }

    private final Options options;
    private final PrintStream out;
    private final Map<String, Long> faults = new TreeMap<>();
    private final List<String> failures = new ArrayList<>();
    private final Map<WorkloadKind, Integer> workloads = new TreeMap<>();
    private long events;
    private long simulatedNanos;

    private SimMain(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /**
     * Runs the simulation and prints its results.
     *
     * @return the exit code: 0 if no rule was broken, otherwise 1
     */
    public static int run(Options options, PrintStream out) {
        SimMain main = new SimMain(options, out);
        return options.subject == Subject.PAXOS ? main.search() : main.campaign();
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

    private int campaign() {
        long began = System.nanoTime();
        long cpuBegan = cpuNanos();
        for (long seed = options.firstSeed; seed < options.firstSeed + options.seeds; seed++) {
            switch (options.subject) {
                case LOG, MEMBERS, ZAB -> runCores(options.subject, seed);
                case SWITCH -> runSwitches(seed);
                case XA -> runManagers(seed);
                case REPLICA -> runReplica(seed);
                case ALL -> runAll(seed);
                case LOCKS ->
                    report(Subject.LOCKS, LockWorkload.run(seed, options.nodes, options.trace ? out::println : null));
                case REGISTRY ->
                    report(
                            Subject.REGISTRY,
                            RegistryWorkload.run(seed, options.nodes, options.trace ? out::println : null));
                case MEMORY ->
                    report(
                            Subject.MEMORY,
                            OverloadWorkload.run(seed, options.nodes, options.trace ? out::println : null));
                case MIRROR ->
                    report(Subject.MIRROR, MirrorWorld.run(seed, options.nodes, options.trace ? out::println : null));
                case MULTIPAXOS -> {
                    runCores(Subject.LOG, seed);
                    runReplica(seed);
                }
                case PAXOS, COMMIT -> throw new IllegalStateException(options.subject + " has a campaign of its own");
            }
        }
        double cpuSeconds = Math.max(1, cpuNanos() - cpuBegan) / 1e9;
        out.printf(
                Locale.ROOT,
                "%n%s in %.1f s, %s%n%,d events, %,.0f per CPU second%n%.2f simulated hours, %.0f times faster than real time%n",
                count(options.seeds, "seed"),
                (System.nanoTime() - began) / 1e9,
                count(failures.size(), "failure"),
                events,
                events / cpuSeconds,
                simulatedNanos / 3.6e12,
                simulatedNanos / 1e9 / cpuSeconds);
        out.println("faults and events:");
        faults.forEach((kind, times) -> out.printf(Locale.ROOT, "  %,9d  %s%n", times, kind));
        if (options.subject == Subject.ALL) {
            out.println("seeds with each workload:");
            for (WorkloadKind kind : WorkloadKind.values()) {
                out.printf(Locale.ROOT, "  %,9d  %s%n", workloads.getOrDefault(kind, 0), kind.word());
            }
        }
        printReplays(failures, out);
        return failures.isEmpty() ? 0 : 1;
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

    private void runManagers(long seed) {
        XaWorld.Result run = XaWorld.run(seed, options.trace ? out::println : line -> {});
        run.counts().forEach((kind, count) -> faults.merge(kind, count, Long::sum));
        String work = run.counts().getOrDefault("decided", 0L) + " decisions";
        report(Subject.XA, seed, work, run.events(), 0, run.fingerprint(), run.failure());
    }

    private void runSwitches(long seed) {
        ZabWorld.Result run = ZabWorld.run(seed, ZabWorld.Plan.SWITCHES, sink());
        run.counts().forEach((kind, count) -> faults.merge(kind, (long) count, Long::sum));
        report(
                Subject.SWITCH,
                seed,
                run.acknowledged() + " writes",
                run.events(),
                run.simulatedNanos(),
                run.fingerprint(),
                text(run.failure()));
    }

    private void runCores(Subject subject, long seed) {
        TraceSink sink = sink();
        LogSimulationSettings usual = subject == Subject.MEMBERS
                ? LogSimulationSettings.changingMembership()
                : LogSimulationSettings.defaults();
        LogSimulationSettings settings = usual.withNodes(options.nodes);
        boolean isZab = subject == Subject.ZAB;
        LogRun run = isZab ? ZabSimulation.run(settings, seed, sink) : LogSimulation.run(settings, seed, sink);
        run.faults()
                .forEach((kind, count) ->
                        faults.merge(kind.name().toLowerCase(Locale.ROOT).replace('_', ' '), count, Long::sum));
        String work = count(run.nodes(), "node") + ", " + run.chosen() + (isZab ? " transactions" : " slots");
        report(subject, seed, work, run.events(), run.simulatedNanos(), run.traceHash(), text(run.failure()));
    }

    private void runReplica(long seed) {
        WorldSettings settings = WorldSettings.usual().withNodes(options.nodes);
        report(Subject.REPLICA, WorldRun.run(settings, seed, options.trace ? out::println : null));
    }

    private void runAll(long seed) {
        Set<WorkloadKind> kinds = WorkloadKind.of(seed);
        kinds.forEach(kind -> workloads.merge(kind, 1, Integer::sum));
        String words = kinds.stream().map(kind -> kind.word() + ", ").collect(Collectors.joining());
        report(Subject.ALL, words, CombinedWorld.run(seed, options.nodes, options.trace ? out::println : null));
    }

    private void report(Subject subject, WorldResult run) {
        report(subject, "", run);
    }

    private void report(Subject subject, String prefix, WorldResult run) {
        run.effects().forEach((kind, count) -> faults.merge(kind, (long) count, Long::sum));
        String work = prefix + run.operations() + " operations";
        report(subject, run.seed(), work, run.events(), run.simulatedNanos(), run.fingerprint(), run.failure());
    }

    private void report(
            Subject subject,
            long seed,
            String work,
            long count,
            long nanos,
            long fingerprint,
            @Nullable String failure) {
        events += count;
        simulatedNanos += nanos;
        out.printf(
                Locale.ROOT,
                "%s seed %d: %s; %s, %,d events, %.1f simulated seconds, fingerprint %016x%n",
                subject.word(),
                seed,
                failure == null ? "passed" : "FAILED",
                work,
                count,
                nanos / 1e9,
                fingerprint);
        if (failure != null) {
            failure.lines().forEach(line -> out.println("  " + line));
            String nodes = options.nodes == 0 ? "" : " --nodes " + options.nodes;
            failures.add("bin/synod sim " + subject.word() + " --seed " + seed + nodes);
        }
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

    /** Returns the CPU time of this thread. The simulator has no other thread. */
    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
