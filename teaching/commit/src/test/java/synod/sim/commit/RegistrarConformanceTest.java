package synod.sim.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.sim.commit.CommitScenario.A;
import static synod.sim.commit.CommitScenario.B;
import static synod.sim.commit.CommitScenario.C;
import static synod.sim.commit.CommitScenario.COORDINATOR;

import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import synod.commit.CommitAction.Result;
import synod.commit.Event.Abandon;
import synod.commit.Event.Opened;
import synod.commit.Outcome;
import synod.commit.Vote;
import synod.commit.paxos.Message;
import synod.commit.paxos.Message.Counted;
import synod.commit.paxos.Message.Join;
import synod.commit.paxos.Message.Prepare;
import synod.commit.paxos.Record;
import synod.kernel.NodeId;
import synod.sim.commit.CommitCluster.Envelope;

/** Item 60 of the conformance list: participants join a transaction one by one. */
final class RegistrarConformanceTest {
    private static final int SEEDS = 1_500;
    private static final List<NodeId> ACCEPTORS = List.of(NodeId.of(5), NodeId.of(6), NodeId.of(7));

    private static CommitScenario<Message, Record> opened() {
        CommitScenario<Message, Record> scenario = new CommitScenario<>(Protocols.paxosCommit(ACCEPTORS, false), 3, 7);
        scenario.cluster.open(scenario.id);
        return scenario;
    }

    @Test
    void c60_processThatJoinsInTimeIsAParticipant() {
        CommitScenario<Message, Record> scenario = opened();
        scenario.members.forEach(member -> scenario.cluster.joinOpened(member, scenario.id));
        scenario.deliver(Join.class, Counted.class);
        scenario.cluster.beginOpened(scenario.id);
        assertThat(scenario.cluster.inFlight())
                .hasSize(3)
                .allMatch(each -> each.message() instanceof Prepare prepare
                        && prepare.members().equals(scenario.members));
        scenario.assertEndsWith(Outcome.COMMITTED);
        assertThat(scenario.cluster.checker().report(scenario.id)).isEqualTo(Result.COMMITTED);
    }

