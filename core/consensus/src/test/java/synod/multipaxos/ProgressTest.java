package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.kernel.PeerState.FROM_JOURNAL;
import static synod.kernel.PeerState.FROM_SNAPSHOT;
import static synod.kernel.PeerState.REPLICATING;
import static synod.kernel.PeerState.SILENT;
import static synod.kernel.PeerState.UNABLE_TO_WRITE;
import static synod.multipaxos.TestReplica.MILLISECOND;
import static synod.multipaxos.TestReplica.messages;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import synod.kernel.Health;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.paxos.Ballot;

/** Scripts for the record that leader 1 keeps of voter 3. Voter 2 is healthy, and completes each quorum. */
final class ProgressTest {
    private static final NodeId TWO = NodeId.of(2);
    private static final NodeId THREE = NodeId.of(3);

    /** The window and the tail hold about four values. */
    private static final PaxosSettings SETTINGS = PaxosSettings.defaults().withSizes(4_000, 4_000, 1 << 30);

    private final TestReplica leader = TestReplica.voterWithJournal(SETTINGS);
    private final Ballot ballot;

    ProgressTest() {
        ballot = leader.establish();
        leader.acceptedBy(3, ballot, 1, 1);
        answer(3, 1);
        report(TWO, 1, REPLICATING, 1, 3);
    }

    private long chosen() {
        return leader.core.chosenUpTo();
    }

