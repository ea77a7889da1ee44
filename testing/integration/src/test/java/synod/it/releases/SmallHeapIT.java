package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.feature.doctor.DoctorCommand;
import synod.feature.doctor.FindingKind;
import synod.feature.doctor.LocalMachine;
import synod.it.cluster.Clients;
import synod.it.cluster.Filling;
import synod.server.Features;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** A server whose heap is too small for its data names a heap that is enough. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class SmallHeapIT {
    private static final long DATA_BYTES = 80 << 20;
    private static final String SMALL_HEAP = "-Xmx64m";

    private static Cluster prepare(int servers, String... lines) {
        Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, servers), List.of(lines));
        cluster.servers().forEach(server -> server.addJavaOptions(Filling.JAVA_OPTIONS));
        return cluster;
    }

    private static int fill(Cluster cluster) throws Exception {
        ZooKeeper zk = Clients.connect(cluster.startAndWait().connectString());
        int count = Filling.fill(zk, DATA_BYTES);
        zk.close();
        return count;
    }

    @Test
    void afterARestartAndInTheCheckBeforeIt() throws Exception {
        try (Cluster cluster = prepare(1)) {
            int count = fill(cluster);
            ServerProcess server = cluster.servers().get(0);
            Path size = server.folder().resolve("data/synod/size");
            await().ignoreExceptions()
                    .until(() -> Long.parseLong(Files.readString(size).strip()) > DATA_BYTES);
            server.kill();
            assertThat(server.countInLog("saved a snapshot")).isZero();

            Path config = server.folder().resolve("zoo.cfg");
            assertThat(DoctorCommand.check(
                                    Features.ALL.parser(), List.of(), config, List.of(SMALL_HEAP), new LocalMachine())
                            .findings())
                    .anyMatch(finding -> finding.kind() == FindingKind.HEAP_TOO_SMALL);
            assertNamesItsHeap(cluster, server, count);
        }
    }

    @Test
    void asAnEmptyVoterThatGetsASnapshot() throws Exception {
        try (Cluster cluster = prepare(3, "snapCount=40", "synod.history.keepHours=0")) {
            int count = fill(cluster);
            ServerProcess follower = cluster.awaitFollower();
            follower.kill();
            follower.wipe();
            assertNamesItsHeap(cluster, follower, count);
        }
    }

    /** That release rarely records which slots are chosen, so a start holds their values in the heap. */
    @Test
    void withTheJournalOfTheFirstLevel() throws Exception {
        String old = Release.LEVEL_ONE.classpath();
        try (Cluster cluster = prepare(1)) {
            ServerProcess server = cluster.servers().get(0);
            server.useClasspath(old);
            server.addJavaOptions(List.of("-Xmx512m"));
            int count = fill(cluster);
            server.kill();
            server.install(null);
            assertNamesItsHeap(cluster, server, count);
        }
    }

    private static void assertNamesItsHeap(Cluster cluster, ServerProcess server, int count) throws Exception {
        server.addJavaOptions(List.of(SMALL_HEAP));
        server.start();
        server.expectEnd();
        assertThat(server.awaitEnd()).as(server.logTail(20)).isEqualTo(2);
        Matcher advice =
                Pattern.compile("heap of 64 MiB is too small.*(-Xmx[0-9]+m)").matcher(server.logTail(5));
        assertThat(advice.find()).as(server.logTail(5)).isTrue();

        server.addJavaOptions(List.of(advice.group(1)));
        server.start();
        cluster.awaitServing();
        ZooKeeper zk = Clients.connect(server.address());
        assertThat(zk.getData("/n" + (count - 1), false, null)).hasSize(Filling.VALUE_BYTES);
        zk.close();
    }
}
