package synod.it.zab;

import static synod.testkit.Await.await;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.it.audit.Load;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;

/**
 * Kills, pauses and cuts off the servers of mixed ensembles under load. No acknowledged write and no session may be lost, and all
 * servers must have the same znodes at the end.
 */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class MixedEnsembleIT {
    private static final int WRITES_BEFORE = 100;
    private static final int WRITES_AFTER = 10;
    private static final int RESETS_PER_THOUSAND = 100;
    private static final long PAUSE_NANOS = 1_000_000_000L;

    /** A client gives up its session when it has reached no server for the timeout, and servers start slowly under load. */
    private static final String LONG_SESSIONS = "maxSessionTimeout=60000";

    static Stream<List<Product>> ensembles() {
        Product apache = Product.APACHE;
        Product own = Product.ZAB;
        return Stream.of(
                List.of(own, apache, apache),
                List.of(apache, own, own),
                List.of(own, own, own),
                List.of(apache, own, apache, own, apache));
    }

    @ParameterizedTest
    @MethodSource("ensembles")
    void killsAndPausesLoseNothing(List<Product> products) throws Exception {
        try (Cluster cluster = Cluster.prepareMixed(products, List.of(), List.of(LONG_SESSIONS), true)
                        .startAndWait();
                Load load = Load.start(cluster, 11)) {
            for (int fault = 0; fault < 6; fault++) {
                load.awaitAcknowledged(WRITES_BEFORE);
                inject(cluster, fault);
                cluster.startAll();
                cluster.awaitServing();
                load.awaitAcknowledged(WRITES_AFTER);
                load.assertIdleSessionsLive();
            }
            load.audit();
            TreeCopy.assertEqual(cluster.servers());
        }
    }

    private static void inject(Cluster cluster, int fault) {
        switch (fault) {
            case 0, 3 -> cluster.awaitLeader().kill();
            case 1 -> cluster.awaitFollower().kill();
            case 2 -> {
                ServerProcess leader = cluster.awaitLeader();
                leader.pause();
                awaitPause();
                leader.resume();
            }
            case 4 -> {
                cluster.net().hold(cluster.awaitLeader().id(), true);
                awaitPause();
                cluster.net().heal();
                cluster.net().resetAtRandom(RESETS_PER_THOUSAND);
                awaitPause();
                cluster.net().heal();
            }
            default -> cluster.servers().forEach(ServerProcess::kill);
        }
    }

    private static void awaitPause() {
        long begin = System.nanoTime();
        await("a pause").until(() -> System.nanoTime() - begin > PAUSE_NANOS);
    }
}
