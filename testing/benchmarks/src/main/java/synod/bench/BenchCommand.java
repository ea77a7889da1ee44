package synod.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import synod.bench.abuse.AbuseBench;
import synod.bench.abuse.CapacityBench;
import synod.bench.abuse.Greed;
import synod.bench.conditions.Condition;
import synod.bench.conditions.Conditions;
import synod.bench.conditions.ConditionsBench;
import synod.bench.conditions.ConditionsReport;
import synod.bench.load.BareServer;
import synod.bench.load.GeneratorProcess;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadPlan;
import synod.bench.load.LoadScenario;
import synod.bench.locks.LockBench;
import synod.bench.mirror.MirrorBench;
import synod.bench.system.Contender;
import synod.bench.trial.Sizing;
import synod.bench.trial.Trial;
import synod.bench.trial.TrialSettings;
import synod.bench.trial.Trials;

/** Implements {@code bin/synod bench}. */
public final class BenchCommand {
    private static final String USAGE = """
            Usage: bin/synod bench compare [--quick] [OPTIONS] [SCENARIO|TRIAL...]
                   bin/synod bench figures [--quick] [OPTIONS] [SECTION...]
                   bin/synod bench grow [OPTIONS] [AXIS...]
                   bin/synod bench size [OPTIONS]
                   bin/synod bench flow|top [OPTIONS] [get|set|mix]
                   bin/synod bench pages|threads [OPTIONS]
                   bin/synod bench history [OPTIONS] [writes|undo]
                   bin/synod bench durability [OPTIONS]
                   bin/synod bench locks [OPTIONS] [compare|fail-over]
                   bin/synod bench mirror [OPTIONS] lag|cost
                   bin/synod bench abuse [OPTIONS] [KIND...]
                   bin/synod bench capacity [OPTIONS] [ROW...]
                   bin/synod bench conditions [OPTIONS] [ROW...]
                   bin/synod bench load [NAME=VALUE...]
                   bin/synod bench micro [--quick] [PATTERN]
                   bin/synod bench storm [--pictures DIR] [--seeds N] [SCENARIO...]

            compare   Compares Synod with Apache ZooKeeper on this machine, in turns; about two hours, or 20 minutes with --quick.
                      Scenarios of load: set, set-64, set-8, set-large, get, mix, crowd, one, far, peek, create, create-64,
                      and the two workloads of ClickHouse's keeper-bench-suite: multi-write, multi-read.
                      Trials: heap, restart, snapshot, stalls, sessions, watchers, members (servers join and leave), and
                      three ways to lose the leader: kill (SIGKILL), terminate (SIGTERM, a clean stop), stop (SIGSTOP,
                      then SIGCONT). Without names it runs all of them.
                      These trials run only by name: cold (the first minute), tls, hand-over (a lock of Curator), footprint
                      (memory, and an idle server), data-center (1 ms for a round trip and for an fsync; needs cc).
              --baseline DIR      also measure another build of Synod; DIR is the root folder of its checkout
              --rounds N          interleaved rounds (5, of trials 3; quick 1)
              --seconds N         measured time of each scenario and round (6; quick 3)
              --warm-up N         seconds of load after each start (15; quick 6)
              --nodes N[,N]       ensemble sizes of the scenarios (1,3)
              --connections N     connections of the scenarios (12, or fewer with fewer outstanding requests);
                                  their number of outstanding requests stays
              --payload BYTES     size of the scenarios' values (100)
              --znodes N          size of the large tree (1000000; quick 100000)
              --sessions N        idle sessions, and watching sessions (10000; quick 1000)
              --trials N          how often each of kill, terminate and stop runs, in all rounds (10; quick 2)
              --systems A,B[,C]   two or three of apache, baseline, synod (apache,synod; with --baseline all three).
                                  For ensembles also zab (Synod with ZAB), and mixed (one such server among Apache's).
                                  The report compares the last one with the others: two builds of Synod in
                                  percent with the noise, different products as a ratio.
                                  The same system twice shows the noise of the method.
              --java-options S    Java options of the servers (-Xms1g -Xmx1g -XX:+UseG1GC)
              --dir DIR           parent of the servers' folders (target/bench); must not be in memory
              --output FILE       write the tables to FILE and the charts next to it
            figures   Measures the figures of the README and of the page Benchmarks, and writes them there; about 90 minutes.
                      It saves each round, and measures only the missing ones. Exits with 1 if a round has no result.
                      Sections (all): speed, faults, capacity, everyday, quota, laggard, durability, idle, history, sizes,
                      millions (needs 24 GiB of memory), overwrite.
                      everyday is a light load, and quota the same with half a core for each server, which needs the right
                      to create cgroups. These two, idle and the last three can be renewed without the others.
                      --baseline DIR     also measure that build of Synod in everyday and quota
                      --results DIR      folder of the saved rounds of one commit and machine (target/figures)
                      --write-only       write the pages from the saved rounds, also on a later commit
                      --quick            try the command with the smallest sizes; the pages go to the folder of the
                                         results (target/figures-quick)
                      Also --dir. It needs the C compiler cc.
            grow      Repeats the comparison with one dimension larger at a time: servers, connections, values,
                      children (set and get with up to a million children of one znode); about 10 minutes a round.
                      Options: those above from --baseline to --warm-up, --payload, and from --systems on.
                      Default of --java-options: -Xms2g -Xmx2g -XX:+UseG1GC -XX:+AlwaysPreTouch.
                      Without names it runs all of them.
            size      Measures Synod with trees of several sizes: heap, snapshot, start, rates of writes, catch-up of an empty
                      follower, and election. It takes about 5 minutes, and up to 18 GiB of memory.
                      --znodes N[,N]     sizes of the tree (10000,1000000,10000000)
                      --java-options S   (-Xms1g -Xmx6g -XX:+UseG1GC -XX:MaxGCPauseMillis=50)
                      Also --seconds (8), --warm-up (6) and --dir.
            load      Runs the load generator once against running servers. Names: servers=HOST:PORT[,...]
                      scenario= keys= connections= payload= warm-up=MILLIS measure=MILLIS pids=PID[,...]
                      device=/sys/dev/block/M:N/stat run=
            storm     Overloads simulated servers, with and without flow control. bin/synod bench storm --help lists the
                      scenarios.
            flow      Measures the processor time per request of one server with and without flow control, at a fixed rate;
                      about 9 minutes. The default scenario is mix.
                      --rate N           requests per second (half of the highest rate)
                      --rounds N         interleaved pairs (10)
                      Also --seconds, --warm-up, --payload, --java-options and --dir.
            top       The same for the samples and figures behind synod top, while it watches. The default rate is 20000.
            pages     Measures the processor time of an idle server with and without ten open pages of the console.
                      Options: --rounds, --seconds, --warm-up, --java-options and --dir.
            threads   Measures the processor time of the event loop per request, and the rate that this time allows; about
                      a minute.
                      --threads N        has no effect
                      Also --rounds (4), --seconds (2), --payload, --java-options and --dir.
            history   writes: the rate of setData with and without the history of znodes, also with values that do not
                      compress. undo: the time to undo 1,000 deletes in two trees. Without a name both; about 3 minutes.
                      --baseline DIR     also measure the writes of that build, with its history
                      --keep-mib N       size limit of each history (1024); the writes reach the default in the warm-up
                      --znodes N         size of the larger tree (1000000)
                      Also --rounds (4), --seconds (2), --warm-up (16), --java-options and --dir.
            durability  Compares synod.durability=disk and replicas with ZooKeeper's forceSync=yes and no, on three servers with
                      slow disks; under 3 minutes. Exits with 1 if a single write with replicas is not five times as fast
                      as with disk. It needs the C compiler cc.
                      --fsync-ms N       time that each fsync takes longer (20)
                      --java-options S   (-Xms256m -Xmx256m -XX:+UseG1GC)
                      Also --rounds (3), --seconds (1), --warm-up (15) and --dir.
            mirror    lag: the time from a write at a source to its event at a mirror. cost: the source with a mirror that is
                      slow, stopped or gone, and without one. They take about 3 and 7 minutes.
                      --rate N           writes per second (20000)
                      --rounds N         interleaved rounds (10)
                      Also --seconds (3), --warm-up (15), --java-options and --dir.
            locks     compare (default): latency, fairness and late writes of the lock service, Curator and etcd. It needs etcd
                      on the PATH. fail-over: kills the master of many sessions. They take 7 and 2 minutes.
                      --sessions N       sessions of the fail-over (10000)
                      --unary            one gRPC call per KeepAlive, instead of one stream per connection
                      Also --rounds, --seconds (at most 30), --warm-up, --java-options and --dir.
            abuse     Runs a seeded mix of greedy clients next to polite ones, on three servers of each system. Exits with 1 if a
                      server of Synod ends, a polite session ends, or a polite call fails or waits for more than 2 s.
                      Kinds (all): reads, pipelined-reads, multi-reads, writes, creates, deaf-watchers, watches, sessions,
                      half-frames, idle, limited.
                      --full             first fill the data to its limit; the default of --systems is then synod
                      --seed N           decides the order and the sizes (1)
                      --seconds N        duration for each system (600)
                      --systems A[,B]    any of apache, baseline, synod, zab (apache,synod); baseline needs --baseline DIR
                      --java-options S   (-Xmx256m, with the collector options of bin/synod)
                      Also --dir. The logs of the servers stay there.
            capacity  Fills one server of each system until it refuses or fails; about 4 minutes. Exits with 1 if Synod fails.
                      Rows (all): small, medium, large (znodes of 100, 1,000 and 20,000 bytes), watches.
                      Options: --systems, --baseline, --java-options and --dir, as for abuse.
            conditions  Runs each system on long links, slow disks and bad days; about 18 minutes a round. Exits with 1 if the
                      last system is worse than the first beyond the noise, or does not finish a row. It needs the C compiler cc.
                      --list             print the rows; without names it runs all of them
                      --rounds N         interleaved rounds (3)
                      --systems A[,B]    any of apache, baseline, synod, zab (apache,synod); baseline needs --baseline DIR
                      --parallel N       run N of the rows that only wait side by side (1)
                      --logs DIR         keep the logs of the servers there
                      --json             print the result as JSON, and the progress to standard error
                      --java-options S   (-Xms128m -Xmx1g -XX:+UseG1GC -XX:MaxGCPauseMillis=50)
                      Also --dir.
            micro     Runs the JMH benchmarks, with the allocated bytes per operation. PATTERN selects some of them.

            Examples: bin/synod bench compare --quick set
                      bin/synod bench compare --rounds 1 --trials 10 kill terminate stop
                      bin/synod bench compare --baseline ../synod-old --rounds 3 set one
                      bin/synod bench load servers=127.0.0.1:2181 scenario=mix measure=10000
            """;

