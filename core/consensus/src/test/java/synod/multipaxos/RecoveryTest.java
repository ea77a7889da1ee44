package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.multipaxos.TestReplica.ballot;
import static synod.multipaxos.TestReplica.command;
import static synod.multipaxos.TestReplica.entry;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.multipaxos.RecordedEffects.Persisted;
import synod.multipaxos.RecordedEffects.Sent;
import synod.paxos.Ballot;

/** Tests the recovery of a voter that has lost its promises, message by message. */
class RecoveryTest {
    private static final NodeNumbers NONE = NodeNumbers.NONE;
    private static final NodeNumbers FIRST = NONE.with(NodeId.of(1), 1);

    private static TestReplica withLostPromises() {
        return TestReplica.voter(PaxosSettings.defaults(), Damage.RECORDS, new Record.Promised(ballot(2, 3)));
    }

    private static Message.IdentityReply identityReply(NodeNumbers generations) {
        return new Message.IdentityReply(TestReplica.DISK_IDS, generations);
    }

    private static Message.GenerationReply generationReply(Ballot promised, long lastAccepted, long chosenUpTo) {
        return new Message.GenerationReply(1, promised, lastAccepted, chosenUpTo, FIRST);
    }

    /** Lets both peers store a generation, and returns the effects of the last answer. */
    private static List<Object> confirm(TestReplica replica, long generation) {
        Message reply = new Message.GenerationReply(generation, Ballot.ZERO, 0, 0, NONE.with(NodeId.of(1), generation));
        assertThat(replica.receive(2, reply)).isEmpty();
        return replica.receive(3, reply);
    }

    /** The journal was trimmed below slot 3, and then the snapshots were lost. This voter may have helped to choose slots 1 and 2. */
    @Test
    void promisesNothingForSlotsThatWereLostWithTheSnapshots() {
        Ballot old = TestReplica.ballot(1, 3);
        TestReplica replica =
                TestReplica.voter(new Record.ChosenUpTo(2), new Record.Accepted(old, 3, TestReplica.command("c")));
        Message.Prepare prepare = new Message.Prepare(TestReplica.ballot(2, 2), 2, Ballot.ZERO);

        assertThat(TestReplica.messages(Message.Promise.class, replica.receive(2, prepare)))
                .isEmpty();

        List<Entry> lost =
                List.of(new Entry(1, old, TestReplica.command("a")), new Entry(2, old, TestReplica.command("b")));
        replica.receive(3, new Message.Learned(1, lost, 1, 2));
        assertThat(TestReplica.messages(Message.Promise.class, replica.receive(2, prepare)))
                .singleElement()
                .satisfies(promise -> assertThat(promise.entries()).contains(lost.get(1)));
    }

    @Test
    void recoversIfItsJournalBeginsTooFarAfterTheLostSnapshots() {
        long slot = SlotLog.MAX_SPAN + 5;
        TestReplica replica = TestReplica.voter(
                new Record.ChosenUpTo(slot - 1), new Record.Accepted(ballot(1, 3), slot, command("c")));

        assertThat(replica.tick()).contains(new Sent(2, new Message.IdentityRequest(0)));
        // A promise would hide the accepted value.
        assertThat(TestReplica.messages(
                        Message.Promise.class,
                        replica.receive(2, new Message.Prepare(ballot(2, 2), slot, Ballot.ZERO))))
                .isEmpty();
    }

    @Test
    void reportsSlotsThatWereLostWithTheSnapshotsToARecoveringVoter() {
        TestReplica replica = TestReplica.voter(new Record.ChosenUpTo(2));

        assertThat(TestReplica.messages(
                        Message.GenerationReply.class, replica.receive(2, new Message.NewGeneration(5))))
                .extracting(Message.GenerationReply::lastAccepted)
                .containsExactly(2L);
    }

