package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.multipaxos.NodeNumbers.NONE;
import static synod.multipaxos.TestReplica.MILLISECOND;
import static synod.multipaxos.TestReplica.messages;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;

/** A leader that nobody reads from asks for no lease, and sends fewer heartbeats. */
final class IdleLeaderTest {
    private final TestReplica replica = TestReplica.voter(PaxosSettings.defaults(), Damage.NONE);
    private Ballot ballot;
    private Message.Heartbeat last = new Message.Heartbeat(Ballot.ZERO, 0, 0, List.of());

    @BeforeEach
    void leadForASecond() {
        ballot = replica.establish();
        replica.core.inform(Notice.Allowed.SHORT_LEASES);
        beatFor(1_000);
    }

    private void beatFor(int millis) {
        for (long end = replica.now + millis * MILLISECOND; replica.now < end; ) {
            beat();
            answer();
        }
    }

    /** Waits for the next round, and returns the milliseconds until it. */
    private long beat() {
        long before = replica.now;
        List<Message.Heartbeat> sent = List.of();
        while (sent.isEmpty()) {
            replica.at(Math.max(replica.now, replica.core.deadline()));
            sent = messages(Message.Heartbeat.class, replica.tick());
        }
        last = sent.get(0);
        return (replica.now - before) / MILLISECOND;
    }

    private List<Object> answer() {
        return replica.receive(2, new Message.HeartbeatAck(ballot, last.round(), 1, NONE));
    }

    @Test
    void asksForNoLeaseAndStillCountsAsFollowed() {
        assertThat(last.leaseNanos()).isEqualTo(Message.Heartbeat.NO_LEASE);
        assertThat(replica.core.liveness(replica.now).isLeaseValid()).isFalse();
        assertThat(replica.core.liveness(replica.now + 150 * MILLISECOND).isFollowed())
                .isTrue();
        assertThat(beat()).isEqualTo(100);
    }

    @Test
    void theFirstLeaseReadAsksAQuorumAndStartsTheLease() {
        last = messages(Message.Heartbeat.class, replica.step(new Event.ReadIndex(1, true)))
                .get(0);
        assertThat(replica.notes()).isEmpty();
        assertThat(last.leaseNanos()).isEqualTo(75 * MILLISECOND);
        answer();
        assertThat(replica.notes()).containsExactly(new ConsensusNote.ReadReady(1, 1, null));

        assertThat(messages(Message.Heartbeat.class, replica.step(new Event.ReadIndex(2, true))))
                .isEmpty();
        assertThat(replica.notes()).containsExactly(new ConsensusNote.ReadReady(2, 1, null));
        assertThat(beat()).isEqualTo(50);
    }

    @Test
    void theLeaseEndsThreeSecondsAfterItsLastRead() {
        replica.step(new Event.ReadIndex(1, true));
        beatFor(2_900);
        assertThat(replica.core.liveness(replica.now).isLeaseValid()).isTrue();
        beatFor(200);
        assertThat(replica.core.liveness(replica.now).isLeaseValid()).isFalse();
        assertThat(beat()).isEqualTo(100);
    }

    @Test
    void aRoutineQuestionWaitsForARegularRoundThatBeginsAfterIt() {
        beat();
        assertThat(replica.step(new Event.ReadIndex(1, false, true, null, null)))
                .isEmpty();
        assertThat(answer()).isEmpty();
        assertThat(beat()).isEqualTo(100);
        answer();
        assertThat(replica.notes()).containsExactly(new ConsensusNote.ReadReady(1, 1, null));
    }

    @Test
    void aWaitingClientStartsTheRoundForBoth() {
        replica.step(new Event.ReadIndex(1, false, true, null, null));
        last = messages(Message.Heartbeat.class, replica.step(new Event.ReadIndex(2, false)))
                .get(0);
        assertThat(last.leaseNanos()).isEqualTo(Message.Heartbeat.NO_LEASE);
        answer();
        assertThat(replica.notes())
                .containsExactly(new ConsensusNote.ReadReady(1, 1, null), new ConsensusNote.ReadReady(2, 1, null));
    }

    @Test
    void beatsFasterWhileARoundLacksItsAnswers() {
        beat();
        assertThat(List.of(beat(), beat(), beat())).containsExactly(100L, 50L, 50L);
    }

    @Test
    void beatsFasterIfOnlyAHeartbeatCanAnnounceAChosenSlot() {
        replica.propose("first");
        replica.propose("second");
        replica.acceptedBy(1, ballot, 2, 2);
        replica.acceptedBy(2, ballot, 2, 2);
        assertThat(beat()).isEqualTo(50);
        assertThat(last.chosenUpTo()).isEqualTo(2);
    }

    @Test
    void beatsFasterUnderAHighLoad() {
        replica.propose("x".repeat(100_000));
        assertThat(beat()).isEqualTo(50);
    }
}
