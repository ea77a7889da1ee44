package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.MajorityQuorums;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.StepDownReason;
import synod.multipaxos.ConsensusNote.SteppedDown;
import synod.paxos.Ballot;

/** Tests the reasons of a leader to step down. */
final class LeaderTest {
    private final TestReplica replica = TestReplica.voter();
    private final long timeout = replica.settings.electionTimeoutNanos();
    private final Ballot ballot = replica.establish();
    private long round;

    /** Lets time pass while voters 2 and 3 answer every heartbeat. */
    private void keepAlive(long nanos) {
        keepAlive(nanos, 3);
    }

    private void keepAlive(long nanos, int lastVoter) {
        long end = replica.now + nanos;
        while (replica.now < end) {
            replica.now += replica.settings.heartbeatNanos();
            for (Message.Heartbeat beat : TestReplica.messages(Message.Heartbeat.class, replica.tick())) {
                round = beat.round();
            }
            for (int voter = 2; voter <= lastVoter; voter++) {
                replica.receive(voter, new Message.HeartbeatAck(ballot, round, 1, NodeNumbers.NONE));
            }
        }
    }

    private List<StepDownReason> reasons() {
        return replica.notes().stream()
                .filter(SteppedDown.class::isInstance)
                .map(note -> ((SteppedDown) note).reason())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stepsDownAfterATimeWithoutAQuorum(boolean areLinksClosed) {
        if (areLinksClosed) {
            replica.step(new Event.LinkDown(NodeId.of(2)));
            replica.step(new Event.LinkDown(NodeId.of(3)));
        }
        long end = replica.now + (areLinksClosed ? 4 : 10) * timeout;
        while (replica.now < end) {
            assertThat(replica.core.status().isLeading()).isTrue();
            replica.now += replica.settings.heartbeatNanos();
            replica.tick();
        }
        assertThat(reasons()).containsExactly(StepDownReason.QUORUM_LOST);
    }

    /** Its watermark would tell a follower that has accepted its own proposal for this slot to deliver that one. */
    @Test
    void stepsDownBeforeItLearnsAValueOfAHigherBallot() {
        replica.propose("own");
        Entry chosen = TestReplica.entry(2, TestReplica.ballot(ballot.round() + 1, 3), TestReplica.command("other"));
        replica.receive(3, new Message.Learned(2, List.of(chosen), 1, 2));
        assertThat(replica.core.chosenUpTo()).isEqualTo(2);
        assertThat(reasons()).containsExactly(StepDownReason.PREEMPTED);
    }

    @Test
    void proposesInheritedValuesWindowByWindow() {
        TestReplica heir = TestReplica.voter(PaxosSettings.defaults().withSizes(100, 1_000, 1_000), Damage.NONE);
        Entry[] inherited = new Entry[5];
        Arrays.setAll(
                inherited,
                i -> TestReplica.entry(i + 1, TestReplica.ballot(0, 2), TestReplica.command("v".repeat(40))));
        Ballot own = heir.lead(inherited);
        assertThat(TestReplica.only(RecordedEffects.Persisted.class, heir.out.effects()))
                .hasSize(2);
        heir.acceptedBy(1, own, 1, 2);
        assertThat(TestReplica.only(RecordedEffects.Persisted.class, heir.acceptedBy(2, own, 1, 2)))
                .map(RecordedEffects.Persisted::entry)
                .filteredOn(Record.Accepted.class::isInstance)
                .map(entry -> ((Record.Accepted) entry).slot())
                .containsExactly(3L, 4L);
    }

    /** After a pause, the leader first handles the answers that have arrived. */
    @Test
    void staysLeaderAfterAPauseOfItsOwn() {
        replica.now += 10 * replica.settings.quorumTimeoutNanos();
        replica.tick();
        assertThat(replica.core.status().isLeading()).isTrue();
        assertThat(replica.core.liveness(replica.now).isLeaseValid()).isFalse();
    }

    @Test
    void stepsDownIfOnlyItsOwnDiskIsStalled() {
        replica.propose("a");
        replica.acceptedBy(2, ballot, 2, 2);
        replica.acceptedBy(3, ballot, 2, 2);
        assertThat(replica.core.chosenUpTo()).isEqualTo(2);
        keepAlive(replica.settings.silenceNanos() - replica.settings.heartbeatNanos());
        assertThat(replica.core.status().isLeading()).isTrue();
        keepAlive(replica.settings.heartbeatNanos());
        assertThat(reasons()).containsExactly(StepDownReason.DISK_STALLED);
    }

    @Test
    void staysLeaderIfTheDisksOfTheOthersAreSlowToo() {
        replica.propose("a");
        keepAlive(2 * timeout);
        replica.acceptedBy(2, ballot, 2, 2);
        replica.acceptedBy(3, ballot, 2, 2);
        keepAlive(replica.settings.silenceNanos());
        assertThat(reasons()).isEmpty();
    }

    /** Another leader would need this disk too. */
    @Test
    void staysLeaderIfNoSlotIsChosenWithoutItsDisk() {
        replica.propose("a");
        replica.acceptedBy(2, ballot, 2, 2);
        keepAlive(10 * timeout);
        assertThat(replica.core.status().isLeading()).isTrue();
        assertThat(reasons()).isEmpty();
    }

    /** Voter 3 may be healthy, and out of the reach of this leader only. */
    @Test
    void stepsDownIfASilentVoterCouldChooseAStalledSlot() {
        replica.propose("a");
        replica.acceptedBy(2, ballot, 2, 2);
        keepAlive(replica.settings.stalledSlotNanos() - timeout, 2);
        assertThat(replica.core.status().isLeading()).isTrue();
        keepAlive(timeout, 2);
        assertThat(reasons()).containsExactly(StepDownReason.SLOT_STALLED);
    }

    /** Another leader would have to wait for the disk of voter 2 too. */
    @Test
    void staysLeaderIfTheOthersCannotChooseAStalledSlotEither() {
        replica.propose("a");
        replica.acceptedBy(1, ballot, 2, 2);
        keepAlive(3 * replica.settings.stalledSlotNanos(), 2);
        assertThat(reasons()).isEmpty();
    }

    /** With other members, the watermark is due at once. Alone, only the next heartbeat is due. */
    @Test
    void sendsNoWatermarkIfItIsAlone() {
        replica.propose("a");
        replica.acceptedBy(1, ballot, 2, 2);
        replica.acceptedBy(2, ballot, 2, 2);
        assertThat(replica.core.deadline()).isEqualTo(replica.now);

        TestReplica alone = alone();
        play(alone, alone.propose("a"));
        assertThat(alone.core.chosenUpTo()).isEqualTo(2);
        assertThat(alone.core.deadline()).isEqualTo(Long.MAX_VALUE);
    }

    /** Returns the only voter of an ensemble, after it became the leader. */
    private static TestReplica alone() {
        ReplicaIdentity identity = new ReplicaIdentity(
                11, List.of(), NodeNumbers.NONE.with(NodeId.of(1), 11), new MajorityQuorums(1), NodeNumbers.NONE, true);
        TestReplica alone = new TestReplica(
                1,
                PaxosSettings.defaults(),
                new Restored(
                        Membership.ofVoters(1),
                        0,
                        null,
                        List.of(new Record.Identified(identity)),
                        Damage.NONE,
                        false,
                        5));
        while (alone.core.chosenUpTo() < 1) {
            alone.now = Math.max(alone.now, alone.core.deadline());
            play(alone, alone.tick());
        }
        play(alone, alone.tick());
        return alone;
    }

    @Test
    void theOnlyMemberKeepsItsLeaseWithoutHeartbeats() {
        TestReplica alone = alone();
        long later = alone.now + 100 * alone.settings.leaseNanos();
        assertThat(alone.core.deadline()).isEqualTo(Long.MAX_VALUE);
        assertThat(alone.core.liveness(later).isLeaseValid()).isTrue();
        assertThat(alone.core.liveness(later).isFollowed()).isTrue();
    }

    /** Delivers the messages that the replica sends to itself, as if its disk needed no time. */
    private static void play(TestReplica alone, List<Object> effects) {
        for (Object effect : effects) {
            if (effect instanceof RecordedEffects.Sent sent) {
                play(alone, alone.receive(sent.to(), sent.message()));
            }
        }
    }
}