    /** Lets voters 1 and 2 choose a value. Returns true if it was proposed to voter 3. */
    private boolean write() {
        List<Object> effects = leader.propose("v".repeat(1_000));
        long slot = chosen() + 1;
        leader.acceptedBy(1, ballot, slot, slot);
        leader.acceptedBy(2, ballot, slot, slot);
        answer(2, slot);
        return effects.stream().anyMatch(effect -> effect instanceof RecordedEffects.SentAhead sent && sent.to() == 3);
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            write();
        }
    }

    private void answer(int voter, long learnt) {
        leader.receive(voter, new Message.HeartbeatAck(ballot, 1, learnt, NodeNumbers.NONE));
    }

    private void report(NodeId peer, long learnt, PeerState state, int... heard) {
        List<NodeId> nodes = Arrays.stream(heard).mapToObj(NodeId::of).toList();
        leader.step(new Event.Reported(peer, learnt, 0, true, new Health.Report(state, nodes)));
    }

    /** Lets time pass, in which voter 2 keeps answering. */
    private void pass(long nanos) {
        for (long end = leader.now + nanos; leader.now < end; ) {
            leader.at(leader.now + SETTINGS.heartbeatNanos()).tick();
            answer(2, chosen());
            report(TWO, chosen(), REPLICATING, 1, 3);
        }
    }

    private Health health() {
        return leader.core.health(leader.now);
    }

    private Health.Peer three() {
        return Objects.requireNonNull(health().of(THREE));
    }

    private JournalNote.Read askForOldSlots() {
        leader.notes();
        leader.receive(3, new Message.LearnRequest(2, chosen()));
        return TestReplica.only(JournalNote.Read.class, new ArrayList<>(leader.notes()))
                .get(0);
    }

    /** Plays the events that lead to a state from any other one. */
    private void enter(PeerState state) {
        if (state == SILENT) {
            pass(SETTINGS.longestSilenceNanos());
        } else {
            report(THREE, chosen(), state, 1, 2);
        }
    }

    static Stream<Arguments> changes() {
        return Stream.of(PeerState.values())
                .flatMap(from ->
                        Stream.of(PeerState.values()).filter(to -> to != from).map(to -> Arguments.of(from, to)));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void eachStateLeadsToEachOther(PeerState from, PeerState to) {
        enter(from);
        assertThat(three().state()).isEqualTo(from);
        enter(to);
        assertThat(three().state()).isEqualTo(to);
        assertThat(health().failuresTolerated()).isEqualTo(to == REPLICATING || to == FROM_JOURNAL ? 1 : 0);
    }

    @Test
    void aPeerIsServedFromTheJournalUntilItHasLearntAll() {
        write(10);
        JournalNote.Read order = askForOldSlots();
        assertThat(order.firstSlot()).isEqualTo(2);
        assertThat(three().state()).isEqualTo(FROM_JOURNAL);

        List<Entry> read = List.of(TestReplica.entry(2, ballot, TestReplica.command("v")));
        List<Object> effects = leader.step(new Event.JournalRead(THREE, 2, read, false));
        assertThat(messages(Message.Learned.class, effects)).containsExactly(new Message.Learned(2, read, 2, chosen()));
        leader.step(new Event.JournalRead(THREE, 3, List.of(), true));
        assertThat(three().state()).isEqualTo(FROM_JOURNAL);

        answer(3, chosen());
        assertThat(three().state()).isEqualTo(REPLICATING);
    }

    @Test
    void aPeerGetsTheOfferOfASnapshotIfTheJournalLacksItsSlots() {
        write(10);
        leader.step(new Event.SnapshotSaved(8));
        askForOldSlots();
        List<Object> effects = leader.step(new Event.JournalRead(THREE, 2, List.of(), false));
        assertThat(messages(Message.Learned.class, effects))
                .containsExactly(new Message.Learned(2, List.of(), 9, chosen()));
        assertThat(three().state()).isEqualTo(FROM_SNAPSHOT);
        assertThat(health().failuresTolerated()).isZero();

        answer(3, chosen());
        assertThat(three().state()).isEqualTo(REPLICATING);
    }

    @Test
    void aNewLinkSaysNothingUntilThePeerHasAnswered() {
        leader.step(new Event.LinkDown(THREE));
        assertThat(health().of(THREE)).isNull();
        leader.step(new Event.LinkUp(THREE));
        assertThat(three().state()).isEqualTo(SILENT);
        answer(3, 1);
        assertThat(three().state()).isEqualTo(REPLICATING);
    }

    @Test
    void aPeerThatDoesNotHearThisNodeIsSilent() {
        report(THREE, 1, REPLICATING, 2);
        assertThat(three().state()).isEqualTo(SILENT);
    }

    @Test
    void otherMessagesDoNotKeepAnOldReportAlive() {
        enter(REPLICATING);
        enter(SILENT);
        leader.receive(3, new Message.PreVote(TestReplica.ballot(9, 3), 1));
        assertThat(three().state()).isEqualTo(SILENT);
    }

    @Test
    void otherMessagesDoNotReplaceTheFirstReport() {
        assertThat(three().state()).as("it has only answered a heartbeat").isEqualTo(REPLICATING);
        enter(SILENT);
        leader.receive(3, new Message.PreVote(TestReplica.ballot(9, 3), 1));
        assertThat(three().state()).isEqualTo(SILENT);
        assertThat(health().failuresTolerated()).isZero();
    }

    @Test
    void aPeerOfAnEarlierReleaseIsHeardOnlyWhileItReports() {
        enter(SILENT);
        leader.step(new Event.Reported(THREE, chosen(), 0, true, null));
        assertThat(three().state()).isEqualTo(REPLICATING);
        enter(SILENT);
        leader.receive(3, new Message.PreVote(TestReplica.ballot(9, 3), 1));
        assertThat(three().state()).isEqualTo(SILENT);
    }

    @Test
    void aPauseOfThisNodeMakesNoPeerSilent() {
        leader.at(leader.now + 10 * SETTINGS.longestSilenceNanos()).step(new Event.Receiving(TWO));
        assertThat(three().state()).isEqualTo(REPLICATING);
    }

    @Test
    void theLeaderMayNotFailIfItsFollowersDoNotReachEachOther() {
        assertThat(health().failuresTolerated()).isOne();
        report(THREE, 1, REPLICATING, 1);
        assertThat(three().countsForQuorum()).isTrue();
        assertThat(health().failuresTolerated()).isZero();
    }

    @Test
    void aVoterThatRecoversDoesNotCount() {
        leader.receive(3, new Message.HeartbeatAck(ballot, 0, 1, NodeNumbers.NONE));
        assertThat(three().isVoting()).isFalse();
        assertThat(health().failuresTolerated()).isZero();
    }

    @Test
    void anObserverDoesNotReplaceAVoter() {
        report(NodeId.of(4), 1, REPLICATING, 1, 2, 3);
        enter(UNABLE_TO_WRITE);
        assertThat(health().failuresTolerated()).isZero();
    }

    @Test
    void aPeerThatStaysBehindIsNotInSyncWhateverItReports() {
        pass(300 * MILLISECOND);
        write(3);
        pass(SETTINGS.stalledSlotNanos());
        report(THREE, 1, REPLICATING, 1, 2);
        assertThat(three())
                .isEqualTo(new Health.Peer(THREE, FROM_JOURNAL, true, false, 3, SETTINGS.stalledSlotNanos()));
    }

    @Test
    void onlyAPeerThatTheQuorumHasLeftBehindIsHeld() {
        write(10);
        leader.acceptedBy(3, ballot, 2, 11);
        answer(3, 1);
        assertThat(write()).as("it has accepted all").isTrue();

        write(5);
        answer(3, 1);
        assertThat(write()).as("it has stopped accepting").isFalse();
        assertThat(three().state()).isEqualTo(FROM_JOURNAL);

        answer(3, 11);
        assertThat(write()).as("it has learnt what it had accepted").isTrue();
    }

    @Test
    void writesAreStoppedIfTooFewOfThePresentVotersCanWrite() {
        report(TWO, 1, UNABLE_TO_WRITE, 1, 3);
        enter(PeerState.OUT_OF_SPACE);
        assertThat(health().areWritesStopped()).as("the third one still writes").isFalse();
        enter(UNABLE_TO_WRITE);
        assertThat(health().areWritesStopped()).isTrue();
        enter(REPLICATING);
        assertThat(health().areWritesStopped()).isFalse();
        leader.step(new Event.LinkDown(THREE));
        assertThat(health().areWritesStopped()).isTrue();
    }

    @Test
    void theReportsOfOthersShowThatThisReplicaIsBehind() {
        enter(REPLICATING);
        report(TWO, chosen() + SETTINGS.windowSlots(), REPLICATING, 1, 3);
        assertThat(health().isInSync()).isTrue();
        leader.at(leader.now + SETTINGS.electionTimeoutNanos());
        report(TWO, chosen() + SETTINGS.windowSlots() + 1, REPLICATING, 1, 3);
        assertThat(health().own().state()).isEqualTo(FROM_JOURNAL);
        assertThat(health().failuresTolerated()).isZero();
    }

    @Test
    void leadershipGoesToNoVoterThatCannotWrite() {
        report(TWO, 1, UNABLE_TO_WRITE, 1, 3);
        enter(UNABLE_TO_WRITE);
        leader.notes();
        leader.step(new Event.Transfer(null));
        assertThat(leader.notes()).contains(new ConsensusNote.TransferFailed(null));
    }

    @Test
    void marksReachBackToTheStartInBoundedMemory() {
        DeliveryMarks marks = new DeliveryMarks(SETTINGS, 0);
        long second = 1_000 * MILLISECOND;
        for (int slot = 1; slot <= 100_000; slot++) {
            marks.onDelivered(Value.NO_OP);
            marks.mark(slot * second);
        }
        assertThat(marks.nanosAfter(0, 100_000 * second)).isEqualTo(99_999 * second);
        assertThat(marks.nanosAfter(99_900, 100_000 * second)).isEqualTo(99 * second);
        assertThat(marks.nanosAfter(100_000, 200_000 * second)).isZero();
    }
}
