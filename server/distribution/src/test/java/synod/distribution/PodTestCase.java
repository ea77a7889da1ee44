package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import synod.testkit.Await;

/** Base of tests with pods. They share a private network, so they can use the usual ports. Their names are in /etc/hosts. */
@Tag("full")
// JUnit and the first method set the fields.
@SuppressWarnings("NullAway.Init")
abstract class PodTestCase {
    static final String DOMAIN = "zk-headless.test";
    static final Path RESOURCES = Path.of("src/test/resources").toAbsolutePath();
    static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir
    Path folder;

    BuiltRelease release;
    private Process bridge;
    private final List<Process> namespaces = new ArrayList<>();
    private final List<Pod> pods = new CopyOnWriteArrayList<>();
    private final Map<String, String> addresses = new TreeMap<>();

    @BeforeEach
    void createNetwork() throws IOException {
        release = BuiltRelease.get();
        bridge = namespace("bridge");
        inside(bridge, "ip link add name hub up type bridge");
    }

    @AfterEach
    void removePods() {
        pods.forEach(Pod::kill);
        namespaces.forEach(Process::destroyForcibly);
    }

    /** Starts a process that holds a network and a host name. It also ends with this process, which has its input. */
    private Process namespace(String host) throws IOException {
        Process holder = new ProcessBuilder(
                        "unshare", "--net", "--uts", "sh", "-c", "hostname " + host + " && echo && exec cat")
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("unshare.log").toFile()))
                .start();
        namespaces.add(holder);
        assertThat(holder.getInputStream().read())
                .as(Files.readString(folder.resolve("unshare.log")))
                .isEqualTo('\n');
        return holder;
    }

    private static void inside(Process holder, String script) throws IOException {
        BuiltRelease.run("nsenter", "--target", Long.toString(holder.pid()), "--net", "sh", "-ec", script);
    }

    /** Returns a pod with this root. */
    Pod pod(String host, Path root) throws IOException {
        Process holder = namespace(host);
        int number = pods.size() + 1;
        String address = "10.1.0." + number;
        inside(
                bridge,
                "ip link add name pod" + number + " master hub up type veth peer name eth0 netns " + holder.pid());
        inside(holder, "ip address add " + address + "/24 dev eth0; ip link set eth0 up; ip link set lo up");
        Pod pod = new Pod(root, Files.createDirectories(folder.resolve(host)), holder.pid(), address);
        pods.add(pod);
        name(host + "." + DOMAIN + " " + host, pod);
        return pod.mount(folder.resolve("hosts"), "/etc/hosts");
    }

    /** Returns a pod with the image, its variables and its working folder. */
    Pod pod(String host) throws IOException {
        Pod pod = pod(host, release.image).workIn(release.setting("WorkingDir").get(0));
        release.setting("Env").forEach(pod::env);
        return pod;
    }

    /** Returns a running Debian machine with systemd and Java. The release is in its working folder, and {@code /shared} is a volume. */
    Pod machine() throws Exception {
        return machine("machine");
    }

    Pod machine(String host) throws Exception {
        return machine(host, release.debian("debian"));
    }

    /** Returns a machine that also runs Debian's package of ZooKeeper. */
    Pod machineWithZooKeeper(String host) throws Exception {
        return machine(host, release.debian("zookeeper", "zookeeperd"));
    }

    private Pod machine(String host, Path root) throws Exception {
        Pod machine = pod(host, root)
                .env("PATH=/usr/sbin:/usr/bin")
                .env("HOME=/root")
                .mount(release.files, "/release")
                .volumes("/shared")
                .workIn("/release");
        machine.boot();
        return machine;
    }

    /** Starts a pod as an engine does without a command. */
    void startDefault(Pod pod) throws Exception {
        List<String> command = new ArrayList<>(release.setting("Entrypoint"));
        command.addAll(release.setting("Cmd"));
        pod.start(command.toArray(String[]::new));
    }

    /** Lets a name resolve to the address of a pod. */
    synchronized void name(String name, Pod pod) throws IOException {
        addresses.put(name, pod.address);
        writeHosts();
    }

    void removeName(String name) throws IOException {
        addresses.remove(name);
        writeHosts();
    }

    private void writeHosts() throws IOException {
        StringBuilder lines = new StringBuilder("127.0.0.1 localhost\n");
        addresses.forEach((name, address) -> lines.append(address + " " + name + "\n"));
        Files.writeString(folder.resolve("hosts"), lines);
    }

    /** Waits for a condition. A failure shows the logs of all pods. */
    void await(String what, Callable<Boolean> condition) {
        try {
            Await.await(what)
                    .atMost(PATIENCE)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(250))
                    .until(condition);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(what + "\n" + logs(), e);
        }
    }

    String logs() {
        return pods.stream().map(Pod::toString).collect(Collectors.joining("\n"));
    }

    /** Waits until a probe succeeds. The pod must not end meanwhile. */
    void awaitProbe(Pod pod, String script) {
        await(script, () -> {
            assertThat(pod.isRunning()).as("%s", pod).isTrue();
            return pod.exec(script).code() == 0;
        });
    }

    void awaitServing(Pod pod) {
        awaitProbe(pod, "printf srvr | nc localhost 2181 | grep Mode:");
    }

    /** Returns the answer to an HTTP request in a pod. */
    static String get(Pod pod, int port, String path) throws Exception {
        return pod.succeed(
                "printf 'GET " + path + " HTTP/1.1\\r\\nHost: localhost\\r\\n\\r\\n' | nc localhost " + port);
    }
}