    /** Options of both {@code compare} and {@code grow}. */
    private static final Set<String> SHARED = Set.of(
            "--baseline",
            "--rounds",
            "--seconds",
            "--warm-up",
            "--payload",
            "--systems",
            "--java-options",
            "--dir",
            "--output",
            "--home");

    /** The options of the servers whose processor times are compared. A compiler thread that ends would hide its time. */
    private static final String COST_OPTIONS =
            "-Xms512m -Xmx512m -XX:+UseG1GC -XX:+AlwaysPreTouch -XX:-UseDynamicNumberOfCompilerThreads";

    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int WRONG_USAGE = 2;

    private BenchCommand() {}

    /**
     * Runs a benchmark.
     *
     * @param args the arguments after {@code bench}
     * @param out receives progress and results
     * @return 0, 1 if a benchmark failed, or 2 if an argument is wrong
     */
    public static int run(String[] args, PrintStream out) {
        List<String> words = Arrays.asList(args);
        List<String> rest = words.isEmpty() ? words : words.subList(1, words.size());
        if (rest.contains("--help") || rest.contains("-h")) {
            out.print(USAGE);
            return OK;
        }
        try {
            return switch (words.isEmpty() ? "" : words.get(0)) {
                case "compare" -> compare(rest, out);
                case "grow" -> grow(rest, out);
                case "size" -> size(rest, out);
                case "mirror" -> mirror(rest, out);
                case "flow", "top", "pages" -> cost(words.isEmpty() ? "" : words.get(0), rest, out);
                case "threads" -> threads(rest, out);
                case "history" -> history(rest, out);
                case "durability" -> durability(rest, out);
                case "locks" -> locks(rest, out);
                case "abuse" -> abuse(rest, out);
                case "capacity" -> capacity(rest, out);
                case "conditions" -> conditions(rest, out);
                case "load" -> load(rest, out);
                case "micro" -> micro(rest, out);
                case "bare" -> BareServer.serve(Path.of(rest.get(0)), System.in, out);
                case "generate" -> GeneratorProcess.serve(System.in, out);
                case "--help", "-h", "help" -> {
                    out.print(USAGE);
                    yield OK;
                }
                default -> {
                    out.print(USAGE);
                    yield WRONG_USAGE;
                }
            };
        } catch (IllegalArgumentException e) {
            out.println("synod bench: " + e.getMessage());
            return WRONG_USAGE;
        } catch (IOException e) {
            out.println("synod bench: " + e.getMessage());
            return FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            out.println("synod bench: interrupted");
            return FAILED;
        }
    }

