package synod.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.bench.load.LoadScenario;
import synod.bench.system.Contender;
import synod.bench.trial.Trial;
import synod.bench.trial.TrialSettings;
import synod.bench.trial.Trials;

/** Implements {@code bin/synod bench compare}. */
@Command(
        name = "compare",
        description = {
            "Compares Synod with Apache ZooKeeper on this machine, in turns; about two hours, or 20 minutes with --quick.",
            "The report compares the last of two or three systems with the others: two builds of Synod in percent with"
                    + " the noise, different products as a ratio. The same system twice shows the noise of the method."
        })
final class CompareCommand extends ServerBenchmark {
    private static final int MAX_NODES = 9;

    @Parameters(
            paramLabel = "SCENARIO|TRIAL",
            description = {
                "Scenarios of load: set, set-64, set-8, set-large, get, mix, crowd, one, far, peek, create, create-64,"
                        + " and the two workloads of ClickHouse's keeper-bench-suite: multi-write, multi-read.",
                "Trials: heap, restart, snapshot, stalls, sessions, watchers, members (servers join and leave), and three"
                        + " ways to lose the leader: kill (SIGKILL), terminate (SIGTERM), stop (SIGSTOP, then SIGCONT).",
                "Without names, all of these run. Only by name: cold (the first minute), tls, hand-over (a lock of"
                        + " Curator), footprint (memory, and an idle server), data-center (1 ms for a round trip and for"
                        + " an fsync; needs cc)."
            })
    List<String> names = new ArrayList<>();

    @Mixin
    SystemChoice systems = new SystemChoice();

    @Option(names = "--quick", description = "Use the smaller defaults.")
    boolean isQuick;

    @Option(names = "--rounds", paramLabel = "N", description = "Interleaved rounds (5, of trials 3; quick 1).")
    @Nullable
    Integer rounds;

    @Option(names = "--seconds", paramLabel = "N", description = "Time of each scenario and round (6; quick 3).")
    @Nullable
    Integer seconds;

    @Option(names = "--warm-up", paramLabel = "N", description = "Seconds of load after each start (15; quick 6).")
    @Nullable
    Integer warmUpSeconds;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            split = ",",
            defaultValue = "1,3",
            description = "Ensemble sizes of the scenarios (${DEFAULT-VALUE}).")
    List<Integer> sizes = new ArrayList<>();

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Connections of the scenarios (up to 12). Their number of outstanding requests stays.")
    int connections;

    @Option(names = "--payload", paramLabel = "BYTES", description = "Size of each value (${DEFAULT-VALUE}).")
    int payloadBytes = USUAL_PAYLOAD_BYTES;

    @Option(names = "--znodes", paramLabel = "N", description = "Size of the large tree (1000000; quick 100000).")
    @Nullable
    Integer znodes;

    @Option(names = "--sessions", paramLabel = "N", description = "Idle and watching sessions (10000; quick 1000).")
    @Nullable
    Integer sessions;

    @Option(
            names = "--trials",
            paramLabel = "N",
            description = "How often each of kill, terminate and stop runs, in all rounds (10; quick 2).")
    @Nullable
    Integer faults;

    @Option(
            names = "--output",
            paramLabel = "FILE",
            description = "Write the tables to FILE, and the charts next to it.")
    @Nullable
    Path output;

    CompareCommand() {
        super(USUAL_JAVA_OPTIONS);
    }

    @Override
    public boolean run(PrintStream out) throws IOException, InterruptedException {
        for (String id : names) {
            if (LoadScenario.of(id).isEmpty() && Trial.of(id).isEmpty()) {
                throw new IllegalArgumentException("no scenario and no trial \"" + id + "\"; there are "
                        + LoadScenario.ids() + ", " + Trial.ids());
            }
        }
        Comparison.Settings settings = settings();
        TrialSettings trialSettings = trialSettings();
        Files.createDirectories(settings.folder());
        Machine machine = Machine.describe(settings.home(), settings.folder());
        if (machine.fileSystem().equals("tmpfs")) {
            out.println("Note: " + settings.folder() + " is in memory, so an fsync costs nothing here.");
        }
        Comparison.Outcome outcome =
                settings.scenarios().isEmpty() ? new Comparison.Outcome(List.of()) : Comparison.run(settings, out);
        Trials.Outcome trials = Trials.run(trialSettings, settings.contenders(), out);
        Report report =
                new Report(settings, outcome, trialSettings, trials, machine, baseline(settings), command(), today());
        out.println();
        out.print(report.markdown());
        if (output != null) {
            Path file = settings.home().resolve(output);
            report.writeTo(file);
            out.println("\nWritten to " + file + ", with the charts next to it.");
        }
        for (Trials.Failure failure : trials.failures()) {
            out.println("\nsynod bench: a trial failed: " + failure.firstLine() + "; see the logs above");
        }
        return trials.failures().isEmpty();
    }

    Comparison.Settings settings() {
        if (sizes.stream().anyMatch(size -> size > MAX_NODES)) {
            throw new IllegalArgumentException("--nodes takes sizes from 1 to " + MAX_NODES);
        }
        List<Contender> contenders = systems.contenders(directories.home());
        if (contenders.size() < 2 || contenders.size() > 3) {
            throw new IllegalArgumentException("--systems takes two or three systems");
        }
        return new Comparison.Settings(
                contenders,
                sizes,
                Stream.of(LoadScenario.values())
                        .filter(each -> names.isEmpty() || names.contains(each.id))
                        .toList(),
                orDefault(rounds, 5, 1),
                connections,
                Comparison.KEYS,
                payloadBytes,
                orDefault(warmUpSeconds, 15, 6),
                orDefault(seconds, 6, 3),
                javaOptions(),
                directories.home(),
                directories.servers());
    }

    private TrialSettings trialSettings() {
        return new TrialSettings(
                Stream.of(Trial.values())
                        .filter(each -> names.isEmpty() ? each.isDefault() : names.contains(each.id))
                        .toList(),
                orDefault(rounds, 3, 1),
                orDefault(znodes, 1_000_000, 100_000),
                orDefault(sessions, 10_000, 1_000),
                orDefault(faults, 10, 2),
                javaOptions(),
                directories.servers());
    }

    private int orDefault(@Nullable Integer given, int usual, int quick) {
        return Objects.requireNonNullElse(given, isQuick ? quick : usual);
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
}
