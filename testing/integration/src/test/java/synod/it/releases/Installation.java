package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import synod.it.Commands;
import synod.it.cluster.Backup;
import synod.it.cluster.Filling;
import synod.testkit.Cluster;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Servers that begin with a release. Each has an admin port and a lock port. */
final class Installation implements AutoCloseable {
    final Release release;
    final Cluster cluster;

    /** The source of a mirror, which never answers. */
    final ServerSocket silentSource = Ports.listen();

    private final List<Integer> adminPorts = new ArrayList<>();
    private final List<String> lockAddresses = new ArrayList<>();

    /** Creates the directories, but starts no server. Sessions outlast a stop of all servers. */
    Installation(Release release, int size, String... settings) throws IOException, InterruptedException {
        String classpath = release.classpath();
        this.release = release;
        this.cluster = Cluster.prepare(new Shape(Product.SYNOD, size), List.of(settings));
        for (ServerProcess server : cluster.servers()) {
            adminPorts.add(Ports.free());
            Backup.settings(adminPorts.getLast()).forEach(server::configure);
            server.configure("maxSessionTimeout=600000");
            if (release.hasOnlyZnodes()) {
                // That release does not have this setting.
                server.editConfiguration(text -> text.replaceAll("synod.stop.*\n", ""));
            } else {
                int lockPort = Ports.free();
                lockAddresses.add("127.0.0.1:" + lockPort);
                server.configure("synod.locks.port=" + lockPort);
            }
            server.addJavaOptions(List.of(Znodes.TIMES_TO_LIVE));
            server.useClasspath(classpath);
        }
    }

    /** Starts these stopped servers with the present code, and waits until all running ones serve. */
    void startPresent(List<ServerProcess> servers) {
        for (ServerProcess server : servers) {
            server.install(null);
            server.start();
        }
        cluster.awaitServing();
    }

    String lockAddresses() {
        return String.join(",", lockAddresses);
    }

    Http admin(ServerProcess server) {
        return Http.at(adminPorts.get(server.id() - 1)).as(Backup.SUPER_USER);
    }

    /** Makes the server save a snapshot, and returns a copy of it. */
    Path takeBackup(ServerProcess server) throws IOException, InterruptedException {
        return Backup.take(adminPorts.get(server.id() - 1), Files.createTempFile(server.folder(), "backup", ""));
    }

    /** Runs a command of the present code. */
    Commands.Outcome synod(String... words) throws IOException, InterruptedException {
        return new Commands(cluster.servers().getFirst().folder(), cluster.connectString()).run("", words);
    }

    Commands.Outcome checkUpgrade() throws IOException, InterruptedException {
        String addresses = adminPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        return synod("upgrade", "check", "--admin", addresses);
    }

    void finishUpgrade() throws IOException, InterruptedException {
        Path auth = Files.writeString(cluster.servers().getFirst().folder().resolve("auth"), "digest:super:test");
        Commands.Outcome finish = synod(
                "upgrade", "finish", "--admin", "127.0.0.1:" + adminPorts.getFirst(), "--auth-file", auth.toString());
        assertThat(finish.code()).as(finish.toString()).isZero();
    }

    /** Waits until each running server has this feature level. */
    void awaitLevel(int level) {
        for (ServerProcess server : cluster.servers()) {
            if (server.isAlive()) {
                await().untilAsserted(() -> assertThat(Filling.figure(server, "synod_feature_level"))
                        .as("the level of server %d", server.id())
                        .isEqualTo(level));
            }
        }
    }

    void assertNothingIsQuarantined() {
        for (ServerProcess server : cluster.servers()) {
            assertThat(server.folder().resolve("data/synod-aside")).doesNotExist();
        }
    }

    @Override
    public void close() throws IOException {
        try (silentSource) {
            cluster.close();
        }
    }
}
