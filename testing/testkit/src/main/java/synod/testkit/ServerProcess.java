package synod.testkit;

import static synod.testkit.Await.await;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One server in its own process. Only {@link #ask} and {@link #mode} may be called by several threads. */
public final class ServerProcess {
    private static final Duration STOPPING = Duration.ofSeconds(30);

    private Product product;
    private final int id;
    private final Path folder;
    private final int clientPort;
    private final Map<String, String> environment = new TreeMap<>();
    private volatile @Nullable Process process;
    private boolean paused;
    private boolean mustRun;
    private boolean hasRunApache;
    private List<String> javaOptions = List.of("-Xmx256m");
    private boolean isLogRead = true;
    private List<String> launcher = List.of();
    private @Nullable String classpath;
    private @Nullable String apacheClasspath;

    ServerProcess(Product product, int id, Path folder, int clientPort) {
        this.product = product;
        this.id = id;
        this.folder = folder;
        this.clientPort = clientPort;
    }

    /** Runs another product from the next start on. */
    public void use(Product other) {
        product = other;
    }

    /**
     * Selects the release that {@link Product#APACHE} means for this server, from the next start on.
     *
     * @param release 3.4 to 3.10
     */
    public void useApacheRelease(String release) {
        apacheClasspath = JavaCommand.classpathOfApache(release);
    }

    /** Returns the product that this server runs. */
    public Product product() {
        return product;
    }

    /** Adds a line to the configuration, for the next start. */
    public void configure(String line) {
        try {
            Files.writeString(folder.resolve("zoo.cfg"), line + "\n", StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Changes the text of {@code zoo.cfg}. */
    public void editConfiguration(UnaryOperator<String> edit) {
        Path file = folder.resolve("zoo.cfg");
        try {
            Files.writeString(file, edit.apply(Files.readString(file)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the {@code server.N} entries in {@code zoo.cfg}. */
    public void list(List<String> members) {
        editConfiguration(text -> Stream.concat(
                        text.lines().filter(line -> !line.startsWith("server.")), members.stream())
                .collect(Collectors.joining("\n", "", "\n")));
    }

    /** Switches the admin port on, with further settings, from the next start on. */
    public void openAdminPort(int port, String... settings) {
        String lines = "admin.serverAddress=127.0.0.1\nadmin.serverPort=" + port + "\n" + String.join("\n", settings);
        editConfiguration(text -> text.replace("admin.enableServer=false", lines));
    }

    /** Returns the number of this server in the ensemble. */
    public int id() {
        return id;
    }

    /** Returns the client port on the loopback address. */
    public int clientPort() {
        return clientPort;
    }

    /** Returns the address of a port that the server names in its log: "locks", "DNS" or "metrics". */
    public String addressOf(String service) {
        await("the port of " + service).until(() -> countInLog(service + " on port") > 0);
        return "127.0.0.1:"
                + Pattern.compile(service + " on port (\\d+)")
                        .matcher(logTail(1_000))
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group(1);
    }

    /** Returns the address for a connect string. */
    public String address() {
        return "127.0.0.1:" + clientPort;
    }

    /** Returns the folder with {@code zoo.cfg}, {@code server.log} and {@code data}. */
    public Path folder() {
        return folder;
    }

    /** Starts the process, and does not wait until the server is ready. The process must not be running. */
    public void start() {
        if (isAlive()) {
            throw new IllegalStateException("server " + id + " runs already");
        }
        // Otherwise the restart that upgrades this server would create the archive, while its clients wait.
        JavaCommand.prepare();
        String other = product == Product.APACHE && apacheClasspath != null ? apacheClasspath : classpath;
        List<String> command = other == null ? JavaCommand.of() : JavaCommand.withClasspath(other);
        command.addAll(0, launcher);
        command.addAll(javaOptions);
        if (isLogRead) {
            command.add("-Dlogback.configurationFile="
                    + folder.resolveSibling("logback.xml").toUri());
        }

        hasRunApache |= product == Product.APACHE;
        command.add(product.mainClass());
        command.add(folder.resolve("zoo.cfg").toString());
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        try {
            process = builder.directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(
                            isLogRead ? ProcessBuilder.Redirect.appendTo(log().toFile()) : ProcessBuilder.Redirect.PIPE)
                    .start();
            mustRun = true;
        } catch (IOException e) {
            throw new UncheckedIOException("server " + id + " does not start", e);
        }
    }

    /** Replaces the JVM options, by default a small heap, from the next start on. */
    public void javaOptions(String... options) {
        javaOptions = List.of(options);
    }

    /** Limits the file descriptors of the process, from the next start on. */
    public void limitFiles(int max) {
        launcher = List.of("sh", "-c", "ulimit -n " + max + " && exec \"$@\"", "sh");
    }

    /** Sets a variable in the environment of the process, from the next start on. */
    public void environment(String name, String value) {
        environment.put(name, value);
    }

    /** Adds JVM options from the next start on. */
    public void addJavaOptions(List<String> options) {
        List<String> all = new ArrayList<>(javaOptions);
        all.addAll(options);
        javaOptions = all;
    }

    /**
     * Installs another release from the next start on.
     *
     * @param changed a folder with the classes that differ from the present release; null for the present release
     */
    public void install(@Nullable Path changed) {
        classpath = changed == null ? null : changed + File.pathSeparator + JavaCommand.CLASSPATH;
    }

    /** Uses this class path instead of that of the tests, from the next start on. */
    public void useClasspath(String other) {
        classpath = other;
    }

    /** Writes the production log to a pipe without a reader, from the next start on. */
    public void useUnreadLogPipe() {
        isLogRead = false;
    }

    /** Sends a fault to a server of {@link Product#FAULTY}. */
    public void inject(String fault) {
        try {
            running().getOutputStream().write((fault + "\n").getBytes(StandardCharsets.UTF_8));
            running().getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException("server " + id + " cannot receive the fault '" + fault + "'", e);
        }
    }

    /** Returns the id of the process, which must have been started. */
    public long pid() {
        return Objects.requireNonNull(process, "the server was not started").pid();
    }

    /** Allows the process to end by itself from now on. */
    public void expectEnd() {
        mustRun = false;
    }

    /** Waits until the process has ended by itself, and returns its exit code. */
    public int awaitEnd() {
        Process running = process;
        if (running == null) {
            throw new IllegalStateException("server " + id + " was never started");
        }
        awaitEnd(running);
        return running.exitValue();
    }

    /** Sends SIGKILL, and waits for the end of the process. */
    public void kill() {
        Process running = process;
        if (running != null) {
            mustRun = false;
            running.destroyForcibly();
            awaitEnd(running);
            paused = false;
        }
    }

    /**
     * Sends SIGTERM, and waits for the end of the process.
     *
     * @return the exit code
     */
    public int stop() {
        Process running = running();
        mustRun = false;
        running.destroy();
        awaitEnd(running);
        return running.exitValue();
    }

    /** Suspends the process. Its sockets stay open, but it does not respond. */
    public void pause() {
        signal("-STOP");
        paused = true;
        await("server " + id + " is paused").atMost(STOPPING).until(this::isStopped);
    }

    /** Resumes a paused process. */
    public void resume() {
        signal("-CONT");
        paused = false;
    }

    /** Returns true if the process exists, also if it is paused. */
    public boolean isAlive() {
        Process running = process;
        return running != null && running.isAlive();
    }

    /** Returns true if the process has ended, but the test has neither killed nor stopped it. */
    public boolean hasEndedByItself() {
        return mustRun && !isAlive();
    }

    /** Returns true if the process is paused. */
    public boolean isPaused() {
        return paused;
    }

    /** Returns the reply to a four-letter command, if there is one. */
    public Optional<String> ask(String word) {
        return ask(word.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the reply to a four-letter command with further bytes after it, if there is one. */
    public Optional<String> ask(byte[] word) {
        return FourLetters.probe(clientPort, word);
    }

    /** Returns standalone, leader, follower or observer, or an empty text if the server does not serve clients. */
    public String mode() {
        return ask("srvr").flatMap(FourLetters::mode).orElse("");
    }

    /** Returns the last lines of the standard output and error. */
    public String logTail(int lines) {
        try {
            List<String> all = Files.exists(log()) ? Files.readAllLines(log(), StandardCharsets.UTF_8) : List.of();
            return String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
        } catch (IOException e) {
            return "no log: " + e;
        }
    }

    /** Fails if Synod has logged a secret. A log with lines of Apache ZooKeeper is not searched. */
    void assertNoSecretInLog() {
        if (!hasRunApache) {
            SecretSearch.assertNoneIn(log());
        }
    }

    /** Counts the lines of the log that contain a text. */
    public long countInLog(String text) {
        try (Stream<String> lines = Files.lines(log(), StandardCharsets.UTF_8)) {
            return lines.filter(line -> line.contains(text)).count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes the server's data except its number. The process must not be running. */
    public void wipe() {
        Path data = folder.resolve("data");
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (!file.equals(data) && !file.endsWith("myid")) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies the server's data, and replaces an earlier copy. The process must not be running. */
    public void saveData() {
        FileTrees.copy(folder.resolve("data"), folder.resolve("copy"));
    }

    /** Replaces the server's data by the copy. The process must not be running. */
    public void restoreData() {
        FileTrees.copy(folder.resolve("copy"), folder.resolve("data"));
    }

    private Path log() {
        return folder.resolve("server.log");
    }

    private Process running() {
        Process running = process;
        if (running == null || !running.isAlive()) {
            throw new IllegalStateException("server " + id + " does not run\n" + logTail(50));
        }
        return running;
    }

    private void signal(String signal) {
        try {
            Process kill = new ProcessBuilder(
                            "kill", signal, Long.toString(running().pid()))
                    .inheritIO()
                    .start();
            awaitEnd(kill);
            if (kill.exitValue() != 0) {
                throw new IllegalStateException("kill " + signal + " ended with code " + kill.exitValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads the state letter in {@code /proc/PID/stat}, which follows the name in parentheses. T means stopped. */
    private boolean isStopped() throws IOException {
        String stat = Files.readString(Path.of("/proc", Long.toString(running().pid()), "stat"));
        return stat.charAt(stat.lastIndexOf(')') + 2) == 'T';
    }

    private void awaitEnd(Process ending) {
        try {
            if (!ending.waitFor(STOPPING.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("server " + id + " does not end\n" + logTail(50));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while server " + id + " ends", e);
        }
    }
}