    @Test
    void choosesAGenerationAboveAllKnownOnes() {
        TestReplica replica = withLostPromises();
        assertThat(replica.tick())
                .contains(new Sent(2, new Message.IdentityRequest(0)))
                .contains(new Sent(3, new Message.IdentityRequest(0)));
        assertThat(replica.receive(2, identityReply(NONE.with(NodeId.of(1), 4))))
                .isEmpty();
        NodeNumbers fifth = NONE.with(NodeId.of(1), 5);
        assertThat(replica.receive(3, identityReply(NONE)))
                .containsExactly(new Sent(2, new Message.NewGeneration(4)), new Sent(3, new Message.NewGeneration(4)));
        assertThat(confirm(replica, 4))
                .containsExactly(
                        new Persisted(new Record.Identified(
                                withNewDiskId(replica).withVoting(false).withGenerations(fifth))),
                        new Sent(2, new Message.NewGeneration(5)),
                        new Sent(3, new Message.NewGeneration(5)));
    }

    @Test
    void votesAgainAfterItHasLearntAllAcceptedSlots() {
        TestReplica replica = withLostPromises();
        replica.receive(2, identityReply(NONE));
        replica.receive(3, identityReply(NONE));
        replica.receive(2, generationReply(ballot(6, 2), 1, 1));
        assertThat(replica.core.status().isVoting()).isFalse();
        replica.receive(3, generationReply(ballot(5, 3), 2, 0));
        assertThat(replica.core.status().isVoting()).isFalse();
        replica.receive(2, new Message.Learned(1, List.of(entry(1, ballot(6, 2), command("a"))), 1, 1));
        assertThat(replica.core.status().isVoting()).isFalse();
        List<Object> effects =
                replica.receive(3, new Message.Learned(2, List.of(entry(2, ballot(6, 2), command("b"))), 1, 2));
        assertThat(effects)
                .endsWith(
                        new Persisted(new Record.Promised(ballot(6, 2))),
                        new Persisted(
                                new Record.Identified(withNewDiskId(replica).withGenerations(FIRST))));
        assertThat(replica.core.status().isVoting()).isTrue();
        assertThat(replica.notes()).contains(new ConsensusNote.Recovered(1, 2));
        assertThat(TestReplica.messages(
                        Message.Refused.class, replica.receive(3, new Message.Prepare(ballot(5, 3), 3, Ballot.ZERO))))
                .hasSize(1);
        assertThat(TestReplica.messages(
                        Message.Promise.class, replica.receive(3, new Message.Prepare(ballot(7, 3), 3, Ballot.ZERO))))
                .containsExactly(new Message.Promise(ballot(7, 3), 3, List.of(), 0, 2, FIRST));
    }

    @Test
    void startsAgainAboveANewerGeneration() {
        TestReplica replica = withLostPromises();
        replica.receive(2, identityReply(NONE));
        replica.receive(3, identityReply(NONE));
        assertThat(TestReplica.messages(
                        Message.NewGeneration.class, replica.receive(3, identityReply(NONE.with(NodeId.of(1), 3)))))
                .containsOnly(new Message.NewGeneration(3));
        assertThat(TestReplica.messages(Message.NewGeneration.class, confirm(replica, 3)))
                .containsExactly(new Message.NewGeneration(4), new Message.NewGeneration(4));
        replica.receive(2, generationReply(ballot(6, 2), 0, 0));
        assertThat(replica.notes()).contains(Ignored.of(IgnoreReason.STALE_ANSWER));
    }

    @Test
    void anAnswerOfAnOldGenerationDoesNotCount() {
        TestReplica replica = withLostPromises();
        replica.receive(2, identityReply(NONE));
        replica.receive(3, identityReply(NONE));
        replica.receive(2, generationReply(ballot(6, 2), 0, 0));
        NodeNumbers knowsBetter = FIRST.with(NodeId.of(2), 1);
        replica.receive(3, new Message.GenerationReply(1, ballot(5, 3), 0, 0, knowsBetter));
        assertThat(replica.core.status().isVoting()).isFalse();
        replica.receive(2, new Message.GenerationReply(1, ballot(6, 2), 0, 0, knowsBetter));
        assertThat(replica.core.status().isVoting()).isTrue();
    }

