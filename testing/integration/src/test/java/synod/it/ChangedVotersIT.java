package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Restarts servers with other server lines in {@code zoo.cfg}. No second majority may form. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
class ChangedVotersIT {
    private static final int CONFIGURATION = 2;

    /** Returns the {@code server.} lines in the configuration of a server. */
    private static List<String> members(ServerProcess server) throws IOException {
        return Files.readAllLines(file(server)).stream()
                .filter(line -> line.startsWith("server."))
                .toList();
    }

    /** Replaces the {@code server.} lines in the configuration of a server. */
    private static void members(ServerProcess server, List<String> members) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(file(server)));
        lines.removeIf(line -> line.startsWith("server."));
        lines.addAll(members);
        Files.write(file(server), lines);
    }

    private static Path file(ServerProcess server) {
        return server.folder().resolve("zoo.cfg");
    }

    private static void create(ZooKeeper zk, String path) throws Exception {
        zk.create(path, path.getBytes(StandardCharsets.UTF_8), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    @Test
    void twoOfFiveServersDoNotBecomeAMajorityOfThree() throws Exception {
        try (Cluster five = Cluster.start(new Shape(Product.SYNOD, 5))) {
            List<ServerProcess> servers = five.servers();
            List<String> all = members(servers.get(0));
            for (ServerProcess server : servers.subList(0, 2)) {
                server.stop();
                members(server, all.subList(0, 3));
                server.start();
                five.awaitServing();
            }
            // Two of five are no quorum, although their files list only three servers.
            servers.subList(2, 5).forEach(ServerProcess::kill);
            servers.get(2).start();
            servers.get(3).start();
            five.awaitServing();
            try (ZooKeeper zk = Clients.connect(servers.get(0).address())) {
                create(zk, "/by-four-of-five");
            }
            servers.get(4).start();
            five.awaitServing();
            for (ServerProcess server : servers) {
                try (ZooKeeper zk = Clients.connect(server.address())) {
                    zk.sync("/", null, null);
                    assertThat(zk.getChildren("/", false)).contains("by-four-of-five");
                }
            }
        }
    }

    @Test
    void serversFindEachOtherAfterAMoveToOtherPorts() throws Exception {
        try (Cluster three = Cluster.start(new Shape(Product.SYNOD, 3))) {
            try (ZooKeeper zk = Clients.connect(three.connectString())) {
                create(zk, "/kept");
            }
            List<String> moved = new ArrayList<>();
            for (ServerProcess server : three.servers()) {
                server.stop();
                moved.add("server." + server.id() + "=127.0.0.1:" + Ports.free() + ":" + Ports.free());
            }
            for (ServerProcess server : three.servers()) {
                members(server, moved);
            }
            three.startAll();
            three.awaitServing();
            try (ZooKeeper zk = Clients.connect(three.connectString())) {
                assertThat(zk.getData("/kept", false, null)).asString().isEqualTo("/kept");
                create(zk, "/moved");
            }
        }
    }

    @Test
    void voterDoesNotRunAloneWithoutItsServerLines() throws Exception {
        try (Cluster three = Cluster.start(new Shape(Product.SYNOD, 3))) {
            ServerProcess last = three.servers().get(2);
            List<String> all = members(last);
            last.stop();
            members(last, List.of());
            last.start();
            last.expectEnd();
            assertThat(last.awaitEnd()).as(last.logTail(20)).isEqualTo(CONFIGURATION);
            assertThat(last.logTail(1))
                    .contains(
                            "this data directory belongs to the voters 1, 2, 3, but the configuration has no other server");
            members(last, all);
            last.start();
            three.awaitServing();
        }
    }
}