    private static int load(List<String> words, PrintStream out) throws IOException {
        out.println(LoadGenerator.run(LoadPlan.parse(String.join(" ", words))).summary());
        return OK;
    }

    private static int cost(String feature, List<String> words, PrintStream out)
            throws IOException, InterruptedException {
        Options options = Options.parse(
                words,
                Set.of(
                        "--rate",
                        "--rounds",
                        "--seconds",
                        "--warm-up",
                        "--payload",
                        "--java-options",
                        "--dir",
                        "--home"),
                Set.of());
        String id = options.words().isEmpty() ? "mix" : String.join(" ", options.words());
        if (!Set.of("get", "set", "mix").contains(id)) {
            throw new IllegalArgumentException(feature + " takes one of get, set and mix, not \"" + id + "\"");
        }
        Contender synod = new Contender(Contender.Kind.SYNOD, home(options));
        synod.checkBuilt();
        Comparison.Settings settings = settings(
                options,
                List.of(synod),
                List.of(LoadScenario.of(id).orElseThrow()),
                options.count("--rounds", 10),
                options.text("--java-options", COST_OPTIONS));
        if (feature.equals("pages")) {
            PagesCost.run(settings, out);
        } else if (feature.equals("top")) {
            new TopCost(settings, options.count("--rate", 20_000)).run(out);
        } else {
            new FlowCost(settings, options.count("--rate", 0)).run(out);
        }
        return OK;
    }

