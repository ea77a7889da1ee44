package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.audit.Load;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.LinkQuality;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** The network between the servers loses messages, is slow, or resets connections, while clients write. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class NetworkFaultsIT {
    private static final Shape THREE = new Shape(Product.SYNOD, 3);
    private static final int TICK_MILLIS = 1_000;
    private static final int BEFORE = 100;
    private static final int AFTER = 50;

    /** The time in which a server gives up a silent connection, and dials several times. */
    private static final long REDIAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Number of the leader, and of the two followers. */
    private record Roles(int leader, int one, int other) {
        static Roles of(Cluster cluster) {
            int leader = cluster.awaitLeader().id();
            List<Integer> others = cluster.servers().stream()
                    .map(ServerProcess::id)
                    .filter(id -> id != leader)
                    .toList();
            return new Roles(leader, others.get(0), others.get(1));
        }
    }

    private static Map<String, BiConsumer<Cluster, Roles>> cuts() {
        Map<String, BiConsumer<Cluster, Roles>> cuts = new LinkedHashMap<>();
        cuts.put("the leader alone", (cluster, roles) -> cluster.net().hold(roles.leader, true));
        cuts.put("a follower alone", (cluster, roles) -> cluster.net().hold(roles.one, true));
        cuts.put("leader and one follower cannot talk, the other hears both", (cluster, roles) -> {
            cluster.net().cut(roles.leader, roles.one);
            cluster.net().cut(roles.one, roles.leader);
        });
        cuts.put("the leader hears and is not heard", (cluster, roles) -> {
            cluster.net().cut(roles.leader, roles.one);
            cluster.net().cut(roles.leader, roles.other);
        });
        cuts.put("the leader is heard and does not hear", (cluster, roles) -> {
            cluster.net().cut(roles.one, roles.leader);
            cluster.net().cut(roles.other, roles.leader);
        });
        return cuts;
    }

    private static long elections(Cluster cluster) {
        return cluster.servers().stream()
                .mapToLong(server -> server.countInLog("elected as leader"))
                .sum();
    }

    /** A connected majority continues. The leader changes at most once after the cut, and once after its end. */
    @Test
    void aConnectedMajorityContinues() throws Exception {
        try (Cluster cluster = Cluster.startOnPeerNet(THREE, TICK_MILLIS);
                Load load = Load.start(cluster, 21)) {
            for (Map.Entry<String, BiConsumer<Cluster, Roles>> cut : cuts().entrySet()) {
                load.awaitAcknowledged(BEFORE);
                Roles roles = Roles.of(cluster);
                long before = elections(cluster);
                cut.getValue().accept(cluster, roles);
                load.awaitAcknowledged(AFTER);
                cluster.net().heal();
                cluster.awaitServing();
                load.awaitAcknowledged(AFTER);
                load.assertIdleSessionsLive();
                assertThat(elections(cluster) - before).as(cut.getKey()).isLessThanOrEqualTo(2);
            }
            load.audit();
        }
    }

    /** Both servers of a pair dial when their connection is silent, and neither may get around the partition. */
    @Test
    void aPartitionLastsUntilItIsHealed() {
        try (Cluster cluster = Cluster.startOnPeerNet(THREE, TICK_MILLIS)) {
            for (ServerProcess server : cluster.servers()) {
                cluster.net().hold(server.id(), true);

                await("the end of the service at server " + server.id())
                        .until(() -> server.ask("srvr").orElse("").contains("not currently serving"));
                long begin = System.nanoTime();
                await("the attempts to reconnect").until(() -> {
                    assertThat(server.ask("srvr").orElse("")).doesNotContain("Mode:");
                    return System.nanoTime() - begin > REDIAL_NANOS;
                });

                cluster.net().heal();
                cluster.awaitServing();
            }
        }
    }

    @Test
    void aSlowOrUnreliableNetworkLosesNoSession() throws Exception {
        try (Cluster cluster = Cluster.startOnPeerNet(THREE, TICK_MILLIS);
                Load load = Load.start(cluster, 22)) {
            load.awaitAcknowledged(BEFORE);
            cluster.net().changeAll(LinkQuality.roundTrip(400));
            load.awaitAcknowledged(BEFORE);
            load.assertIdleSessionsLive();
            cluster.net().heal();
            cluster.net().resetAtRandom(10);
            load.awaitAcknowledged(5 * BEFORE);
            load.assertIdleSessionsLive();
            cluster.net().heal();
            cluster.awaitServing();
            load.audit();
        }
    }
}
