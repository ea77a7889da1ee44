package synod.replica.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.replica.log.AppliedBatches.Verdict.EARLY;
import static synod.replica.log.AppliedBatches.Verdict.NEXT;
import static synod.replica.log.AppliedBatches.Verdict.PAST_LIFE;
import static synod.replica.log.AppliedBatches.Verdict.REPEATED;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.replica.log.AppliedBatches;
import synod.replica.log.Incarnation;
import synod.replica.log.RequestBatch;

final class ProposalQueueTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId ORIGIN = NodeId.of(2);
    private static final Incarnation LIFE = new Incarnation(1, 5);

    private final AppliedBatches appliedBatches = new AppliedBatches();
    private final ProposalQueue proposals = new ProposalQueue(SELF, 120, 200);

    @Test
    void passesOverWhatIsUnderWayAndWhatComesTooEarly() {
        assertThat(proposals.offer(requestBatch(LIFE, 2, 10), appliedBatches)).isEqualTo(EARLY);
        assertThat(proposals.offer(requestBatch(LIFE, 1, 10), appliedBatches)).isEqualTo(NEXT);
        assertThat(proposals.offer(requestBatch(LIFE, 1, 10), appliedBatches)).isEqualTo(REPEATED);
        assertThat(proposals.offer(requestBatch(LIFE, 2, 10), appliedBatches)).isEqualTo(NEXT);
    }

    @Test
    void goesOnWhereTheStateStands() {
        appliedBatches.set(ORIGIN, LIFE, 7);
        assertThat(proposals.offer(requestBatch(LIFE, 6, 10), appliedBatches)).isEqualTo(REPEATED);
        assertThat(proposals.offer(requestBatch(LIFE, 7, 10), appliedBatches)).isEqualTo(NEXT);
    }

    @Test
    void continuesAfterBatchesThatWereProposedBeforeAReset() {
        for (long first : new long[] {1, 3}) {
            assertThat(proposals.offer(requestBatch(LIFE, first, 10), appliedBatches))
                    .isEqualTo(NEXT);
            proposals.reset();
            assertThat(proposals.offer(requestBatch(LIFE, first + 1, 10), appliedBatches))
                    .isEqualTo(EARLY);
            appliedBatches.set(ORIGIN, LIFE, first + 1);
            assertThat(proposals.offer(requestBatch(LIFE, first + 1, 10), appliedBatches))
                    .isEqualTo(NEXT);
            appliedBatches.set(ORIGIN, LIFE, first + 2);
        }
    }

    @Test
    void followsALaterLifeAndNoEarlierOne() {
        Incarnation later = new Incarnation(2, 9);
        assertThat(proposals.offer(requestBatch(LIFE, 1, 10), appliedBatches)).isEqualTo(NEXT);
        assertThat(proposals.offer(requestBatch(later, 1, 10), appliedBatches)).isEqualTo(NEXT);
        assertThat(proposals.offer(requestBatch(LIFE, 2, 10), appliedBatches)).isEqualTo(PAST_LIFE);
    }

    /** The first batch of a server was lost, and then the server restarted. */
    @Test
    void anIncarnationWithoutAFirstBatchDoesNotKeepOutTheNextOne() {
        Incarnation restarted = new Incarnation(LIFE.counter(), 9);
        assertThat(proposals.offer(requestBatch(LIFE, 2, 10), appliedBatches)).isEqualTo(EARLY);
        assertThat(proposals.offer(requestBatch(restarted, 1, 10), appliedBatches))
                .isEqualTo(NEXT);
        assertThat(proposals.offer(requestBatch(LIFE, 1, 10), appliedBatches)).isEqualTo(PAST_LIFE);
    }

    @Test
    void dropsOthersParcelsWhenFullButNeverItsOwn() {
        long sequence = 1;
        while (proposals.offer(requestBatch(LIFE, sequence, 50), appliedBatches) == NEXT) {
            sequence++;
        }
        assertThat(sequence).isBetween(2L, 6L);
        assertThat(proposals.offer(own(1, 50), appliedBatches)).isEqualTo(NEXT);
    }

    @Test
    void largeWritesAtTheLeaderLeaveRoomForOtherServers() {
        assertThat(proposals.offer(own(1, 1_000), appliedBatches)).isEqualTo(NEXT);
        assertThat(proposals.hasRoom()).isTrue();
        assertThat(proposals.offer(requestBatch(LIFE, 1, 300), appliedBatches)).isEqualTo(NEXT);
        proposals.nextCommand(0, taken -> {});
        assertThat(proposals.offer(requestBatch(LIFE, 2, 10), appliedBatches)).isEqualTo(EARLY);
    }

    @Test
    void remembersHowLongCommandsWere() {
        assertThat(List.of(
                        proposals.sizes().last(),
                        proposals.sizes().least(),
                        proposals.sizes().most()))
                .containsExactly(-1L, -1L, -1L);
        for (int bytes : new int[] {30, 10, 20}) {
            proposals.reset();
            proposals.offer(requestBatch(LIFE, 1, bytes), appliedBatches);
            proposals.nextCommand(99, taken -> {});
        }
        assertThat(proposals.sizes().least()).isEqualTo(proposals.sizes().last() - 10);
        assertThat(proposals.sizes().most()).isEqualTo(proposals.sizes().last() + 10);
        proposals.sizes().reset();
        assertThat(List.of(
                        proposals.sizes().last(),
                        proposals.sizes().least(),
                        proposals.sizes().most()))
                .containsExactly(-1L, -1L, -1L);
    }

    @Test
    void fillsACommandUpToItsBoundAndKeepsTheOrder() throws MalformedBytesException {
        for (int sequence = 1; sequence <= 5; sequence++) {
            proposals.offer(own(sequence, 20), appliedBatches);
        }
        List<Long> order = new ArrayList<>();
        while (!proposals.isEmpty()) {
            Bytes command = proposals.nextCommand(99, taken -> {});
            assertThat(command.length()).isLessThanOrEqualTo(120);
            ByteReader in = new ByteReader(command);
            in.skip(1);
            assertThat(in.readLong()).isEqualTo(99);
            while (in.remaining() > 0) {
                order.add(RequestBatch.decode(in).sequence());
            }
        }
        assertThat(order).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void aBatchAboveTheLimitIsStillSent() {
        proposals.offer(requestBatch(LIFE, 1, 500), appliedBatches);
        assertThat(proposals.nextCommand(0, taken -> {}).length()).isGreaterThan(500);
        assertThat(proposals.isEmpty()).isTrue();
    }

    private static RequestBatch requestBatch(Incarnation life, long sequence, int bytes) {
        return new RequestBatch(ORIGIN, life, sequence, 1, Bytes.wrap(new byte[bytes]));
    }

    private static RequestBatch own(long sequence, int bytes) {
        return new RequestBatch(SELF, LIFE, sequence, 1, Bytes.wrap(new byte[bytes]));
    }
}
