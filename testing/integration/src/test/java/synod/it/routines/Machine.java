package synod.it.routines;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.testkit.FourLetters;

/** A machine with its own network, host name and hosts file, and at most one server. All machines see their files at the same path. */
final class Machine {
    static final int CLIENT_PORT = 2181;

    private static final int PROBE_MILLIS = 2_000;

    private final int number;
    private final Path root;
    private final Path files;
    private final Process holder;
    private String address = "";
    private @Nullable Process server;
    private boolean mustRun;
    private int logStart;

    /** @param root the folder of the routine */
    Machine(int number, Path root) throws IOException, InterruptedException {
        this.number = number;
        this.root = root;
        files = Files.createDirectories(root.resolve("zk" + number));
        Files.writeString(files.resolve("hosts"), "");
        Files.writeString(files.resolve("server.log"), "");
        String script = "hostname $1; mount --bind $1/hosts /etc/hosts; mount --bind $1 home; echo; exec cat";
        holder = new ProcessBuilder("unshare", "--net", "--mount", "--uts", "sh", "-ec", script, "sh", "zk" + number)
                .directory(root.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (holder.getInputStream().read() != '\n') {
            throw new IOException("cannot create the namespaces of machine " + number);
        }
        Shell.run(
                "sh",
                "-c",
                "ip link add name port" + number + " master hub up type veth peer name eth0 netns " + holder.pid());
        run("ip link set lo up; ip link set eth0 up; mkdir data log");
        takeAddress(Network.PREFIX + number);
    }

    int number() {
        return number;
    }

    String name() {
        return "zk" + number;
    }

    String address() {
        return address;
    }

    /** Returns the path at which this machine sees its files. */
    Path home() {
        return root.resolve("home");
    }

    /** Returns the path at which the test sees a file of this machine. */
    Path file(String name) {
        return files.resolve(name);
    }

    void takeAddress(String next) throws IOException, InterruptedException {
        address = next;
        run("ip address flush dev eth0; ip address add " + next + "/24 dev eth0");
        resolveOwnName(next);
    }

    /** Rewrites the hosts file. It is mounted, so a new file cannot replace it. A shorter text must not empty it for a moment. */
    void resolveOwnName(String to) throws IOException {
        String text = "127.0.0.1 localhost\n%-15s %s\n".formatted(to, name());
        Files.writeString(file("hosts"), text, StandardOpenOption.WRITE);
    }

    /** Runs a script in the home of this machine. It finds {@code synod}, and {@code ../shared} is the same on all machines. */
    String run(String script) throws IOException, InterruptedException {
        return Shell.run(inside(List.of("sh", "-ec", script)));
    }

    /** Runs a script while the server is suspended, so that the script sees the files of one moment. */
    void runFrozen(String script) throws IOException, InterruptedException {
        run(
                mustRun
                        ? "kill -STOP %1$d; %2$s; kill -CONT %1$d"
                                .formatted(process().pid(), script)
                        : script);
    }

    void signal(String name) throws IOException, InterruptedException {
        run("kill -" + name + " " + process().pid());
    }

    private ProcessBuilder inside(List<String> program) {
        List<String> words = new ArrayList<>(List.of("nsenter", "--target", Long.toString(holder.pid())));
        words.addAll(List.of("--net", "--mount", "--uts", "env", "-C", home().toString()));
        words.addAll(program);
        ProcessBuilder builder = new ProcessBuilder(words);
        String path = root.resolve("bin") + ":" + Path.of(System.getProperty("java.home"), "bin");
        builder.environment().merge("PATH", path, (usual, first) -> first + ":" + usual);
        builder.environment().put("XDG_STATE_HOME", home().toString());
        return builder;
    }

    void start(List<String> command) throws IOException {
        if (mustRun) {
            throw new IllegalStateException(name() + " runs already");
        }
        logStart = wholeLog().length();
        mustRun = true;
        server = inside(command)
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(file("server.log").toFile()))
                .start();
    }

    /** Fails if the server has ended by itself. */
    void watch() {
        if (mustRun && !process().isAlive()) {
            throw new AssertionError(
                    name() + " has ended by itself with code " + process().exitValue());
        }
    }

    /** Allows the server to end, and returns its process. */
    Process release() {
        mustRun = false;
        return process();
    }

    boolean mustRun() {
        return mustRun;
    }

    private Process process() {
        return Objects.requireNonNull(server, "the server was never started");
    }

    /** Returns the output of the server since the last step that has started it. */
    String log() throws IOException {
        return wholeLog().substring(logStart);
    }

    private String wholeLog() throws IOException {
        return Files.readString(file("server.log"), StandardCharsets.ISO_8859_1);
    }

    /** Returns the reply to a four-letter command, or the reason why there is none. */
    String ask(String word) {
        try {
            return FourLetters.ask(new InetSocketAddress(address, CLIENT_PORT), word, PROBE_MILLIS);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Returns the mode that {@code srvr} shows, or an empty text. */
    String mode() {
        return FourLetters.mode(ask("srvr")).orElse("");
    }
}
