package synod.bench.figures;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import synod.bench.Comparison;
import synod.bench.DurabilityCost;
import synod.bench.HistoryCost;
import synod.bench.Machine;
import synod.bench.abuse.AbuseBench;
import synod.bench.abuse.CapacityBench;
import synod.bench.abuse.OverwriteBench;
import synod.bench.conditions.Condition;
import synod.bench.conditions.Conditions;
import synod.bench.conditions.ConditionsBench;
import synod.bench.conditions.ConditionsReport;
import synod.bench.conditions.Gauge;
import synod.bench.conditions.Reading;
import synod.bench.load.LoadResult;
import synod.bench.load.LoadScenario;
import synod.bench.system.Contender;
import synod.bench.system.CpuQuota;
import synod.bench.system.Surroundings;
import synod.bench.trial.Distance;
import synod.bench.trial.Figure;
import synod.bench.trial.LargeEnsemble;
import synod.bench.trial.Trial;
import synod.bench.trial.TrialSettings;
import synod.bench.trial.Trials;

/**
 * Runs the benchmark of each step. The page of the benchmarks states these amounts and options.
 *
 * @param baseline another build of Synod, which gets the everyday load too
 * @param folder parent of the servers' folders
 * @param isQuick true for the smallest amounts, which show only that a step works
 */