    private static int threads(List<String> words, PrintStream out) throws IOException, InterruptedException {
        Options options = Options.parse(
                words,
                Set.of("--threads", "--rounds", "--seconds", "--payload", "--java-options", "--dir", "--home"),
                Set.of());
        if (!options.words().isEmpty()) {
            throw new IllegalArgumentException("threads takes only options");
        }
        Contender synod = new Contender(Contender.Kind.SYNOD, home(options));
        synod.checkBuilt();
        Comparison.Settings settings = settings(
                options,
                List.of(synod),
                List.of(LoadScenario.GET, LoadScenario.SET),
                options.count("--rounds", 4),
                options.text("--java-options", COST_OPTIONS));
        if (options.has("--threads")) {
            out.println("Note: --threads has no effect, because the event loop serves all sockets.");
        }
        new ThreadsCost(settings, options.count("--seconds", 2)).run(out);
        return OK;
    }

    private static int history(List<String> words, PrintStream out) throws IOException, InterruptedException {
        Options options = Options.parse(
                words,
                Set.of(
                        "--baseline",
                        "--keep-mib",
                        "--znodes",
                        "--rounds",
                        "--seconds",
                        "--warm-up",
                        "--java-options",
                        "--dir",
                        "--home"),
                Set.of());
        String part = String.join(" ", options.words());
        if (!Set.of("", "writes", "undo").contains(part)) {
            throw new IllegalArgumentException("history takes writes or undo, not \"" + part + "\"");
        }
        List<Contender> systems = new ArrayList<>(List.of(new Contender(Contender.Kind.SYNOD, home(options))));
        if (options.has("--baseline")) {
            Path baseline = Path.of(options.text("--baseline", "")).toAbsolutePath();
            systems.add(0, new Contender(Contender.Kind.BASELINE, baseline.normalize()));
        }
        systems.forEach(Contender::checkBuilt);
        String javaOptions = options.text("--java-options", "-Xms1g -Xmx1g -XX:+UseG1GC");
        HistoryCost cost =
                new HistoryCost(settings(options, systems, List.of(), options.count("--rounds", 4), javaOptions), out);
        if (!part.equals("undo")) {
            cost.writes(
                    options.count("--warm-up", 16), options.count("--seconds", 2), options.count("--keep-mib", 1_024));
            out.println();
        }
        if (!part.equals("writes")) {
            cost.undo(options.count("--znodes", 1_000_000));
        }
        return OK;
    }

