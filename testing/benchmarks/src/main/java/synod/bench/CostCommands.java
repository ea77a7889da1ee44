package synod.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.bench.load.LoadScenario;
import synod.bench.system.Contender;

/** The subcommands that measure the cost of one feature. */
final class CostCommands {
    private CostCommands() {}

    /** Measures in rounds after a warm-up. */
    abstract static class InRounds extends ServerBenchmark {
        @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
        int rounds;

        @Option(names = "--seconds", paramLabel = "N", description = SECONDS)
        int seconds;

        @Option(names = "--warm-up", paramLabel = "N", description = WARM_UP)
        int warmUpSeconds;

        InRounds(String javaOptions, int rounds, int seconds, int warmUpSeconds) {
            super(javaOptions);
            this.rounds = rounds;
            this.seconds = seconds;
            this.warmUpSeconds = warmUpSeconds;
        }

        final Comparison.Settings settings(List<Contender> systems, List<LoadScenario> scenarios, int payloadBytes) {
            return new Comparison.Settings(
                    systems,
                    List.of(1, 3),
                    scenarios,
                    rounds,
                    0,
                    Comparison.KEYS,
                    payloadBytes,
                    warmUpSeconds,
                    seconds,
                    javaOptions(),
                    directories.home(),
                    directories.servers());
        }
    }

    /** Compares the processor time of one server with and without a feature. */
    abstract static class ProcessorTime extends InRounds {
        /** A compiler thread that ends would hide its time. */
        private static final String JAVA_OPTIONS =
                "-Xms512m -Xmx512m -XX:+UseG1GC -XX:+AlwaysPreTouch -XX:-UseDynamicNumberOfCompilerThreads";

        @Parameters(arity = "0..1", paramLabel = "SCENARIO", description = "get, set or mix (${DEFAULT-VALUE}).")
        String scenario = "mix";

        @Option(names = "--payload", paramLabel = "BYTES", description = "Size of each value (${DEFAULT-VALUE}).")
        int payloadBytes = USUAL_PAYLOAD_BYTES;

        ProcessorTime() {
            super(JAVA_OPTIONS, 10, 6, 15);
        }

        final Comparison.Settings settings() {
            if (!Set.of("get", "set", "mix").contains(scenario)) {
                throw new IllegalArgumentException(
                        spec.name() + " takes one of get, set and mix, not \"" + scenario + "\"");
            }
            return settings(
                    List.of(built(Contender.Kind.SYNOD)),
                    List.of(LoadScenario.of(scenario).orElseThrow()),
                    payloadBytes);
        }
    }

    @Command(
            name = "flow",
            description = "Measures the processor time per request with and without flow control; about 9 minutes.")
    static final class Flow extends ProcessorTime {
        @Option(names = "--rate", paramLabel = "N", description = "Requests per second (half of the highest rate).")
        int rate;

        @Override
        public boolean run(PrintStream out) throws IOException, InterruptedException {
            new FlowCost(settings(), rate).run(out);
            return true;
        }
    }

    @Command(
            name = "top",
            description = "Measures the processor time per request with and without a running synod top.")
    static final class Top extends ProcessorTime {
        @Option(names = "--rate", paramLabel = "N", description = "Requests per second (${DEFAULT-VALUE}).")
        int rate = 20_000;

        @Override
        public boolean run(PrintStream out) throws IOException, InterruptedException {
            new TopCost(settings(), rate).run(out);
            return true;
        }
    }

    @Command(name = "history", description = "Measures the cost of the history of znodes, and undo; about 3 minutes.")
    static final class History extends InRounds {
        @Parameters(
                arity = "0..1",
                paramLabel = "PART",
                description = "writes: the rate of setData with and without the history, also with values that do not"
                        + " compress. undo: the time to undo 1,000 deletes in two trees. Without a name, both run.")
        String part = "";

        @Option(names = "--baseline", paramLabel = "DIR", description = "Also measure the writes of this checkout.")
        @Nullable
        Path baseline;

        @Option(
                names = "--keep-mib",
                paramLabel = "N",
                description = "Size limit of each history (${DEFAULT-VALUE}). The warm-up reaches the default.")
        int keepMib = 1_024;

        @Option(names = "--znodes", paramLabel = "N", description = "Size of the larger tree (${DEFAULT-VALUE}).")
        int znodes = 1_000_000;

        History() {
            super(USUAL_JAVA_OPTIONS, 4, 2, 16);
        }

        @Override
        public boolean run(PrintStream out) throws IOException, InterruptedException {
            if (!Set.of("", "writes", "undo").contains(part)) {
                throw new IllegalArgumentException("history takes writes or undo, not \"" + part + "\"");
            }
            List<Contender> systems = new ArrayList<>();
            if (baseline != null) {
                systems.add(built(Contender.Kind.BASELINE, baseline));
            }
            systems.add(built(Contender.Kind.SYNOD));
            HistoryCost cost = new HistoryCost(settings(systems, List.of(), USUAL_PAYLOAD_BYTES), out);
            if (!part.equals("undo")) {
                cost.writes(warmUpSeconds, seconds, keepMib);
                out.println();
            }
            if (!part.equals("writes")) {
                cost.undo(znodes);
            }
            return true;
        }
    }

    @Command(
            name = "durability",
            description = {
                "Compares synod.durability=disk and replicas with ZooKeeper's forceSync=yes and no; under 3 minutes.",
                "Three servers have slow disks, which needs the C compiler cc. Exits with 1 if a single write with"
                        + " replicas is not five times as fast as with disk."
            })
    static final class Durability extends InRounds {
        @Option(names = "--fsync-ms", paramLabel = "N", description = "Delay of each fsync (${DEFAULT-VALUE}).")
        int fsyncMillis = 20;

        Durability() {
            super("-Xms256m -Xmx256m -XX:+UseG1GC", 3, 1, 15);
        }

        @Override
        public boolean run(PrintStream out) throws IOException, InterruptedException {
            List<Contender> systems = List.of(built(Contender.Kind.APACHE), built(Contender.Kind.SYNOD));
            return new DurabilityCost(settings(systems, List.of(), USUAL_PAYLOAD_BYTES), fsyncMillis, seconds).run(out);
        }
    }
}
