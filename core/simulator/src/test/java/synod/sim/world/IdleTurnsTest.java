package synod.sim.world;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import synod.replica.Node;
import synod.sim.host.SimServer;

/** Counts the turns of servers without clients in a simulated minute. Each turn needs one of the reasons below. */
final class IdleTurnsTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;

    private static final int HEARTBEATS = 600;
    private static final int SESSION_REPORTS = 240;
    private static final int PROGRESS_REPORTS = 67;
    private static final int DIGEST_PROBES = 12;

    private final Map<SimServer, Integer> turns = new HashMap<>();

    private World afterIdleMinute(int voters) {
        Workload counter = new Workload() {
            @Override
            public void onState(SimServer node, Node running) {
                turns.merge(node, 1, Integer::sum);
            }
        };
        World world =
                new World(new WorldSettings(voters, 0, SECOND, SECOND, 1, false, false), 1, null, List.of(counter));
        world.nodes().forEach(SimServer::start);
        world.form();
        world.runUntil(world.now() + 10 * SECOND);
        turns.clear();
        world.runUntil(world.now() + 60 * SECOND);

        return world;
    }

    @Test
    void aStandaloneServerWakesOnlyForItsSessionReports() {
        SimServer server = afterIdleMinute(1).nodes().get(0);
        // The search for expired znodes runs once a minute.
        assertThat(turns.get(server)).isBetween(SESSION_REPORTS - 1, SESSION_REPORTS + 2);
    }

    @Test
    void aStandaloneServerReviewsItsLimitsWithinAHeartbeatIntervalOfAnInput() {
        World world = afterIdleMinute(1);
        SimServer server = world.nodes().get(0);
        for (int i = 0; i < 10; i++) {
            turns.clear();
            server.toNode(node -> {});
            world.runUntil(world.now() + 51 * MILLISECOND);
            assertThat(turns.get(server)).as("the input and a tick").isGreaterThanOrEqualTo(2);
        }
    }

    @Test
    void threeVotersWakeOnlyForHeartbeatsAndReports() {
        // Reports leave with a heartbeat or its answer, and every second round confirms a session report.
        int ofLeader = 3 * HEARTBEATS + 3 * DIGEST_PROBES;
        int ofFollower = HEARTBEATS + HEARTBEATS / 2 + PROGRESS_REPORTS + 3 * DIGEST_PROBES;
        for (SimServer server : afterIdleMinute(3).nodes()) {
            assertThat(turns.get(server)).isCloseTo(server.isLeading() ? ofLeader : ofFollower, withinPercentage(10));
        }
    }
}