record Measurements(Path home, @Nullable Contender baseline, Path folder, boolean isQuick, PrintStream out)
        implements FiguresRun.Meter {
    /** These rows mostly wait, so all but {@code kill} run side by side. */
    static final List<String> FAULTS = List.of(
            "long-links", "resets", "slow-disks", "slow-leader-disk", "paused-leader", "cut-off-leader", "kill");

    static final List<String> LAGGARD = List.of("busy-laggard");

    static final int MILLION = 1_000_000;
    static final List<Integer> LARGE_TREES = List.of(5 * MILLION, 10 * MILLION);
    static final List<Integer> LARGE_HEAPS_MIB = List.of(1_024, 4_096);

    /** One row each with a disk, a relay and a signal. */
    private static final List<String> QUICK_FAULTS = List.of("slow-disks", "cut-off-leader", "kill");

    /** The single writes come first: they leave processor time to Java's compiler, which helps all later loads. */
    private static final List<LoadScenario> LOADS =
            List.of(LoadScenario.ONE, LoadScenario.SET, LoadScenario.GET, LoadScenario.CROWD, LoadScenario.SET_8);

    private static final List<String> COLUMNS = List.of(Samples.ZOOKEEPER, Samples.SYNOD);
    private static final String USUAL_OPTIONS = "-Xms1g -Xmx1g -XX:+UseG1GC";
    private static final String GROWING_HEAP_OPTIONS = "-Xms128m -Xmx1g -XX:+UseG1GC -XX:MaxGCPauseMillis=50";
    private static final String LARGE_HEAP_OPTIONS = "-Xms1g -Xmx6g -XX:+UseG1GC -XX:MaxGCPauseMillis=50";
    private static final int WARM_UP_SECONDS = 30;

    /** Half as much follows with single writes, so no load is measured before 36 s. */
    private static final int SPEED_WARM_UP_SECONDS = 24;

    private static final int VALUE_BYTES = 100;
    private static final int FSYNC_MILLIS = 20;
    private static final int HISTORY_WARM_UP_SECONDS = 16;
    private static final int HISTORY_MIB = 1_024;

    /** Returns ZooKeeper and Synod. */
    List<Contender> systems() {
        return List.of(new Contender(Contender.Kind.APACHE, home), synod());
    }

    @Override
    public Samples measure(Step step) throws IOException, InterruptedException {
        return switch (step.section()) {
            case SPEED -> speed(step.round());
            case FAULTS -> conditions(isQuick ? QUICK_FAULTS : FAULTS, step.round());
            case CAPACITY -> capacity(step.round());
            case DISTANCE -> distance(step.round());
            case EVERYDAY, QUOTA -> everyday(step);
            case LAGGARD -> conditions(LAGGARD, step.round());
            case DURABILITY -> durability();
            case IDLE -> idle();
            case HISTORY -> history();
            case SIZES -> size(MILLION, step.round());
            case MILLIONS -> size(LARGE_TREES.get(step.round() - 1), step.round());
            case OVERWRITE -> overwrite(LARGE_HEAPS_MIB.get(step.round() - 1));
        };
    }

    private Samples speed(int round) throws IOException, InterruptedException {
        Samples samples = new Samples();
        Comparison.Settings settings = settings(systems(), 1, SPEED_WARM_UP_SECONDS, USUAL_OPTIONS);
        for (Comparison.Entry each : Comparison.runRound(settings, round, out).entries()) {
            addLoad(samples, each.scenario().id, COLUMNS.get(each.contender()), each.result());
        }
        return samples;
    }

    private Samples conditions(List<String> names, int round) throws IOException, InterruptedException {
        List<Condition> rows = Conditions.named(names);
        List<String> options = words(GROWING_HEAP_OPTIONS);
        ConditionsBench.Settings settings =
                new ConditionsBench.Settings(systems(), round, rows.size(), options, folder, null);
        ConditionsReport report = new ConditionsBench(settings, out).run(rows, round);
        Samples samples = new Samples();
        for (Condition row : rows) {
            for (int system = 0; system < COLUMNS.size(); system++) {
                addReading(
                        samples,
                        row,
                        COLUMNS.get(system),
                        report.rounds(row, system).get(0));
            }
        }
        return samples;
    }

    /**
     * Adds the figures of one system. A wait that has not ended is a result.
     *
     * @throws IOException if the reading has a problem that its figures do not show, such as a fault that had no effect
     */
    static void addReading(Samples samples, Condition row, String column, Reading reading) throws IOException {
        boolean showsProblem = false;
        for (Gauge gauge : Gauge.values()) {
            Double value = reading.values().get(gauge);
            if (value != null && (gauge != Gauge.OWN || !row.figure().isEmpty())) {
                samples.add(key(row.id(), gauge), column, value);
                showsProblem |= value.isInfinite();
            }
        }
        if (!reading.problem().isEmpty() && !showsProblem) {
            throw new IOException(row.id() + ", " + column + ": " + reading.problem());
        }
    }

    /** Returns the name under which a figure of a condition is saved. */
    static String key(String condition, Gauge gauge) {
        return condition + " " + gauge.name().toLowerCase(Locale.ROOT);
    }

    /** Only the rows of the chart have more than one round, because a count hardly varies. */
    private Samples capacity(int round) throws IOException, InterruptedException {
        List<CapacityBench.Row> rows =
                CapacityBench.Row.named(round == 1 ? List.of("small", "medium", "large") : List.of("small", "large"));
        CapacityBench bench =
                new CapacityBench(rows, words(AbuseBench.JAVA_OPTIONS + (isQuick ? " -Xmx64m" : "")), folder);
        Samples samples = new Samples();
        for (CapacityBench.Row row : rows) {
            for (int system : Contender.order(COLUMNS.size(), round)) {
                Contender contender = systems().get(system);
                CapacityBench.Result result = bench.run(contender, row, out);
                String name = row.name().toLowerCase(Locale.ROOT);
                out.println(name + ", " + contender.title() + ": " + Figure.show(result.count()));
                if (contender.isSynod() && !result.isRefused()) {
                    throw new IOException(name + ": Synod has failed instead of refusing");
                }
                samples.add(name, COLUMNS.get(system), result.count());
            }
        }
        return samples;
    }

    private Samples distance(int round) throws IOException, InterruptedException {
        Samples samples = new Samples();
        for (int system : Contender.order(COLUMNS.size(), round)) {
            Distance.measure(
                    systems().get(system),
                    folder,
                    words(USUAL_OPTIONS),
                    (label, value) -> addShown(samples, label, COLUMNS.get(system), value));
        }
        return samples;
    }

    private Samples everyday(Step step) throws IOException, InterruptedException {
        List<Contender> systems = new ArrayList<>(systems());
        List<String> columns = new ArrayList<>(COLUMNS);
        if (baseline != null) {
            systems.add(1, baseline);
            columns.add(1, "Synod at " + Machine.readCommit(baseline.home()));
        }
        List<EverydayLoad.Side> sides = new ArrayList<>();
        for (int system : Contender.order(systems.size(), step.round())) {
            Surroundings surroundings = step.section() == Section.QUOTA ? CpuQuota.halfCore() : Surroundings.PLAIN;
            sides.add(new EverydayLoad.Side(columns.get(system), systems.get(system), surroundings));
        }
        return new EverydayLoad(sides, words(GROWING_HEAP_OPTIONS), folder, isQuick ? 5_000 : 60_000, out).measure();
    }

    private Samples durability() throws IOException, InterruptedException {
        Samples samples = new Samples();
        DurabilityCost cost = new DurabilityCost(
                settings(systems(), 3, WARM_UP_SECONDS, "-Xms256m -Xmx256m -XX:+UseG1GC"), FSYNC_MILLIS, 1);
        cost.measure(out).forEach((mode, rounds) -> {
            boolean waits = mode == DurabilityCost.Mode.APACHE || mode == DurabilityCost.Mode.DISK;
            boolean isSynod = mode == DurabilityCost.Mode.DISK || mode == DurabilityCost.Mode.REPLICAS;
            String prefix = waits ? "disk" : "replicas";
            String column = isSynod ? Samples.SYNOD : Samples.ZOOKEEPER;
            for (DurabilityCost.Round round : rounds) {
                addLoad(samples, prefix + " leader", column, round.atLeader());
                addLoad(samples, prefix + " follower", column, round.atFollower());
                addLoad(samples, prefix + " many", column, round.many());
            }
        });
        return samples;
    }

    private Samples idle() throws IOException, InterruptedException {
        // The trial has its own amounts, and ignores those of the other trials.
        TrialSettings settings =
                new TrialSettings(List.of(Trial.FOOTPRINT), 1, 1_000, 1, 1, words(USUAL_OPTIONS), folder);
        Trials.Outcome outcome = Trials.run(settings, systems(), out);
        if (!outcome.failures().isEmpty()) {
            throw new IOException(outcome.failures().get(0).firstLine());
        }
        Samples samples = new Samples();
        for (Trials.Entry each : outcome.entries()) {
            samples.add(
                    each.figure().name(),
                    COLUMNS.get(each.contender()),
                    each.figure().value());
        }
        return samples;
    }

    private Samples history() throws IOException, InterruptedException {
        Samples samples = new Samples();
        Comparison.Settings settings = settings(List.of(synod()), 5, HISTORY_WARM_UP_SECONDS, USUAL_OPTIONS);
        new HistoryCost(settings, out)
                .writes(settings.warmUpSeconds(), 1, HISTORY_MIB)
                .forEach(rate -> samples.add(rate.values(), rate.server(), rate.perSecond()));
        return samples;
    }

    private Samples size(int znodes, int round) throws IOException, InterruptedException {
        Samples samples = new Samples();
        for (int system : Contender.order(COLUMNS.size(), round)) {
            LargeEnsemble.measure(
                    systems().get(system),
                    isQuick ? 10_000 : znodes,
                    folder,
                    words(LARGE_HEAP_OPTIONS),
                    (label, value) -> addShown(samples, key(znodes, label), COLUMNS.get(system), value));
        }
        return samples;
    }

    /** ZooKeeper has no memory limit, so it gets as many values as Synod has taken. */
    private Samples overwrite(int heapMib) throws IOException, InterruptedException {
        int heap = isQuick ? 128 : heapMib;
        OverwriteBench bench = new OverwriteBench(
                words("-Xms" + heap + "m -Xmx" + heap + "m -XX:+UseG1GC -XX:MaxGCPauseMillis=50"),
                folder,
                Duration.ofSeconds(isQuick ? 2 : 40));
        Samples samples = new Samples();
        int values = bench.run(
                synod(),
                Integer.MAX_VALUE,
                (label, value) -> addShown(samples, key(heapMib, label), Samples.SYNOD, value));
        bench.run(
                systems().get(0),
                values,
                (label, value) -> addShown(samples, key(heapMib, label), Samples.ZOOKEEPER, value));
        return samples;
    }

    /** Returns the name under which a figure of a tree or heap of this size is saved. */
    static String key(int size, String label) {
        return size + " " + label;
    }

    private void addShown(Samples samples, String row, String column, double value) {
        out.println(column + ", " + row + ": " + Figure.show(value));
        samples.add(row, column, value);
    }

    private static void addLoad(Samples samples, String name, String column, LoadResult result) {
        samples.add(name + " rate", column, result.operationsPerSecond());
        samples.add(name + " p50", column, result.p50Micros() / 1e3);
        samples.add(name + " p99", column, result.p99Micros() / 1e3);
    }

    private Comparison.Settings settings(
            List<Contender> contenders, int rounds, int warmUpSeconds, String javaOptions) {
        return new Comparison.Settings(
                contenders,
                List.of(3),
                LOADS,
                isQuick ? 1 : rounds,
                0,
                Comparison.KEYS,
                VALUE_BYTES,
                isQuick ? 2 : warmUpSeconds,
                isQuick ? 1 : 3,
                words(javaOptions),
                home,
                folder);
    }

    private Contender synod() {
        return new Contender(Contender.Kind.SYNOD, home);
    }

    private static List<String> words(String options) {
        return List.of(options.split(" ", -1));
    }
}
