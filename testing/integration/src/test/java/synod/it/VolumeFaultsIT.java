package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.cluster.Clients;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Fails loop-mounted ext4 volumes under servers with {@code synod.durability=replicas}, without a reboot. It needs root. */
@SuppressWarnings("try") // The library's close may be interrupted.
@Tag("full")
@ExtendWith(ClusterLogs.class)
class VolumeFaultsIT {
    private static final String PATH = "/counter";
    private static final String DOUBT = "journal may be missing";
    private static final String LOSS = "all voters had stopped without a last fsync";

    /** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH. */
    private static final String FAIL_AND_REMOUNT = """
            python3 -c 'import fcntl, os, struct; fcntl.ioctl(os.open("data", os.O_RDONLY), 0x8004587d, struct.pack("I", 2))'
            umount data
            mount -o loop image data
            """;

    @Test
    void aKillOnIntactVolumesCausesNoDoubt() throws Exception {
        try (Site site = new Site()) {
            int version = site.writeAheadAndKill();
            for (ServerProcess server : site.first(2)) {
                shell(server, "mkdir held; mount --bind data held; umount data; mount --bind held data; umount held");
                server.start();
            }
            for (ServerProcess server : site.first(2)) {
                assertThat(versionAt(server)).isEqualTo(version);
                assertThat(server.countInLog(DOUBT)).isZero();
            }
        }
    }

    @Test
    void aRemountOfAllVolumesReportsTheLoss() throws Exception {
        try (Site site = new Site()) {
            int version = site.writeAheadAndKill();
            for (ServerProcess server : site.first(3)) {
                shell(server, FAIL_AND_REMOUNT);
            }
            site.cluster.startAll();
            int kept = versionAt(site.first(1).get(0));
            for (ServerProcess server : site.first(3)) {
                assertThat(versionAt(server)).isEqualTo(kept);
                assertThat(server.countInLog(LOSS))
                        .as("warnings about %d lost writes", version - kept)
                        .isOne();
            }
        }
    }

    @Test
    void twoRemountedVotersWaitForTheThirdAndLoseNothing() throws Exception {
        try (Site site = new Site()) {
            int version = site.writeAheadAndKill();
            List<ServerProcess> failed = site.first(2);
            for (ServerProcess server : failed) {
                shell(server, FAIL_AND_REMOUNT);
                server.start();
            }
            Await.until(() -> failed.stream()
                    .anyMatch(server -> server.countInLog("all voters in reach may have lost") > 0
                            || !server.mode().isEmpty()));
            assertThat(failed).extracting(ServerProcess::mode).containsOnly("");
            site.first(3).get(2).start();
            for (ServerProcess server : site.first(3)) {
                assertThat(versionAt(server)).isEqualTo(version);
                assertThat(server.countInLog(LOSS)).isZero();
            }
        }
    }

    private static int versionAt(ServerProcess server) throws Exception {
        Await.until(() -> !server.mode().isEmpty());
        try (ZooKeeper client = Clients.connect(server.address())) {
            client.sync(PATH);
            return client.exists(PATH, false).getVersion();
        }
    }

    private static void shell(ServerProcess server, String script) throws IOException {
        Process process = new ProcessBuilder("sh", "-ec", script)
                .directory(server.folder().toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
    }

    /** Three servers, each on a volume of its own. */
    private static final class Site implements AutoCloseable {
        private final Cluster cluster;

        Site() {
            assumeTrue(Files.isWritable(Path.of("/dev/loop-control")), "loop devices need root");
            cluster = Cluster.prepare(new Shape(Product.FAULTY, 3), List.of("synod.durability=replicas"));
        }

        List<ServerProcess> first(int count) {
            return cluster.servers().subList(0, count);
        }

        /** Returns the last acknowledged version. */
        int writeAheadAndKill() throws Exception {
            for (ServerProcess server : cluster.servers()) {
                shell(server, "truncate -s 1G image; mkfs.ext4 -q -d data image; mount -o loop image data");
            }
            cluster.startAndWait();
            try (ZooKeeper client = Clients.connect(cluster.connectString())) {
                client.create(PATH, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            return DurabilityIT.writeAheadOfDisksAndKill(cluster).getVersion();
        }

        @Override
        public void close() throws IOException {
            try (cluster) {
                for (ServerProcess server : cluster.servers()) {
                    server.kill();
                    shell(server, "if mountpoint -q data; then umount data; fi; rm -f image");
                }
            }
        }
    }
}
