package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.testkit.Cluster;
import synod.testkit.JavaCommand;

/** Runs {@code bin/synod} as a user does: as a process with arguments, pipes and an exit code. */
public final class Commands {
    private final Path folder;
    private final String servers;
    private final List<String> javaOptions;

    /** Exit code and output of a command. */
    public record Outcome(int code, String out, String err) {}

    /**
     * Creates a runner for commands that connect to these servers by default.
     *
     * @param folder for the state of the commands and their error output
     */
    public Commands(Path folder, String servers) {
        this(folder, servers, List.of());
    }

    /** @param javaOptions further options of the commands' JVM */
    public Commands(Path folder, String servers, List<String> javaOptions) {
        this.javaOptions = javaOptions;
        this.folder = folder;
        this.servers = servers;
    }

    /** Starts a command. */
    public Process start(String... words) throws IOException {
        List<String> command = JavaCommand.ofSynod();
        command.addAll(1, javaOptions);
        command.addAll(Arrays.asList(words));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("SYNOD_SERVER", servers);
        builder.environment().put("XDG_STATE_HOME", folder.toString());
        return builder.redirectError(folder.resolve("err").toFile()).start();
    }

    /** Runs a command to its end. */
    public Outcome run(String input, String... words) throws IOException, InterruptedException {
        Process process = start(words);
        try (OutputStream stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(StandardCharsets.UTF_8));
        }
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        return new Outcome(process.exitValue(), out, Files.readString(folder.resolve("err")));
    }
}
