package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.it.audit.Load;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.JavaCommand;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/**
 * Sends SIGKILL to the leader, to a follower and to all servers in turn, under load: {@code -Dsynod.it.kills} times.
 * At least 100 writes must be acknowledged before each kill, and more after it.
 */
@ParameterizedClass
@MethodSource("synod.testkit.Shape#ensembles")
@ExtendWith(ClusterLogs.class)
@Tag("full")
class KillLoopIT {
    private static final int KILLS = Integer.getInteger("synod.it.kills", 1);
    private static final long SEED = Long.getLong("synod.it.seed", 1);
    private static final int WRITES_BEFORE = 100;
    private static final int WRITES_AFTER = 10;
    private static final int WRITES_TO_COMPILE = 1_000;

    private final Shape shape;

    KillLoopIT(Shape shape) {
        this.shape = shape;
    }

    @Test
    void noAcknowledgedWriteIsLost() throws Exception {
        try (Cluster cluster = Cluster.start(shape, 1_000, List.of());
                Load load = Load.start(cluster, SEED)) {
            for (int kill = 0; kill < KILLS; kill++) {
                load.awaitAcknowledged(WRITES_BEFORE);
                List<ServerProcess> victims = victims(cluster, kill);
                victims.forEach(ServerProcess::kill);
                if (victims.size() < cluster.servers().size()) {
                    load.awaitAcknowledged(WRITES_AFTER);
                }
                cluster.startAll();
                cluster.awaitServing();
                load.awaitAcknowledged(WRITES_AFTER);
                load.assertIdleSessionsLive();
            }
            assertThat(load.acknowledgedWrites()).isGreaterThan(KILLS * (long) WRITES_BEFORE);
            load.audit();
        }
    }

    /** Such servers need much more processor time to start, so no session may depend on a restart. */
    @Test
    void noneIsLostWithTheCollectorAndTheCompilersOfTheLauncher() throws Exception {
        try (Cluster cluster = Cluster.start(shape, 1_000, List.of(), JavaCommand.AS_LAUNCHED_SERVER);
                Load load = Load.start(cluster, SEED)) {
            load.awaitAcknowledged(WRITES_TO_COMPILE);
            cluster.awaitLeader().kill();
            load.awaitAcknowledged(WRITES_BEFORE);
            cluster.startAll();
            cluster.awaitServing();
            load.awaitAcknowledged(WRITES_AFTER);
            load.audit();
        }
    }

    private static List<ServerProcess> victims(Cluster cluster, int kill) {
        return switch (kill % 3) {
            case 0 -> List.of(cluster.awaitLeader());
            case 1 -> List.of(cluster.awaitFollower());
            default -> cluster.servers();
        };
    }
}
