package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.ByteWriter;
import synod.kernel.Membership;
import synod.service.flow.load.FlowSettings;
import synod.service.work.WorkMeter;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.OpCode;

/** Requests that cause much work, in an ensemble whose virtual time follows the counted work. */
@Tag("full")
class LongTurnsTest {
    private static final int CHILDREN = 20_000;
    private static final int TIMEOUT = 40_000;

    private static Ensemble ensemble(FlowSettings flow) {
        Ensemble ensemble = new Ensemble(Membership.ofVoters(1, 2, 3), tiny -> ZooKeeperSettings.defaults(2_000), flow);
        ensemble.runUntilServing();
        return ensemble;
    }

    /** Returns the owner of many ephemerals below {@code /many}. */
    private static TestClient fill(Ensemble ensemble) {
        TestClient owner = TestClient.connect(ensemble, ensemble.leader(), TIMEOUT);
        owner.create("/many", "", 0);
        for (int from = 0; from < CHILDREN; from += 1_000) {
            List<Request> creates = IntStream.range(from, from + 1_000)
                    .<Request>mapToObj(i ->
                            new Request.Create(Paths.of("/many/" + i), null, Acl.OPEN, CreateMode.EPHEMERAL, false))
                    .toList();
            assertThat(owner.write(new Request.Multi(creates)).error()).isZero();
        }
        ensemble.run(100);
        ensemble.leader().longestTurnSteps = 0;
        return owner;
    }

    private static List<TestClient> connect(Ensemble ensemble, int count) {
        List<TestClient> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            clients.add(TestClient.connect(ensemble, ensemble.leader(), TIMEOUT));
        }
        return clients;
    }

    private static ByteWriter syncBody() {
        ByteWriter body = new ByteWriter(8);
        body.writeSized(Paths.ROOT);
        return body;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void largeListsThatOneBarrierReleasesTakeTurns(boolean hasFlowControl) {
        Ensemble ensemble = ensemble(FlowSettings.DEFAULTS.with(hasFlowControl));
        fill(ensemble);
        List<TestClient> listers = connect(ensemble, 200);
        TestClient other = connect(ensemble, 1).get(0);

        for (TestClient lister : listers) {
            lister.send(OpCode.SYNC, syncBody());
            lister.send(OpCode.GET_CHILDREN, TestClient.readBody("/many", false));
            lister.send(OpCode.SET_DATA, TestClient.setBody("/many", "", -1));
        }
        ensemble.runUntil("the first list", () -> listers.get(0).answers.size() > 1);
        assertThat(other.get("/many", false).error()).isZero();
        long waiting = listers.stream().filter(one -> one.answers.size() < 2).count();
        ensemble.runUntil("all answers", () -> listers.stream().allMatch(one -> one.answers.size() == 3));

        assertThat(ensemble.leader().longestTurnSteps).isLessThan(2L * WorkMeter.TURN);
        assertThat(waiting).as("a small read passes the lists").isGreaterThan(100);
        assertThat(listers)
                .allSatisfy(lister -> assertThat(lister.answers)
                        .extracting(TestClient.Answer::xid)
                        .containsExactly(1, 2, 3));
    }

    @Test
    void smallReadsThatHavePiledUpTakeTurnsToo() {
        Ensemble ensemble = ensemble(FlowSettings.DEFAULTS.with(false));
        List<TestClient> readers = connect(ensemble, 30);
        readers.get(0).create("/small", "x".repeat(1_000), 0);

        for (TestClient reader : readers) {
            reader.send(OpCode.SET_DATA, TestClient.setBody("/", "", -1));
            for (int i = 0; i < 1_000; i++) {
                reader.send(OpCode.GET_DATA, TestClient.readBody("/small", false));
            }
        }
        ensemble.run(1);
        // The reads have arrived, and wait for the writes.
        ensemble.leader().longestTurnSteps = 0;
        ensemble.runUntil("all answers", () -> readers.stream().allMatch(one -> one.answers.size() == 1_001));

        assertThat(ensemble.leader().longestTurnSteps).isLessThan(2L * WorkMeter.TURN);
    }

    @Test
    void theEndOfAHugeSessionDoesNotCostTheLeadership() {
        Ensemble ensemble = ensemble(FlowSettings.TINY.with(false));
        TestClient owner = fill(ensemble);
        Ensemble.Node leader = ensemble.leader();
        long round = leader.replica().log().round();
        // With the small budget of these settings, this session is like one with ten million ephemerals.
        ensemble.nanosPerStep = 10_000;

        long began = ensemble.now();
        assertThat(owner.call(OpCode.CLOSE_SESSION, new ByteWriter(1)).error()).isZero();
        assertThat(leader.pausedUntil - began).isGreaterThan(9_000_000_000L);
        ensemble.run(25_000);

        assertThat(ensemble.leader()).isSameAs(leader);
        assertThat(leader.replica().log().round()).isEqualTo(round);
        assertThat(ensemble.all())
                .allSatisfy(
                        node -> assertThat(node.replica().front().state().tree().ephemeralCount())
                                .isZero());
    }
}