    private static int durability(List<String> words, PrintStream out) throws IOException, InterruptedException {
        Options options = Options.parse(
                words,
                Set.of("--fsync-ms", "--rounds", "--seconds", "--warm-up", "--java-options", "--dir", "--home"),
                Set.of());
        if (!options.words().isEmpty()) {
            throw new IllegalArgumentException("durability takes only options");
        }
        int fsyncMillis = options.count("--fsync-ms", 20);
        int seconds = options.count("--seconds", 1);
        String javaOptions = options.text("--java-options", "-Xms256m -Xmx256m -XX:+UseG1GC");
        Comparison.Settings settings = settings(options, List.of(), options.count("--rounds", 3), javaOptions);
        return new DurabilityCost(settings, fsyncMillis, seconds).run(out) ? OK : FAILED;
    }

    private static int mirror(List<String> words, PrintStream out) throws IOException, InterruptedException {
        Options options = Options.parse(
                words,
                Set.of("--rate", "--rounds", "--seconds", "--warm-up", "--java-options", "--dir", "--home"),
                Set.of());
        Contender synod = new Contender(Contender.Kind.SYNOD, home(options));
        synod.checkBuilt();
        Comparison.Settings settings = settings(
                options,
                List.of(synod),
                List.of(),
                options.count("--rounds", 10),
                options.text("--java-options", COST_OPTIONS));
        MirrorBench bench = new MirrorBench(
                synod,
                settings.folder(),
                settings.javaOptions(),
                options.count("--rate", 20_000),
                settings.rounds(),
                options.count("--seconds", 3),
                settings.warmUpSeconds());
        switch (String.join(" ", options.words())) {
            case "lag" -> bench.lag(out);
            case "cost" -> bench.cost(out);
            default -> throw new IllegalArgumentException("mirror takes lag or cost");
        }
        return OK;
    }

    private static int locks(List<String> words, PrintStream out) throws IOException, InterruptedException {
        Options options = Options.parse(
                words,
                Set.of("--rounds", "--seconds", "--warm-up", "--sessions", "--java-options", "--dir", "--home"),
                Set.of("--unary"));
        String part = options.words().isEmpty() ? "compare" : String.join(" ", options.words());
        Contender synod = new Contender(Contender.Kind.SYNOD, home(options));
        synod.checkBuilt();
        LockBench bench = new LockBench(
                synod,
                synod.home().resolve(options.text("--dir", "target/bench")),
                List.of(options.text("--java-options", "-Xms1g -Xmx1g -XX:+UseG1GC")
                        .strip()
                        .split("\\s+", -1)),
                options.count("--rounds", 5),
                options.count("--warm-up", part.equals("compare") ? 100 : 10),
                options.count("--seconds", 3),
                out);
        try {
            switch (part) {
                case "compare" -> bench.compare();
                case "fail-over" -> bench.failOver(options.count("--sessions", 10_000), !options.has("--unary"));
                default -> throw new IllegalArgumentException("locks takes compare or fail-over, not \"" + part + "\"");
            }
            return OK;
        } catch (IOException | InterruptedException | IllegalArgumentException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("a client has failed: " + e, e);
        }
    }

    private static int abuse(List<String> words, PrintStream out) throws IOException, InterruptedException {
        Options options = Options.parse(
                words,
                Set.of("--seed", "--seconds", "--systems", "--baseline", "--java-options", "--dir", "--home"),
                Set.of("--full"));
        List<Greed> kinds = Greed.named(options.words());
        Path home = home(options);
        boolean isFull = options.has("--full");
        AbuseBench bench = new AbuseBench(
                kinds,
                options.count("--seed", 1),
                options.count("--seconds", 600),
                isFull,
                smallHeap(options),
                home.resolve(options.text("--dir", "target/bench")));
        List<Contender> systems = systems(options, home).stream()
                .filter(system -> !isFull || system.isSynod() || options.has("--systems"))
                .toList();
        return bench.compare(systems, out) ? OK : FAILED;
    }

    private static List<String> smallHeap(Options options) {
        return List.of(
                options.text("--java-options", AbuseBench.JAVA_OPTIONS).strip().split("\\s+", -1));
    }

    private static int capacity(List<String> words, PrintStream out) throws IOException, InterruptedException {
        Options options =
                Options.parse(words, Set.of("--systems", "--baseline", "--java-options", "--dir", "--home"), Set.of());
        List<CapacityBench.Row> rows = CapacityBench.Row.named(options.words());
        Path home = home(options);
        CapacityBench bench =
                new CapacityBench(rows, smallHeap(options), home.resolve(options.text("--dir", "target/bench")));
        return bench.compare(systems(options, home), out) ? OK : FAILED;
    }

