package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/** Voter 3 is down, and voter 2 has not accepted the slots 2 to 6. Each of them fills a message. */
final class LostProposalsTest {
    private static final long LAST = 6;
    private static final NodeId VOTER = NodeId.of(2);

    private final TestReplica leader = TestReplica.voter();
    private final Ballot ballot = leader.establish();
    private long round;

    @BeforeEach
    void fillTheWindow() {
        for (long slot = 2; slot <= LAST; slot++) {
            propose();
        }
        leader.acceptedBy(1, ballot, 2, LAST);
    }

    private void propose() {
        leader.step(new Event.Propose(Bytes.wrap(new byte[leader.settings.messageBytes()])));
    }

    private static List<Long> proposedSlots(List<Object> effects) {
        List<Object> toVoter = effects.stream()
                .filter(effect -> effect instanceof RecordedEffects.SentAhead sent && sent.to() == VOTER.value())
                .toList();
        return TestReplica.messages(Message.Accept.class, toVoter).stream()
                .flatMap(accept -> LongStream.range(0, accept.values().size()).mapToObj(i -> accept.firstSlot() + i))
                .toList();
    }

    /** Lets the voter answer heartbeats until it gets a repetition. */
    private List<Long> awaitRepetition() {
        for (int beat = 0; beat < 100; beat++) {
            leader.now += leader.settings.heartbeatNanos();
            List<Object> effects = leader.tick();
            TestReplica.messages(Message.Heartbeat.class, effects).forEach(sent -> round = sent.round());
            leader.receive(2, new Message.HeartbeatAck(ballot, round, 1, NodeNumbers.NONE));
            if (!proposedSlots(effects).isEmpty()) {
                return proposedSlots(effects);
            }
        }
        return List.of();
    }

    private List<Long> accept(long slot) {
        return proposedSlots(leader.acceptedBy(2, ballot, slot, slot));
    }

    private void assertEachVoteBringsTheNextSlot() {
        for (long slot = 2; slot < LAST; slot++) {
            assertThat(accept(slot)).containsExactly(slot + 1);
        }
        assertThat(accept(LAST)).isEmpty();
        assertThat(leader.core.chosenUpTo()).isEqualTo(LAST);
    }

    @Test
    void droppedProposalsNeedOnlyOneTimer() {
        assertThat(awaitRepetition()).containsExactly(2L);
        assertEachVoteBringsTheNextSlot();
    }

    @Test
    void proposalsOfAnOldConnectionNeedNoTimer() {
        assertThat(proposedSlots(leader.step(new Event.LinkUp(VOTER)))).containsExactly(2L);
        assertEachVoteBringsTheNextSlot();
    }

    @Test
    void proposalsAfterTheLossAreNotRepeated() {
        leader.step(new Event.LinkUp(VOTER));
        leader.now++;
        propose();
        assertEachVoteBringsTheNextSlot();
    }

    @Test
    void votesForTheFirstCopiesCauseNoRepetition() {
        for (long slot = 2; slot <= LAST; slot++) {
            assertThat(accept(slot)).isEmpty();
        }
    }

    @Test
    void lateVotesForSmallFirstCopiesCauseNoFurtherRepetition() {
        leader.acceptedBy(2, ballot, 2, LAST);
        long last = LAST + 10;
        for (long slot = LAST; slot < last; slot++) {
            leader.step(new Event.Propose(Bytes.wrap(new byte[leader.settings.messageBytes() / 4])));
        }
        leader.acceptedBy(1, ballot, LAST + 1, last);
        assertThat(awaitRepetition()).containsExactly(LAST + 1, LAST + 2, LAST + 3);

        for (long slot = LAST + 1; slot <= last; slot++) {
            assertThat(accept(slot)).isEmpty();
        }
        assertThat(proposedSlots(leader.acceptedBy(2, ballot, LAST + 1, LAST + 3)))
                .isEmpty();
    }

    @Test
    void repeatedVoteCausesNoFurtherCopy() {
        leader.step(new Event.LinkUp(VOTER));
        assertThat(accept(2)).containsExactly(3L);
        assertThat(accept(2)).isEmpty();
    }
}
