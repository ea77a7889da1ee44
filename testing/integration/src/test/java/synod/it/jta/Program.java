package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import synod.testkit.Await;

/** A process that a test has started, with its output in a file. */
public final class Program implements AutoCloseable {
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private final Process process;
    private final Path output;

    public Program(Path output, Map<String, String> environment, List<String> command) throws IOException {
        this.output = output;
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(output.resolveSibling(".").toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(environment);
        this.process = builder.start();
    }

    static Program java(Path output, List<String> arguments) throws IOException {
        String classPath = System.getProperty("java.class.path");
        List<String> command = new ArrayList<>(List.of(JAVA, "-Xmx256m", "-XX:+UseSerialGC", "-cp", classPath));
        if (!NarayanaComparisonIT.IS_MEASURING) {
            command.add("-XX:TieredStopAtLevel=1");
        }
        command.addAll(arguments);
        return new Program(output, Map.of(), command);
    }

    /** Waits for a condition, and fails after two minutes. */
    static void await(String subject, Callable<Boolean> condition) {
        Await.await(subject)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptionsMatching(e -> e instanceof SQLException || e instanceof IOException)
                .until(condition);
    }

    public String output() throws IOException {
        return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
    }

    public void awaitOutput(String text) {
        await(text + " in " + output, () -> {
            boolean wasAlive = process.isAlive();
            boolean isThere = output().contains(text);
            assertThat(isThere || wasAlive).as(output()).isTrue();
            return isThere;
        });
    }

    /** Waits for a successful end, and returns the output. */
    public String finish() throws IOException, InterruptedException {
        return finish(Duration.ofMinutes(3));
    }

    /** Does the same for a program that needs longer. */
    public String finish(Duration limit) throws IOException, InterruptedException {
        boolean hasEnded = process.waitFor(limit);
        close();
        assertThat(hasEnded && process.exitValue() == 0).as(output()).isTrue();
        return output();
    }

    void tell(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    public void signal(String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Kills the process and its children, as {@code kill -9} does. */
    @Override
    public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        children.forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