    private static int conditions(List<String> words, PrintStream out) throws IOException, InterruptedException {
        Options options = Options.parse(
                words,
                Set.of(
                        "--rounds",
                        "--systems",
                        "--baseline",
                        "--parallel",
                        "--logs",
                        "--java-options",
                        "--dir",
                        "--home"),
                Set.of("--list", "--json"));
        List<Condition> rows = Conditions.named(options.words());
        if (options.has("--list")) {
            rows.forEach(row -> out.printf("%-19s %s%n", row.id(), row.description()));
            return OK;
        }
        Path home = home(options);
        ConditionsBench.Settings settings = new ConditionsBench.Settings(
                systems(options, home),
                options.count("--rounds", 3),
                options.count("--parallel", 1),
                List.of(options.text("--java-options", "-Xms128m -Xmx1g -XX:+UseG1GC -XX:MaxGCPauseMillis=50")
                        .strip()
                        .split("\\s+", -1)),
                Files.createDirectories(home.resolve(options.text("--dir", "target/bench"))),
                options.has("--logs") ? Path.of(options.text("--logs", "")) : null);
        boolean isJson = options.has("--json");
        ConditionsReport report = new ConditionsBench(settings, isJson ? System.err : out).run(rows);
        String origin = Report.origin(
                command("conditions", words),
                today(),
                Machine.describe(home, settings.folder()),
                settings.javaOptions());
        out.println(isJson ? report.json(origin) : "\n" + origin + "\n" + report.markdown());
        return report.isGood() ? OK : FAILED;
    }

