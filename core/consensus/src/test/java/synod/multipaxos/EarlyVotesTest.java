package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.multipaxos.TestReplica.ballot;
import static synod.multipaxos.TestReplica.command;
import static synod.multipaxos.TestReplica.messages;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Health;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.paxos.Ballot;

/** Scripts for the votes that come before the disk. */
final class EarlyVotesTest {
    private static final Ballot OF_TWO = ballot(1, 2);
    private static final Value.Command AFTER_LOSS = command("loss");
    private static final long BOOT = 7;

    private static TestReplica started(long boot, Record... records) {
        List<Record> all = new ArrayList<>(List.of(new Record.Identified(TestReplica.VOTER)));
        all.addAll(List.of(records));
        TestReplica replica = new TestReplica(
                1,
                PaxosSettings.defaults(),
                new Restored(Membership.ofVoters(1, 2, 3), 0, null, all, Damage.NONE, false, 5),
                new Hosting(Hosting.Founding.BY_ALL, false, 0, boot, AFTER_LOSS, null));
        replica.core.inform(Notice.Allowed.EARLY_VOTES);
        replica.begin();
        return replica;
    }

    private static List<Object> heartbeat(TestReplica replica, int... heard) {
        List<NodeId> nodes = Arrays.stream(heard).mapToObj(NodeId::of).toList();
        return replica.receive(2, new Message.Heartbeat(OF_TWO, 1, 0, nodes));
    }

    private static boolean votesEarly(TestReplica replica, long slot) {
        List<Object> effects = replica.receive(2, new Message.Accept(OF_TWO, slot, List.of(command("a")), 0));
        return !messages(Message.Written.class, effects).isEmpty();
    }

    /** Returns a follower that has accepted two commands, and whose announcement is not durable yet. */
    private static TestReplica busy() {
        TestReplica replica = started(BOOT);
        heartbeat(replica, 1, 3);
        votesEarly(replica, 1);
        votesEarly(replica, 2);
        return replica;
    }

    private static TestReplica announced() {
        TestReplica replica = busy();
        replica.receive(1, new Message.EarlyVotesStored(1_026));
        return replica;
    }

    private static boolean announces(TestReplica replica) {
        return replica.core.standingRecords().stream().anyMatch(Record.EarlyVotes.class::isInstance);
    }

    @Test
    void aVoterVotesEarlyOnlyWithinADurableAnnouncement() {
        TestReplica replica = busy();
        assertThat(replica.core.standingRecords()).contains(new Record.EarlyVotes(1_026, BOOT));
        assertThat(votesEarly(replica, 3)).isFalse();
        replica.receive(1, new Message.EarlyVotesStored(1_026));
        assertThat(votesEarly(replica, 4)).isTrue();
        assertThat(votesEarly(replica, 1_027)).isFalse();
    }

    @Test
    void aSlotThatArrivesAfterALaterOneWaitsForTheDisk() {
        TestReplica replica = announced();
        assertThat(votesEarly(replica, 4)).isTrue();
        assertThat(votesEarly(replica, 3)).isFalse();
    }

    @Test
    void aMissingVoterEndsTheAnnouncement() {
        TestReplica replica = announced();
        assertThat(heartbeat(replica, 1)).contains(new RecordedEffects.Persisted(Record.EarlyVotes.NONE));
        assertThat(votesEarly(replica, 3)).isFalse();

        heartbeat(replica, 1, 3);
        replica.receive(1, new Message.EarlyVotesStored(1_026));
        assertThat(votesEarly(replica, 4))
                .as("the confirmation of the earlier announcement")
                .isFalse();
    }

    @Test
    void aQuietPeriodEndsTheAnnouncementUntilTwoCommandsComeCloseTogether() {
        TestReplica replica = announced();
        heartbeat(replica.at(replica.now + EarlyVotes.QUIET_NANOS - 1), 1, 3);
        assertThat(announces(replica)).isTrue();
        assertThat(heartbeat(replica.at(replica.now + 1), 1, 3))
                .contains(new RecordedEffects.Persisted(Record.EarlyVotes.NONE));
        for (long slot = 3; slot <= 4; slot++) {
            heartbeat(replica.at(replica.now + EarlyVotes.QUIET_NANOS), 1, 3);
            assertThat(votesEarly(replica, slot)).isFalse();
            assertThat(announces(replica)).isFalse();
        }
        votesEarly(replica, 5);
        assertThat(announces(replica)).isTrue();
    }

