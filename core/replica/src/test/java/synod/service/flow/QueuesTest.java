package synod.service.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import synod.service.flow.load.Lane;
import synod.service.zookeeper.ClientView;
import synod.tree.Identity;

/** The order in which waiting connections get their turns. */
class QueuesTest {
    private static final EnumSet<Lane> ALL = EnumSet.allOf(Lane.class);

    private long lastId;

    private HeldClient client(Flow flow, Lane lane, int units) {
        HeldClient client = new HeldClient(++lastId, new NoClient(flow.principal), flow);
        client.lane = lane;
        client.units = units;
        return client;
    }

    private static Flow flow(String name, int number) {
        return new Flow(Identity.of("digest", name), number);
    }

    private static HeldClient next(LaneQueues queues) {
        return next(queues, ALL);
    }

    private static HeldClient next(LaneQueues queues, EnumSet<Lane> lanes) {
        HeldClient next = queues.poll(lanes);
        if (next == null) {
            throw new AssertionError("nothing waits");
        }
        return next;
    }

    /** Takes turns; each connection has always another request of the same cost. */
    private static int[] serve(LaneQueues queues, int turns, Flow... flows) {
        int[] units = new int[flows.length];
        for (int i = 0; i < turns; i++) {
            HeldClient client = next(queues);
            for (int j = 0; j < flows.length; j++) {
                units[j] += client.flow == flows[j] ? client.units : 0;
            }
            queues.add(client, 0);
        }
        return units;
    }

    @Test
    void longWritesSaveNoTurnsWhileTheirLaneIsClosed() {
        LaneQueues queues = new LaneQueues();
        Flow greedy = flow("greedy", 1);
        queues.add(client(greedy, Lane.LONG_WRITE, 4_000), 0);
        queues.add(client(greedy, Lane.READ, 100), 0);
        for (int i = 0; i < 1_000; i++) {
            queues.add(next(queues, EnumSet.of(Lane.READ)), 0);
        }
        Flow polite = flow("polite", 2);
        queues.add(client(polite, Lane.WRITE, 4), 0);

        assertThat(serve(queues, 2, polite)).containsExactly(4);
    }

    @Test
    void r57_eachLaneGetsItsShareAndAnIdleLaneLeavesItToTheOthers() {
        LaneQueues queues = new LaneQueues();
        Flow flow = flow("one", 1);
        for (Lane lane : EnumSet.of(Lane.WRITE, Lane.READ, Lane.BULK)) {
            queues.add(client(flow, lane, 3), 0);
        }
        Map<Lane, Integer> turns = new EnumMap<>(Lane.class);
        for (int i = 0; i < 1_000; i++) {
            HeldClient client = next(queues);
            turns.merge(client.lane, 1, Integer::sum);
            queues.add(client, 0);
        }
        assertThat(turns.get(Lane.WRITE)).isBetween(490, 510);
        assertThat(turns.get(Lane.READ)).isBetween(340, 360);
        assertThat(turns.get(Lane.BULK)).isBetween(140, 160);
        EnumSet<Lane> noWrites = EnumSet.of(Lane.READ, Lane.BULK);
        int reads = 0;
        for (int i = 0; i < 1_000; i++) {
            HeldClient client = next(queues, noWrites);
            reads += client.lane == Lane.READ ? 1 : 0;
            queues.add(client, 0);
        }
        assertThat(reads).isBetween(690, 710);
    }

    @Test
    void vitalRequestsGoFirst() {
        LaneQueues queues = new LaneQueues();
        queues.add(client(flow("one", 1), Lane.WRITE, 1), 0);
        queues.add(client(flow("two", 2), Lane.VITAL, 1), 0);
        assertThat(next(queues).lane).isEqualTo(Lane.VITAL);
    }

    @Test
    void r59_aThousandConnectionsOfOnePrincipalGetAsMuchAsOneOfAnother() {
        LaneQueues queues = new LaneQueues();
        Flow many = flow("many", 1);
        Flow one = flow("one", 2);
        for (int i = 0; i < 1_000; i++) {
            queues.add(client(many, Lane.READ, 1), 0);
        }
        queues.add(client(one, Lane.READ, 1), 0);
        assertThat(serve(queues, 500, many, one)).containsExactly(250, 250);
    }

    @Test
    void r60_twiceTheWeightGetsTwiceAsMuch() {
        LaneQueues queues = new LaneQueues();
        Flow heavy = flow("heavy", 1);
        Flow light = flow("light", 2);
        heavy.weight = 2;
        queues.add(client(heavy, Lane.WRITE, 4), 0);
        queues.add(client(light, Lane.WRITE, 4), 0);
        assertThat(serve(queues, 300, heavy, light)).containsExactly(800, 400);
    }

    @Test
    void r61_anIdleFlowHasNoAdvantageAfterwards() {
        LaneQueues queues = new LaneQueues();
        Flow busy = flow("busy", 1);
        Flow idle = flow("idle", 2);
        queues.add(client(busy, Lane.READ, 1), 0);
        serve(queues, 10_000, busy);
        queues.add(client(idle, Lane.READ, 1), 0);
        assertThat(serve(queues, 100, busy, idle)).containsExactly(50, 50);
    }

    @Test
    void r62_aLongRequestPaysForItsLength() {
        LaneQueues queues = new LaneQueues();
        Flow large = flow("large", 1);
        Flow small = flow("small", 2);
        queues.add(client(large, Lane.WRITE, 4_100), 0);
        queues.add(client(small, Lane.WRITE, 4), 0);
        int[] units = serve(queues, 3_000, large, small);
        assertThat(units[0]).isBetween(units[1] - 4_100, units[1] + 4_100);
    }

    @Test
    void aClosedConnectionLeavesTheQueue() {
        LaneQueues queues = new LaneQueues();
        HeldClient gone = client(flow("one", 1), Lane.READ, 1);
        queues.add(gone, 0);
        queues.remove(gone);
        assertThat(queues.hasAny(ALL)).isFalse();
        assertThat(queues.poll(ALL)).isNull();
    }

    record NoClient(Identity principal) implements ClientView {
        @Override
        public long id() {
            return 0;
        }

        @Override
        public List<Identity> identities() {
            return List.of(principal);
        }

        @Override
        public boolean isSuper() {
            return false;
        }

        @Override
        public long session() {
            return 1;
        }

        @Override
        public int timeoutMillis() {
            return 1_000;
        }

        @Override
        public boolean acceptsRefusals() {
            return false;
        }

        @Override
        public boolean isRead() {
            return true;
        }

        @Override
        public boolean isGone() {
            return false;
        }
    }
}
