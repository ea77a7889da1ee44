package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.it.audit.Load;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;

/** Restarts each server as soon as the previous one answers {@code ruok}: item 62 of the operations. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class PoliteStopIT {
    @ParameterizedTest
    @EnumSource(names = {"SYNOD", "ZAB"})
    void hastyRollingRestartKeepsTheQuorum(Product product) throws Exception {
        List<String> settings = List.of("tickTime=1000", "synod.stop.patienceMillis=600000");
        try (Cluster cluster = Cluster.startMixed(Collections.nCopies(3, product), List.of(), settings);
                Load load = Load.start(cluster, 62)) {
            load.awaitAcknowledged(100);
            for (ServerProcess server : cluster.servers()) {
                assertThat(server.stop()).isZero();
                // The other two must write alone. After a lost disk, they can only if this server has waited for the
                // recovery.
                load.awaitAcknowledged(100);
                server.wipe();
                server.start();
                await("imok")
                        .pollInterval(Duration.ofMillis(5))
                        .until(() -> server.ask("ruok").orElse("").equals("imok"));
            }
            cluster.awaitServing();
            load.assertIdleSessionsLive();
            load.audit();
        }
    }
}