    @Test
    void repeatedProposalsAndValuesOfTheProtocolStartNoAnnouncement() {
        TestReplica replica = started(BOOT);
        heartbeat(replica, 1, 3);
        replica.receive(2, new Message.Accept(OF_TWO, 1, List.of(new Value.Lead(OF_TWO)), 0));
        votesEarly(replica, 2);
        votesEarly(replica, 2);
        assertThat(announces(replica)).isFalse();
    }

    @Test
    void aCleanStopEndsTheAnnouncement() {
        assertThat(announced().core.lastRecords()).containsExactly(Record.EarlyVotes.NONE);
    }

    @Test
    void aLeaderNeedsAllKernelsAndACommandThatAllowsThem() {
        TestReplica leader = started(BOOT);
        Ballot ballot = leader.establish();
        leader.step(new Event.Propose(command("plain").bytes(), true, false));
        leader.propose("waits");
        Message vote = new Message.Written(new Message.Accepted(ballot, 2, 3, NodeNumbers.NONE));
        leader.receive(1, vote);
        leader.receive(2, vote);
        assertThat(leader.core.chosenUpTo()).isOne();
        assertThat(leader.core.health(0).earlySlots()).isZero();
        leader.receive(3, vote);
        assertThat(leader.core.chosenUpTo()).isEqualTo(2);
        assertThat(leader.core.health(0).earlySlots()).isOne();
    }

    /** Voter 3 may have promised without the value. If the sender then lost it, the candidate would replace a delivered slot. */
    @Test
    void aChosenValueReachesAnotherVoterOnlyAfterTheDiskOfTheSender() {
        TestReplica replica = announced();
        votesEarly(replica, 1);
        replica.receive(2, new Message.Chosen(OF_TWO, 1));
        Message page = new Message.Learned(1, List.of(TestReplica.entry(1, OF_TWO, command("a"))), 1, 1);
        assertThat(replica.receive(3, new Message.LearnRequest(1, 1)))
                .containsExactly(new RecordedEffects.Sent(3, page));
    }

    /** Returns a leader that has announced early votes, and whose followers vote. */
    private static TestReplica announcedLeader() {
        TestReplica leader = started(BOOT);
        Ballot ballot = leader.establish();
        leader.receive(2, new Message.HeartbeatAck(ballot, 1, 1, NodeNumbers.NONE));
        leader.receive(3, new Message.HeartbeatAck(ballot, 1, 1, NodeNumbers.NONE));
        assertThat(announces(leader)).isFalse();
        leader.step(new Event.Propose(command("a").bytes(), true, false));
        leader.step(new Event.Propose(command("b").bytes(), true, false));
        assertThat(announces(leader)).isTrue();
        return leader;
    }

    /** After a loss of power, the others would wait for its promise, and its recovery would wait for their leader. */
    @Test
    void aVoterThatRecoversEndsTheAnnouncementOfTheLeader() {
        TestReplica leader = announcedLeader();
        assertThat(leader.receive(
                        3, new Message.HeartbeatAck(leader.core.status().ballot(), 0, 0, NodeNumbers.NONE)))
                .contains(new RecordedEffects.Persisted(Record.EarlyVotes.NONE));
    }

    @Test
    void aVoterThatCannotWriteEndsTheAnnouncementOfTheLeader() {
        Health.Report full = new Health.Report(PeerState.UNABLE_TO_WRITE, List.of(NodeId.of(1), NodeId.of(2)));
        assertThat(announcedLeader().step(new Event.Reported(NodeId.of(3), 1, 0, true, full)))
                .contains(new RecordedEffects.Persisted(Record.EarlyVotes.NONE));
    }

    private static boolean isInDoubt(TestReplica replica) {
        List<Object> effects = replica.receive(2, new Message.Prepare(ballot(9, 2), 1, Ballot.ZERO));
        return messages(Message.Promise.class, effects).get(0).isInDoubt();
    }

