package synod.bench;

import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.bench.system.Contender;

/** A benchmark that starts servers. */
abstract class ServerBenchmark implements Benchmark {
    static final String USUAL_JAVA_OPTIONS = "-Xms1g -Xmx1g -XX:+UseG1GC";
    static final int USUAL_PAYLOAD_BYTES = 100;
    static final String ROUNDS = "Interleaved rounds (${DEFAULT-VALUE}).";
    static final String SECONDS = "Measured seconds of each round (${DEFAULT-VALUE}).";
    static final String WARM_UP = "Seconds of load after each start (${DEFAULT-VALUE}).";

    @Mixin
    BenchDirectories directories = new BenchDirectories();

    @Option(names = "--java-options", paramLabel = "S", description = "Java options of the servers (${DEFAULT-VALUE}).")
    String javaOptionsText;

    // Picocli sets it before run() is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    CommandSpec spec;

    ServerBenchmark(String defaultJavaOptions) {
        javaOptionsText = defaultJavaOptions;
    }

    final List<String> javaOptions() {
        return List.of(javaOptionsText.strip().split("\\s+", -1));
    }

    /** Returns a system of this checkout. */
    final Contender built(Contender.Kind kind) {
        return built(kind, directories.home());
    }

    /** @throws IllegalArgumentException if the system is not built there */
    static Contender built(Contender.Kind kind, Path home) {
        Contender contender = new Contender(kind, home.toAbsolutePath().normalize());
        contender.checkBuilt();
        return contender;
    }

    /** Returns the command line, which becomes part of the results. */
    final String command() {
        CommandSpec root = spec.root();
        return root.name() + " "
                + String.join(" ", root.commandLine().getParseResult().originalArgs());
    }

    static String today() {
        return LocalDate.now(ZoneOffset.UTC).toString();
    }
}
