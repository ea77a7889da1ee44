package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import synod.it.Commands;
import synod.it.cluster.Backup;
import synod.testkit.Cluster;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;

/** The work of an operator on the machines of an ensemble that is being moved. */
final class MigrationSteps {
    /** Sessions must outlast restarts on a slow machine. */
    static final String LONG_SESSIONS = "maxSessionTimeout=60000";

    private final Cluster cluster;
    private final List<Integer> adminPorts;

    MigrationSteps(Cluster cluster) {
        this.cluster = cluster;
        this.adminPorts = cluster.servers().stream().map(server -> Ports.free()).toList();
    }

    static Path fileOf(ServerProcess server) {
        return server.folder().resolve("zoo.cfg");
    }

    /** Returns the value for {@code --admin}. */
    String adminAddresses() {
        return adminPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** Kills a server, and starts Synod on its folder. */
    void toSynod(ServerProcess server, String... settings) throws IOException {
        server.kill();
        configure(
                server,
                "synod.protocol=zab",
                "admin.serverAddress=127.0.0.1",
                "admin.serverPort=" + adminPorts.get(server.id() - 1),
                Backup.SUPER_DIGEST);
        List.of(settings).forEach(server::configure);
        server.use(Product.ZAB);
        server.start();
    }

    /** Waits until Synod listens on its admin port. It does so just before it looks for a leader. */
    void awaitAdminPort(ServerProcess server) {
        await("the admin port of server " + server.id())
                .ignoreException(ConnectException.class)
                .untilAsserted(
                        () -> new Socket(InetAddress.getLoopbackAddress(), adminPorts.get(server.id() - 1)).close());
    }

    /** Kills a server, exports its data, and starts Apache ZooKeeper on its folder. */
    void toApache(ServerProcess server) throws IOException, InterruptedException {
        server.kill();
        Commands.Outcome export = export(server);
        assertThat(export.code()).as(export.err()).isZero();
        startApache(server);
    }

    static Commands.Outcome export(ServerProcess server) throws IOException, InterruptedException {
        return new Commands(server.folder(), "")
                .run("", "migrate", "export", fileOf(server).toString());
    }

    static void startApache(ServerProcess server) throws IOException {
        configure(server, "admin.enableServer=false");
        server.use(Product.APACHE);
        server.start();
    }

    /** Replaces the lines that differ between the products. */
    static void configure(ServerProcess server, String... own) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(fileOf(server)));
        lines.removeIf(
                line -> line.startsWith("admin.") || line.startsWith("synod.") || line.equals(Backup.SUPER_DIGEST));
        lines.addAll(0, List.of(own));
        Files.write(fileOf(server), lines);
    }

    /** Runs an HTTP command, and returns its answer without blanks after the names. */
    String ask(ServerProcess server, String command) throws IOException, InterruptedException {
        return Http.at(adminPorts.get(server.id() - 1))
                .as("digest super:test")
                .get("/commands/" + command)
                .body()
                .replaceAll("\" ?: ", "\":");
    }

    /** Returns the findings of a server as JSON. It repeats them for some seconds. */
    String findings(ServerProcess server) throws IOException {
        return Http.at(adminPorts.get(server.id() - 1))
                .as("digest super:test")
                .get("/doctor")
                .body();
    }

    /** Waits for a leader that can switch. */
    ServerProcess awaitReady() {
        return await("a leader that can switch").until(cluster::awaitLeader, this::canSwitch);
    }

    private boolean canSwitch(ServerProcess leader) {
        try {
            return ask(leader, "migration").contains("\"obstacle\":null");
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("the leader does not answer", e);
        }
    }

    /** Repeats the request for a switch until all running servers serve with this protocol. */
    void switchTo(String protocol) {
        await("the switch to " + protocol)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    boolean isDone = true;
                    for (ServerProcess server : cluster.servers()) {
                        if (server.isAlive()) {
                            String answer = ask(server, "migration_switch?to=" + protocol);
                            isDone &= answer.contains("\"protocol\":\"" + protocol)
                                    && answer.contains("\"is_serving\":true");
                        }
                    }
                    return isDone;
                });
    }
}