    @Test
    void c60_processThatJoinsTooLateIsNoParticipant() {
        CommitScenario<Message, Record> scenario = opened();
        scenario.cluster.joinOpened(A, scenario.id);
        scenario.cluster.joinOpened(B, scenario.id);
        scenario.deliver(Join.class, Counted.class);
        scenario.cluster.beginOpened(scenario.id);
        scenario.cluster.joinOpened(C, scenario.id);
        assertThat(scenario.cluster.locked(C)).containsExactly(scenario.id);
        scenario.deliver(Join.class, Counted.class);
        assertThat(scenario.cluster.locked(C)).isEmpty();
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).containsExactly(Outcome.COMMITTED);
        assertThat(scenario.cluster.checker().vote(scenario.id, C)).isNull();
        // The answer is the same after the transaction has ended and is forgotten.
        scenario.cluster.runWithoutFaults(60);
        scenario.cluster.joinOpened(NodeId.of(5), scenario.id);
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.locked(NodeId.of(5))).isEmpty();
    }

    @Test
    void c60_participantJoinsAgainAfterALostAnswer() {
        CommitScenario<Message, Record> scenario = opened();
        scenario.cluster.joinOpened(A, scenario.id);
        scenario.cluster.joinOpened(B, scenario.id);
        scenario.deliver(Join.class);
        scenario.lose(Counted.class);
        scenario.cluster.beginOpened(scenario.id);
        scenario.cluster.deliverAll();
        assertThat(scenario.cluster.checker().outcome(scenario.id, A)).isEqualTo(Outcome.COMMITTED);
        assertThat(scenario.cluster.checker().outcome(scenario.id, B)).isEqualTo(Outcome.COMMITTED);
    }

    @Test
    void c60_noVoteOfAJoinedParticipantAborts() {
        CommitScenario<Message, Record> scenario = opened().voting(B, Vote.NO);
        scenario.members.forEach(member -> scenario.cluster.joinOpened(member, scenario.id));
        scenario.deliver(Join.class, Counted.class);
        scenario.cluster.beginOpened(scenario.id);
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c60_transactionWithoutParticipantsCommits() {
        CommitScenario<Message, Record> scenario = opened();
        scenario.cluster.beginOpened(scenario.id);
        assertThat(scenario.cluster.checker().report(scenario.id)).isEqualTo(Result.COMMITTED);
        assertThat(scenario.cluster.inFlight()).isEmpty();
    }

    @Test
    void c60_restartedRegistrarClosesNoList() {
        CommitScenario<Message, Record> scenario = opened();
        scenario.members.forEach(member -> scenario.cluster.joinOpened(member, scenario.id));
        scenario.deliver(Join.class, Counted.class);
        scenario.crash(COORDINATOR);
        scenario.cluster.restart(COORDINATOR);
        scenario.cluster.beginOpened(scenario.id);
        assertThat(scenario.cluster.inFlight()).isEmpty();
        scenario.assertEndsWith(Outcome.ABORTED);
        assertThat(scenario.cluster.checker().outcomes(scenario.id)).containsExactly(Outcome.ABORTED);
    }

    @Test
    void c60_abandonedTransactionIsClosed() {
        CommitScenario<Message, Record> scenario = opened();
        scenario.cluster.joinOpened(A, scenario.id);
        scenario.deliver(Join.class, Counted.class);
        scenario.cluster.event(COORDINATOR, new Abandon<>(scenario.id));
        scenario.cluster.joinOpened(B, scenario.id);
        scenario.deliver(Join.class, Counted.class);
        assertThat(scenario.cluster.locked(B)).isEmpty();
        scenario.assertEndsWith(Outcome.ABORTED);
    }

    @Test
    void c60_onlyTheOriginOpensATransaction() {
        CommitScenario<Message, Record> scenario = opened();
        assertThatThrownBy(() -> scenario.cluster.event(A, new Opened<>(scenario.id)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must be opened at its origin");
    }

    /** Random orders with lost and repeated messages, crashes and timeouts. {@link OutcomeChecker} checks the rules. */
    @Test
    void c60_joinAndCommitAtTheSameTime() {
        int committed = 0;
        int strangers = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            CommitScenario<Message, Record> scenario = opened();
            boolean hasBegun = false;
            int crashes = random.nextInt(3) == 0 ? 2 : 0;
            for (int act = 0; act < 60; act++) {
                int dice = random.nextInt(100);
                List<Envelope<Message>> onTheWay = scenario.cluster.inFlight();
                if (dice < 12) {
                    NodeId member = NodeId.of(2 + random.nextInt(3));
                    if (scenario.cluster.checker().outcome(scenario.id, member) == null
                            && !scenario.cluster.locked(member).contains(scenario.id)) {
                        scenario.cluster.joinOpened(member, scenario.id);
                    }
                } else if (dice < 16 && !hasBegun && scenario.cluster.isUp(COORDINATOR)) {
                    hasBegun = true;
                    scenario.cluster.beginOpened(scenario.id);
                } else if (dice < 88 && !onTheWay.isEmpty()) {
                    scenario.cluster.deliver(onTheWay.get(random.nextInt(onTheWay.size())), random.nextInt(10) == 0);
                } else if (dice < 90) {
                    scenario.cluster.lose(each -> random.nextInt(4) == 0);
                } else if (dice < 92) {
                    scenario.cluster.tick(NodeId.of(1 + random.nextInt(7)), random.nextLong());
                } else if (dice < 95 && crashes > 0) {
                    crashes--;
                    scenario.cluster.crash(NodeId.of(1 + random.nextInt(7)), random.nextInt(2));
                } else if (dice < 97) {
                    scenario.cluster.restart(NodeId.of(1 + random.nextInt(7)));
                }
            }
            assertThat(scenario.cluster.runWithoutFaults(80))
                    .as("seed %s", seed)
                    .isTrue();
            boolean isCommitted =
                    scenario.cluster.checker().outcomes(scenario.id).contains(Outcome.COMMITTED);
            committed += isCommitted ? 1 : 0;
            for (NodeId member : scenario.members) {
                assertThat(scenario.cluster.locked(member))
                        .as("seed %s, %s", seed, member)
                        .isEmpty();
                strangers += isCommitted && scenario.cluster.checker().outcome(scenario.id, member) == null ? 1 : 0;
            }
        }
        // Both results must occur, or the test proves nothing.
        assertThat(committed).isGreaterThan(SEEDS / 10);
        assertThat(strangers).isGreaterThan(SEEDS / 20);
    }
}