    @Test
    void onlyAnotherBootCastsDoubt() {
        Record open = new Record.EarlyVotes(5, BOOT);
        assertThat(isInDoubt(started(BOOT, open))).isFalse();
        assertThat(isInDoubt(started(BOOT + 1, open))).isTrue();
        assertThat(isInDoubt(started(0, new Record.EarlyVotes(5, 0))))
                .as("unknown boots")
                .isTrue();
        assertThat(isInDoubt(started(BOOT + 1, open, Record.EarlyVotes.NONE))).isFalse();
    }

    private static boolean accepts(TestReplica replica, long slot) {
        List<Object> effects = replica.receive(2, new Message.Accept(OF_TWO, slot, List.of(command("a")), 0));
        return !messages(Message.Accepted.class, effects).isEmpty();
    }

    /** The others may lose slot 2 too. Slot 3 would then stay, and get the zxids of the lost writes. */
    @Test
    void aVoterInDoubtAcceptsNothingAboveASlotThatItMayHaveLost() {
        Record[] records = {new Record.EarlyVotes(3, BOOT), new Record.Accepted(OF_TWO, 1, command("a"))};
        assertThat(accepts(started(BOOT, records), 3)).as("without doubt").isTrue();

        TestReplica replica = started(BOOT + 1, records);
        assertThat(accepts(replica, 3)).isFalse();
        assertThat(accepts(replica, 5)).as("beyond the announcement").isFalse();
        assertThat(accepts(replica, 2)).isTrue();
        assertThat(accepts(replica, 3)).isTrue();
        assertThat(accepts(replica, 5)).as("above all announced slots").isTrue();
    }

    @Test
    void aVoterInDoubtVotesAtOnceIfTheLogHasGoneBeyondItsAnnouncement() {
        TestReplica replica = started(BOOT + 1, new Record.EarlyVotes(3, BOOT));
        List<Value> values = List.of(command("a"));
        assertThat(messages(Message.Accepted.class, replica.receive(2, new Message.Accept(OF_TWO, 5, values, 3))))
                .isEmpty();
        assertThat(messages(Message.Accepted.class, replica.receive(2, new Message.Accept(OF_TWO, 5, values, 4))))
                .hasSize(1);
    }

    @Test
    void aVoterInDoubtKeepsItsRecordAndAsksForTheAnnouncedSlots() {
        Record open = new Record.EarlyVotes(5, BOOT);
        TestReplica replica = started(BOOT + 1, open);
        assertThat(messages(Message.LearnRequest.class, heartbeat(replica, 1, 3)))
                .containsExactly(new Message.LearnRequest(5, 5));
        assertThat(replica.core.lastRecords()).isEmpty();
        assertThat(replica.core.standingRecords()).contains(open);
        assertThat(messages(Message.GenerationReply.class, replica.receive(3, new Message.NewGeneration(1))))
                .extracting(Message.GenerationReply::lastAccepted)
                .containsExactly(5L);
    }

    @Test
    void votersInDoubtWaitForAllOthersAndThenMarkTheLoss() {
        TestReplica replica = started(BOOT + 1, new Record.EarlyVotes(5, BOOT));
        Ballot ballot = replica.campaign();
        Message promise = new Message.Promise(ballot, 1, List.of(), 0, 0, NodeNumbers.NONE, true);
        replica.receive(1, promise);
        assertThat(messages(Message.Accept.class, replica.receive(2, promise))).isEmpty();
        assertThat(replica.notes()).contains(new DurabilityNote.WaitsForAllVoters());
        assertThat(messages(Message.Accept.class, replica.receive(3, promise))
                        .get(0)
                        .values())
                .containsExactly(AFTER_LOSS, new Value.Lead(ballot));
    }

    @Test
    void oneVoterWithoutDoubtIsEnough() {
        TestReplica replica = started(BOOT + 1, new Record.EarlyVotes(5, BOOT));
        Ballot ballot = replica.campaign();
        replica.receive(1, new Message.Promise(ballot, 1, List.of(), 0, 0, NodeNumbers.NONE, true));
        assertThat(messages(Message.Accept.class, replica.receive(2, TestReplica.promise(ballot, 1, 0)))
                        .get(0)
                        .values())
                .containsExactly(new Value.Lead(ballot));
    }
}
