package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One container with a host name, an address and volumes. These stay when the container is started again; its root does not. */
final class Pod {
    /** The end of a command. */
    record Result(int code, String output) {}

    final String address;
    private final Path image;
    private final Path folder;
    private final long network;
    private final List<String> mounts = new ArrayList<>();
    private final List<String> variables = new ArrayList<>();
    private String user = "0:0";
    private String access = "rw";
    private String workingFolder = "/";
    private @Nullable Process container;
    private String lastExec = "";

    /** The control group of a machine with systemd; otherwise null. */
    private @Nullable String group;

    /** @param network the id of a process with the network and the host name */
    Pod(Path image, Path folder, long network, String address) {
        this.image = image;
        this.folder = folder;
        this.network = network;
        this.address = address;
    }

    /** Sets {@code UID:GID}. */
    Pod user(String ids) {
        user = ids;
        return this;
    }

    Pod readOnly() {
        access = "ro";
        return this;
    }

    Pod workIn(String path) {
        workingFolder = path;
        return this;
    }

    /** Sets {@code NAME=VALUE}, instead of an earlier value. */
    Pod env(String assignment) {
        variables.add(assignment);
        return this;
    }

    /** Mounts a file or a folder for reading. */
    Pod mount(Path source, String target) {
        mounts.addAll(List.of(source.toString(), target, "ro"));
        return this;
    }

    /** Mounts a folder for reading and writing. */
    Pod mountWritable(Path source, String target) {
        mounts.addAll(List.of(source.toString(), target, "rw"));
        return this;
    }

    /** Returns the command that runs a program of this machine in the network of the pod. */
    List<String> inNetwork(String... command) {
        List<String> words = new ArrayList<>(List.of("nsenter", "--target", Long.toString(network), "--net"));
        words.addAll(List.of(command));
        return words;
    }

    /** Mounts empty volumes that belong to the user. */
    Pod volumes(String... targets) throws IOException {
        for (String target : targets) {
            Path volume = Files.createDirectories(volume(target));
            BuiltRelease.run("chown", user, volume.toString());
            mounts.addAll(List.of(volume.toString(), target, "rw"));
        }
        return this;
    }

    /** Returns the folder of a volume outside of the pod. */
    Path volume(String target) {
        return folder.resolve(target.replace('/', '_'));
    }

    private List<String> inRoot(String... command) {
        List<String> words = new ArrayList<>(
                group == null ? List.of("chroot", "--userspec=" + user, "--groups=", folder + "/run/root") : List.of());
        words.addAll(List.of("/usr/bin/env", "-i", "-C", workingFolder));
        words.addAll(variables);
        words.addAll(List.of(command));
        return words;
    }

    /** Starts the container with this first process. */
    void start(String... command) throws IOException {
        startWith(inRoot(command));
    }

    /** Starts the container as a machine with systemd. Its commands then run as root. */
    void boot() throws IOException {
        group = "synod-test-" + network;
        startWith(List.of("bash", PodTestCase.RESOURCES + "/machine/boot.sh", folder + "/run/root", group));
        await().atMost(PodTestCase.PATIENCE)
                .pollInSameThread()
                .until(() -> !isRunning()
                        || (systemd().isPresent()
                                && exec("systemctl is-system-running").output().matches("(running|degraded)\n")));
        assertThat(isRunning()).as(log()).isTrue();
    }

    private Optional<ProcessHandle> systemd() {
        return Objects.requireNonNull(container)
                .children()
                .flatMap(ProcessHandle::children)
                .filter(process -> process.info().command().orElse("").endsWith("/systemd"))
                .findFirst();
    }

    private void startWith(List<String> command) throws IOException {
        Path mounted = folder.resolve("run.mounted");
        Files.deleteIfExists(mounted);
        List<String> words = new ArrayList<>(List.of("nsenter", "--target", Long.toString(network), "--net", "--uts"));
        words.addAll(List.of(
                "unshare", "--mount", "--pid", "--fork", "bash", PodTestCase.RESOURCES + "/machine/container.sh"));
        words.addAll(List.of(
                image.toString(), Files.createDirectories(folder.resolve("run")).toString(), access));
        words.addAll(mounts);
        words.add("--");
        words.addAll(command);
        Process started = launch(words, folder.resolve("log"));
        container = started;
        await().atMost(PodTestCase.PATIENCE)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> Files.exists(mounted) || !started.isAlive());
        assertThat(mounted).as(log()).exists();
    }

    private static Process launch(List<String> words, Path output) throws IOException {
        Process process = new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        process.getOutputStream().close();
        return process;
    }

    /** Starts a script of bash in the running container. */
    Process spawn(String script, Path output) throws IOException {
        Optional<ProcessHandle> process =
                group == null ? Objects.requireNonNull(container).children().findFirst() : systemd();
        long first =
                process.orElseThrow(() -> new AssertionError("ended: " + this)).pid();
        List<String> words = new ArrayList<>(List.of("nsenter", "--target", Long.toString(first)));
        words.addAll(group == null ? List.of("--mount", "--net", "--uts", "--pid") : List.of("--all"));
        words.addAll(inRoot("bash", "-ec", script));
        return launch(words, output);
    }

    /** Runs a script of bash in the running container, as a probe or a hook does. */
    Result exec(String script) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "exec", ".log");
        Result result = new Result(awaitEnd(spawn(script, output), output), Files.readString(output));
        lastExec = script + ": " + result;
        return result;
    }

    /** Runs a script that must succeed, and returns its output. */
    String succeed(String script) throws IOException, InterruptedException {
        Result result = exec(script);
        assertThat(result.code()).as("%s", this).isZero();
        return result.output();
    }

    /** Waits until the container has ended. */
    Result awaitEnd() throws IOException, InterruptedException {
        return new Result(awaitEnd(Objects.requireNonNull(container), folder.resolve("log")), log());
    }

    private int awaitEnd(Process process, Path output) throws IOException, InterruptedException {
        boolean hasEnded = process.waitFor(PodTestCase.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(hasEnded).as("%s%n%s", Files.readString(output), this).isTrue();
        return process.exitValue();
    }

    /** Sends SIGTERM to the first process, and expects a clean end. */
    void stop() throws IOException, InterruptedException {
        terminate();
        assertThat(awaitEnd().code()).as("%s", this).isZero();
    }

    /** Sends SIGTERM to the first process. */
    void terminate() {
        Objects.requireNonNull(container).children().forEach(ProcessHandle::destroy);
    }

    /** Ends all processes of the container. */
    void kill() {
        if (container != null) {
            container.children().forEach(ProcessHandle::destroyForcibly);
            container.onExit().join();
        }
        if (group != null) {
            try {
                BuiltRelease.run("bash", PodTestCase.RESOURCES + "/machine/remove-groups.sh", group);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    boolean isRunning() {
        return container != null && container.isAlive();
    }

    /** Returns the output of the container. */
    String log() {
        try {
            return container == null ? "" : Files.readString(folder.resolve("log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return "pod " + folder.getFileName() + ":\n" + log() + "last command: " + lastExec;
    }
}
