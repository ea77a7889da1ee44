package synod.verbs.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.cli.TeachingVerbs;
import synod.cli.client.Durations;
import synod.kernel.NodeId;

/** Command {@code synod tx demo}. */
@Command(
        name = "demo",
        description = TeachingVerbs.DEMO,
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Processes 1 to 3 have a store each, and process 4 is the coordinator. With",
            "Paxos Commit, processes 4, 5 and 6 are the acceptors. With --crash, one",
            "process crashes after half of the transfers, and restarts later.",
            "",
            "Concurrent transfers can wait for each other's locks. If an older transfer",
            "needs a lock of a younger one, the younger one is aborted. Each store has",
            "four accounts per concurrent transfer.",
            "",
            "3pc is short for 3pc-textbook. To see the messages of a protocol, use the",
            "lab: synod lab 3pc-commit",
            "",
            "Exit codes: 0 if the total is correct and the process crashed as requested,",
            "1 otherwise.",
            "",
            "Examples:",
            "  synod tx demo",
            "  synod tx demo --protocol 2pc --crash coordinator@forced-decision",
            "  synod tx demo --protocol paxos --crash coordinator@before-decided --down 3000",
            "  synod tx demo --protocol 3pc-textbook --crash coordinator@after-pre-commit",
            "  synod tx demo --protocol e3pc --crash list",
            "  synod tx demo --protocol 2pc --transfers 5000 --concurrency 16"
        })
final class DemoVerb implements Callable<Integer> {
    private static final int MAX_TRANSFERS = 1_000_000;
    private static final int MAX_CONCURRENCY = 64;

    /** Values of {@code --protocol}, for completion. */
    static final class ProtocolNames implements Iterable<String> {
        @Override
        public java.util.Iterator<String> iterator() {
            return DemoProtocol.optionValues().iterator();
        }
    }

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            description = "${COMPLETION-CANDIDATES} (${DEFAULT-VALUE}).",
            completionCandidates = ProtocolNames.class,
            defaultValue = "2pc")
    private String protocol = "2pc";

    @Option(
            names = "--crash",
            paramLabel = "PROCESS@POINT",
            description =
                    "Crashes PROCESS (a number or \"coordinator\") at POINT. \"list\" prints all points of the protocol.")
    private @Nullable String crash;

    @Option(
            names = "--transfers",
            paramLabel = "N",
            description = "Number of transfers (${DEFAULT-VALUE}).",
            defaultValue = "100")
    private int transfers = 100;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "Number of transfers at the same time, 1 to " + MAX_CONCURRENCY + " (${DEFAULT-VALUE}).",
            defaultValue = "1")
    private int concurrency = 1;

    @Option(
            names = "--down",
            paramLabel = Durations.LABEL,
            converter = Durations.IntMillis.class,
            description = "Time until the crashed process restarts (${DEFAULT-VALUE})." + Durations.BARE_MILLIS,
            defaultValue = "1500ms")
    private int downMillis = 1500;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Directory for the data of the processes; must be new or empty. Default: a temporary directory.")
    private @Nullable Path folder;

    @Option(names = "--json", description = "Prints the result as one JSON object.")
    private boolean isJson;

    // Picocli sets it before call().
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        DemoProtocol chosen = chosen();
        if ("list".equals(crash)) {
            chosen.crashPoints().forEach(out::println);
            return CommandLine.ExitCode.OK;
        }
        NodeId victim = null;
        String point = "";
        if (crash != null) {
            int at = crash.indexOf('@');
            victim = victim(chosen, at < 0 ? "" : crash.substring(0, at));
            point = crash.substring(at + 1);
            if (!chosen.crashPoints().contains(point)) {
                throw wrong(
                        "unknown crash point \"" + point + "\" of " + protocol + "; --crash list prints all points");
            }
        }
        if (transfers < 1 || transfers > MAX_TRANSFERS || downMillis < 0) {
            throw wrong("--transfers must be 1 to " + MAX_TRANSFERS + ", and --down 0 or more");
        }
        if (concurrency < 1 || concurrency > MAX_CONCURRENCY) {
            throw wrong("--concurrency must be 1 to " + MAX_CONCURRENCY);
        }
        Path data = dataFolder();
        PrintWriter progress = isJson ? new PrintWriter(new StringWriter()) : out;
        try (Demo demo =
                new Demo(new Demo.Options(chosen, victim, point, transfers, concurrency, data, downMillis), progress)) {
            DemoResult result = demo.run();
            (isJson ? List.of(result.json()) : result.lines()).forEach(out::println);
            boolean hasCrashed = victim == null || result.isReached;
            return result.isTotalCorrect() && hasCrashed ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
        } finally {
            out.flush();
            if (folder == null) {
                remove(data);
            }
        }
    }

    private DemoProtocol chosen() {
        try {
            return DemoProtocol.of(protocol);
        } catch (IllegalArgumentException unknown) {
            throw wrong(String.valueOf(unknown.getMessage()));
        }
    }

    private NodeId victim(DemoProtocol chosen, String who) {
        if (who.equals("coordinator")) {
            return DemoProtocol.COORDINATOR;
        }
        if (who.matches("[1-9]") && Integer.parseInt(who) <= chosen.processes()) {
            return NodeId.of(Integer.parseInt(who));
        }
        throw wrong("--crash must be PROCESS@POINT; PROCESS is 1 to " + chosen.processes() + " or coordinator");
    }

    private Path dataFolder() throws IOException {
        Path chosen = folder;
        if (chosen == null) {
            return Files.createTempDirectory("synod-tx-");
        }
        if (Files.exists(chosen)) {
            try (Stream<Path> inside = Files.list(chosen)) {
                if (inside.findAny().isPresent()) {
                    throw wrong(chosen + " is not empty");
                }
            }
        }
        return Files.createDirectories(chosen);
    }

    private static void remove(Path data) throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            for (Path each : all.sorted(java.util.Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }

    private ParameterException wrong(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
