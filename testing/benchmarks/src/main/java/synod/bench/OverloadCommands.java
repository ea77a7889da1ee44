package synod.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.bench.abuse.AbuseBench;
import synod.bench.abuse.CapacityBench;
import synod.bench.abuse.Greed;
import synod.bench.system.Contender;

/** The subcommands that drive servers with a small heap to their limits. */
final class OverloadCommands {
    private OverloadCommands() {}

    @Command(
            name = "abuse",
            description = {
                "Runs a seeded mix of greedy clients next to polite ones, on three servers of each system.",
                "Exits with 1 if a server of Synod ends, a polite session ends, or a polite call fails or waits for more"
                        + " than 2 s. The logs of the servers stay in --dir."
            })
    static final class Abuse extends ServerBenchmark {
        @Parameters(
                paramLabel = "KIND",
                description = "reads, pipelined-reads, multi-reads, writes, creates, deaf-watchers, watches, sessions,"
                        + " half-frames, idle, limited (all).")
        List<String> kinds = new ArrayList<>();

        @Mixin
        SystemChoice systems = new SystemChoice();

        @Option(
                names = "--full",
                description = "First fill the data to its limit. The default systems then lack apache.")
        boolean isFull;

        @Option(names = "--seed", paramLabel = "N", description = "Decides the order and the sizes (${DEFAULT-VALUE}).")
        int seed = 1;

        @Option(names = "--seconds", paramLabel = "N", description = "Duration for each system (${DEFAULT-VALUE}).")
        int seconds = 600;

        Abuse() {
            super(AbuseBench.JAVA_OPTIONS);
        }

        @Override
        public boolean run(PrintStream out) throws IOException, InterruptedException {
            AbuseBench bench =
                    new AbuseBench(Greed.named(kinds), seed, seconds, isFull, javaOptions(), directories.servers());
            List<Contender> chosen = systems.contenders(directories.home()).stream()
                    .filter(system -> !isFull || system.isSynod() || !systems.isDefault())
                    .toList();
            return bench.compare(chosen, out);
        }
    }

    @Command(
            name = "capacity",
            description = {
                "Fills one server of each system until it refuses or fails; about 4 minutes.",
                "Exits with 1 if Synod fails."
            })
    static final class Capacity extends ServerBenchmark {
        @Parameters(
                paramLabel = "ROW",
                description = "small, medium, large (znodes of 100, 1,000 and 20,000 bytes), watches (all).")
        List<String> rows = new ArrayList<>();

        @Mixin
        SystemChoice systems = new SystemChoice();

        Capacity() {
            super(AbuseBench.JAVA_OPTIONS);
        }

        @Override
        public boolean run(PrintStream out) throws IOException, InterruptedException {
            return new CapacityBench(CapacityBench.Row.named(rows), javaOptions(), directories.servers())
                    .compare(systems.contenders(directories.home()), out);
        }
    }
}