    private static int micro(List<String> words, PrintStream out) throws IOException {
        Options options = Options.parse(words, Set.of(), Set.of("--quick"));
        boolean isQuick = options.has("--quick");
        ChainedOptionsBuilder runs = new OptionsBuilder()
                .forks(1)
                .warmupIterations(isQuick ? 3 : 6)
                .warmupTime(TimeValue.seconds(1))
                .measurementIterations(isQuick ? 1 : 5)
                .measurementTime(TimeValue.seconds(1))
                .addProfiler(GCProfiler.class)
                .jvmArgs("-Xms512m", "-Xmx512m", "-XX:+UseSerialGC");
        for (String pattern : options.words().isEmpty() ? List.of("synod.bench.micro") : options.words()) {
            runs.include(pattern);
        }
        try {
            int done = new Runner(runs.build()).run().size();
            out.println(done + " micro-benchmarks done");
            return OK;
        } catch (RunnerException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static int grow(List<String> words, PrintStream out) throws IOException, InterruptedException {
        Options options = Options.parse(words, SHARED, Set.of("--quick"));
        List<Growth.Axis> axes = new ArrayList<>();
        for (String id : options.words()) {
            axes.add(Growth.Axis.of(id)
                    .orElseThrow(() ->
                            new IllegalArgumentException("no axis \"" + id + "\"; there are " + Growth.Axis.ids())));
        }
        Comparison.Settings settings = settings(
                options,
                List.of(LoadScenario.SET, LoadScenario.GET),
                options.count("--rounds", 1),
                options.text("--java-options", "-Xms2g -Xmx2g -XX:+UseG1GC -XX:+AlwaysPreTouch"));
        Files.createDirectories(settings.folder());
        Growth growth = Growth.run(settings, axes.isEmpty() ? List.of(Growth.Axis.values()) : axes, out);
        Machine machine = Machine.describe(settings.home(), settings.folder());
        String text = growth.markdown(Report.origin(command("grow", words), today(), machine, settings.javaOptions()));
        out.println();
        out.print(text);
        Optional<Path> output = output(options, settings.home());
        if (output.isPresent()) {
            Growth.write(text, output.get());
            out.println("\nWritten to " + output.get() + ".");
        }
        growth.failure().ifPresent(reason -> out.println("\nsynod bench: a point failed: " + reason));
        return growth.failure().isPresent() ? FAILED : OK;
    }

    private static int size(List<String> words, PrintStream out) throws IOException, InterruptedException {
        Options options = Options.parse(
                words, Set.of("--znodes", "--seconds", "--warm-up", "--java-options", "--dir", "--home"), Set.of());
        List<Integer> sizes = new ArrayList<>();
        for (String size : options.text("--znodes", "10000,1000000,10000000").split(",", -1)) {
            if (!size.matches("[1-9][0-9]{3,7}")) {
                throw new IllegalArgumentException("--znodes takes sizes from 1000 to 99999999, not \"" + size + "\"");
            }
            sizes.add(Integer.valueOf(size));
        }
        Contender synod = new Contender(Contender.Kind.SYNOD, home(options));
        synod.checkBuilt();
        Path folder = Files.createDirectories(synod.home().resolve(options.text("--dir", "target/bench")));
        List<String> javaOptions =
                List.of(options.text("--java-options", "-Xms1g -Xmx6g -XX:+UseG1GC -XX:MaxGCPauseMillis=50")
                        .strip()
                        .split("\\s+", -1));
        Sizing sizing = new Sizing(
                synod, folder, javaOptions, options.count("--warm-up", 6), options.count("--seconds", 8), out);
        boolean isComplete = sizing.measure(sizes);
        out.println();
        out.println(
                Report.origin(command("size", words), today(), Machine.describe(synod.home(), folder), javaOptions));
        out.print(sizing.table());
        return isComplete ? OK : FAILED;
    }

    private static String today() {
        return LocalDate.now(ZoneOffset.UTC).toString();
    }

    /** Returns the command line, which becomes part of the results. */
    private static String command(String verb, List<String> words) {
        return "bin/synod bench " + verb + (words.isEmpty() ? "" : " " + String.join(" ", words));
    }

    /** Returns the file for the results: the value of {@code --output}. */
    private static Optional<Path> output(Options options, Path home) {
        String named = options.text("--output", "");
        return named.isEmpty() ? Optional.empty() : Optional.of(home.resolve(named));
    }

    private static int compare(List<String> words, PrintStream out) throws IOException, InterruptedException {
        Set<String> names = new HashSet<>(SHARED);
        names.addAll(Set.of("--nodes", "--connections", "--znodes", "--sessions", "--trials"));
        Options options = Options.parse(words, names, Set.of("--quick"));
        for (String id : options.words()) {
            if (LoadScenario.of(id).isEmpty() && Trial.of(id).isEmpty()) {
                throw new IllegalArgumentException("no scenario and no trial \"" + id + "\"; there are "
                        + LoadScenario.ids() + ", " + Trial.ids());
            }
        }
        Comparison.Settings settings = settings(
                options,
                Stream.of(LoadScenario.values())
                        .filter(each -> isNamed(options, each.id))
                        .toList(),
                options.count("--rounds", options.has("--quick") ? 1 : 5),
                options.text("--java-options", "-Xms1g -Xmx1g -XX:+UseG1GC"));
        TrialSettings trialSettings = trialSettings(options, settings);
        Files.createDirectories(settings.folder());
        Machine machine = Machine.describe(settings.home(), settings.folder());
        if (machine.fileSystem().equals("tmpfs")) {
            out.println("Note: " + settings.folder() + " is in memory, so an fsync costs nothing here.");
        }
        Comparison.Outcome outcome =
                settings.scenarios().isEmpty() ? new Comparison.Outcome(List.of()) : Comparison.run(settings, out);
        Trials.Outcome trials = Trials.run(trialSettings, settings.contenders(), out);
        Report report = new Report(
                settings,
                outcome,
                trialSettings,
                trials,
                machine,
                baseline(settings),
                command("compare", words),
                today());
        out.println();
        out.print(report.markdown());
        Optional<Path> output = output(options, settings.home());
        if (output.isPresent()) {
            report.writeTo(output.get());
            out.println("\nWritten to " + output.get() + ", with the charts next to it.");
        }
        for (Trials.Failure failure : trials.failures()) {
            out.println("\nsynod bench: a trial failed: " + failure.firstLine() + "; see the logs above");
        }
        return trials.failures().isEmpty() ? OK : FAILED;
    }

    private static Comparison.Settings settings(
            Options options, List<LoadScenario> scenarios, int rounds, String javaOptions) {
        return settings(options, contenders(options, home(options)), scenarios, rounds, javaOptions);
    }

    private static Comparison.Settings settings(
            Options options, List<Contender> contenders, List<LoadScenario> scenarios, int rounds, String javaOptions) {
        boolean isQuick = options.has("--quick");
        Path home = home(options);

        List<Integer> sizes = new ArrayList<>();
        for (String size : options.text("--nodes", "1,3").split(",", -1)) {
            if (!size.matches("[1-9]")) {
                throw new IllegalArgumentException("--nodes takes sizes from 1 to 9, not \"" + size + "\"");
            }
            sizes.add(Integer.valueOf(size));
        }
        return new Comparison.Settings(
                contenders,
                sizes,
                scenarios,
                rounds,
                options.has("--connections") ? options.count("--connections", 1) : 0,
                Comparison.KEYS,
                options.count("--payload", 100),
                options.count("--warm-up", isQuick ? 6 : 15),
                options.count("--seconds", isQuick ? 3 : 6),
                List.of(javaOptions.strip().split("\\s+", -1)),
                home,
                home.resolve(options.text("--dir", "target/bench")));
    }

    /**
     * Returns the systems to compare.
     *
     * @throws IllegalArgumentException if the options contradict each other, or if a system is not built
     */
    static List<Contender> contenders(Options options, Path home) {
        List<Contender> contenders = systems(options, home);
        if (contenders.size() < 2 || contenders.size() > 3) {
            throw new IllegalArgumentException("--systems takes two or three systems");
        }
        return contenders;
    }

    private static List<Contender> systems(Options options, Path home) {
        String baseline = options.text("--baseline", "");
        List<Contender> contenders = new ArrayList<>();
        for (String id : options.text("--systems", baseline.isEmpty() ? "apache,synod" : "apache,baseline,synod")
                .split(",", -1)) {
            Contender.Kind kind = Contender.Kind.of(id)
                    .orElseThrow(() -> new IllegalArgumentException(
                            "no system \"" + id + "\"; there are " + Contender.Kind.ids()));
            boolean isBaseline = kind == Contender.Kind.BASELINE;
            if (isBaseline && baseline.isEmpty()) {
                throw new IllegalArgumentException(
                        "the system baseline needs --baseline DIR, the root of its checkout");
            }
            Contender contender = new Contender(
                    kind, isBaseline ? Path.of(baseline).toAbsolutePath().normalize() : home);
            contender.checkBuilt();
            contenders.add(contender);
        }
        if (!baseline.isEmpty() && contenders.stream().noneMatch(each -> each.kind() == Contender.Kind.BASELINE)) {
            throw new IllegalArgumentException("--baseline has no effect: add baseline to --systems");
        }
        return contenders;
    }

    /** Returns the commit and the folder of the baseline. Empty if there is no baseline. */
    private static String baseline(Comparison.Settings settings) throws IOException {
        for (Contender each : settings.contenders()) {
            if (each.kind() == Contender.Kind.BASELINE) {
                Path folder = settings.home().toAbsolutePath().normalize().relativize(each.home());
                return "commit " + Machine.readCommit(each.home()) + ", folder `" + folder + "`";
            }
        }
        return "";
    }

    private static TrialSettings trialSettings(Options options, Comparison.Settings settings) {
        boolean isQuick = options.has("--quick");
        return new TrialSettings(
                Stream.of(Trial.values())
                        .filter(each -> each.isDefault()
                                ? isNamed(options, each.id)
                                : options.words().contains(each.id))
                        .toList(),
                options.count("--rounds", isQuick ? 1 : 3),
                options.count("--znodes", isQuick ? 100_000 : 1_000_000),
                options.count("--sessions", isQuick ? 1_000 : 10_000),
                options.count("--trials", isQuick ? 2 : 10),
                settings.javaOptions(),
                settings.folder());
    }

    /** Returns true if this scenario or trial should run. Without names all of them run. */
    private static boolean isNamed(Options options, String id) {
        return options.words().isEmpty() || options.words().contains(id);
    }

    /** Returns the root of this project: the value of {@code --home}, or found from the working folder or these classes. */
    public static Path home(Options options) {
        String named = options.text("--home", "");
        if (!named.isEmpty()) {
            return Path.of(named).toAbsolutePath();
        }
        for (Path start : List.of(Path.of("").toAbsolutePath(), ownLocation())) {
            for (Path folder = start; folder != null; folder = folder.getParent()) {
                if (Files.exists(folder.resolve("testing/benchmarks/pom.xml"))) {
                    return folder;
                }
            }
        }
        throw new IllegalArgumentException("cannot find the project; name its root folder with --home");
    }

    private static Path ownLocation() {
        try {
            return Path.of(BenchCommand.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("cannot find the project; name its root folder with --home", e);
        }
    }
}