    @Test
    void aRestartDuringARecoveryStartsANewGeneration() {
        ReplicaIdentity midway = TestReplica.VOTER.withVoting(false).withGenerations(FIRST);
        TestReplica replica = TestReplica.voter(new Record.Identified(midway));
        assertThat(replica.core.status().isVoting()).isFalse();
        replica.receive(2, identityReply(NONE));
        assertThat(TestReplica.messages(Message.NewGeneration.class, replica.receive(3, identityReply(NONE))))
                .as("the next disk might choose 1, so 2 must not be on its way")
                .containsOnly(new Message.NewGeneration(1));
        assertThat(TestReplica.messages(Message.NewGeneration.class, confirm(replica, 1)))
                .contains(new Message.NewGeneration(2));
        assertThat(replica.core.status().isVoting()).isFalse();
    }

    @Test
    void aGenerationThatAllAnswersKnowNeedsNoWriteBack() {
        TestReplica replica = withLostPromises();
        replica.receive(2, identityReply(FIRST));
        assertThat(TestReplica.messages(Message.NewGeneration.class, replica.receive(3, identityReply(FIRST))))
                .containsOnly(new Message.NewGeneration(2));
    }

    @Test
    void aSingleVoterCannotRecover() {
        TestReplica replica = new TestReplica(
                7,
                PaxosSettings.defaults(),
                new Restored(
                        Membership.ofVoters(7),
                        0,
                        null,
                        List.of(new Record.Promised(ballot(1, 7))),
                        Damage.RECORDS,
                        false,
                        1));
        replica.tick();
        assertThat(replica.notes()).contains(new ConsensusNote.PromisesLost());
        replica.now += 10 * replica.settings.electionTimeoutNanos();
        assertThat(replica.tick()).isEmpty();
        assertThat(replica.core.status().isVoting()).isFalse();
    }

    @Test
    void aWatermarkInADamagedJournalIsIgnored() {
        Record.Accepted perhapsReplaced = TestReplica.accepted(ballot(1, 2), 1, command("old"));
        TestReplica replica =
                TestReplica.voter(PaxosSettings.defaults(), Damage.RECORDS, perhapsReplaced, new Record.ChosenUpTo(1));
        assertThat(replica.core.chosenUpTo()).isZero();
        TestReplica sound = TestReplica.voter(perhapsReplaced, new Record.ChosenUpTo(1));
        assertThat(sound.core.chosenUpTo()).isEqualTo(1);
    }

    /** The replica had fetched a snapshot of slot 2 and continued from it. That snapshot is damaged now. */
    @Test
    void aWatermarkDoesNotVouchForTheSlotsOfALostSnapshot() {
        TestReplica replica = TestReplica.voter(
                TestReplica.accepted(ballot(1, 1), 1, command("chosen")),
                TestReplica.accepted(ballot(1, 1), 2, command("never chosen")),
                new Record.ChosenUpTo(1),
                TestReplica.accepted(ballot(2, 2), 3, command("later")),
                new Record.ChosenUpTo(3, 2));
        assertThat(replica.core.chosenUpTo()).isEqualTo(1);
    }

    @Test
    void aWatermarkVouchesForTheSlotsOfALostSnapshotThatTheReplicaTookItself() {
        TestReplica replica = TestReplica.voter(
                TestReplica.accepted(ballot(1, 1), 1, command("in the snapshot")),
                new Record.ChosenUpTo(1),
                TestReplica.accepted(ballot(1, 1), 2, command("later")),
                new Record.ChosenUpTo(2, 1));
        assertThat(replica.core.chosenUpTo()).isEqualTo(2);
    }

    /** A disk that has lost records must not be taken for the one that a membership names. */
    private static ReplicaIdentity withNewDiskId(TestReplica replica) {
        long diskId = replica.core.status().identity().diskId();
        assertThat(diskId).isNotEqualTo(TestReplica.VOTER.diskId());
        return TestReplica.VOTER.withDiskId(diskId);
    }
}
