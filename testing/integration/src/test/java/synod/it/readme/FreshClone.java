package synod.it.readme;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import synod.it.cluster.Clients;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.Ports;

/** A clone of the last commit, without its history, and the user who works in it. */
final class FreshClone {
    private static final int MAX_MINUTES = 20;
    private static final int SHOWN_CHARACTERS = 20_000;

    private final Path folder;
    private final Path checkout;

    /** The words before each command. */
    private final List<String> user = new ArrayList<>();

    /** @param name the name of the clone in {@code folder}, which also gets the logs */
    FreshClone(Path folder, String name) throws IOException, InterruptedException {
        this.folder = folder;
        this.checkout = Files.createDirectory(folder.resolve(name));
        run(
                "git",
                "clone",
                "--quiet",
                "--depth",
                "1",
                Path.of("../..").toRealPath().toUri().toString(),
                ".");
    }

    /** Gives the whole folder to the user nobody, who runs all later commands. It needs root. */
    void dropRoot() throws IOException, InterruptedException {
        Path maven = Files.createDirectory(folder.resolve(".m2"));
        run(
                "cp",
                "-RH",
                System.getProperty("localRepository"),
                maven.resolve("repository").toString());
        run("chown", "-R", "nobody:nogroup", folder.toString());
        user.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
        user.addAll(List.of("env", "HOME=" + folder, "MAVEN_OPTS=-Duser.home=" + folder));
    }

    /** Runs a command in the clone, which must succeed. Returns its output. */
    String run(String... command) throws IOException, InterruptedException {
        Path log = folder.resolve("command.log");
        Process process = start(log, command);
        try {
            boolean hasEnded = process.waitFor(MAX_MINUTES, TimeUnit.MINUTES);
            String output = read(log);
            assertThat(hasEnded && process.exitValue() == 0)
                    .withFailMessage(
                            "%s has %s:%n%s",
                            String.join(" ", command),
                            hasEnded ? "failed" : "not ended in " + MAX_MINUTES + " minutes",
                            output.substring(Math.max(0, output.length() - SHOWN_CHARACTERS)))
                    .isTrue();
            return output;
        } finally {
            end(process);
        }
    }

    /** Builds the clone with its launcher, and uses three servers with ZooKeeper's client and with the commands. */
    void assertEnsembleServes() throws Exception {
        // Other tests have servers with deadlines meanwhile.
        assertThat(run("nice", "bin/synod", "--version")).contains("synod: building");
        // The launcher leaves an archive of classes empty if Java cannot create it.
        assertThat(run("find", "server/cli/target", "-maxdepth", "1", "-name", "cli-*", "-empty"))
                .isEmpty();
        run("env", "SYNOD_OPTS=-Xshare:off", "bin/synod", "--version");
        int base = Ports.rows(0, 100, 200, 1000);
        Path log = folder.resolve("ensemble.log");
        Process ensemble = start(log, "./bin/synod", "ensemble", "--base-port", Integer.toString(base));
        try {
            Await.text(() -> read(log), "stop all");
            assertThat(read(log)).contains("start it again   ./bin/synod server ");
            run("bin/synod", "create", "--server", "127.0.0.1:" + base, "/greeting", "hello");
            for (int port = base; port < base + 3; port++) {
                ZooKeeper zk = Clients.connect("127.0.0.1:" + port);
                zk.sync("/");
                zk.create("/" + port, zk.getData("/greeting", false, null), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                zk.close();
                assertThat(run("bin/synod", "get", "--server", "127.0.0.1:" + port, "/" + port)
                                .strip())
                        .isEqualTo("hello");
            }
            assertThat(read(log)).doesNotContain("WARNING:", "[warning]", "VM warning");
        } finally {
            end(ensemble);
        }
    }

    private Process start(Path log, String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(user)).directory(checkout.toFile());
        builder.command().addAll(List.of(command));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        // That build runs in the background, and would outlast the test.
        builder.environment().put("SYNOD_PLAYGROUND", "no");
        Process process =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        process.getOutputStream().close();
        return process;
    }

    private static void end(Process process) throws InterruptedException {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroy();
        if (!process.waitFor(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
        children.forEach(ProcessHandle::destroyForcibly);
    }

    private static String read(Path log) throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }
}
