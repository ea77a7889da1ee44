package synod.replica.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.kernel.NodeId;

final class AppliedBatchesTest {
    private static final NodeId ORIGIN = NodeId.of(3);
    private static final Incarnation FIRST = new Incarnation(1, 11);
    private static final Incarnation SECOND = new Incarnation(2, 22);

    private final AppliedBatches appliedBatches = new AppliedBatches();

    @Test
    void takesEachBatchOnceAndInOrder() {
        assertThat(appliedBatches.offer(ORIGIN, FIRST, 1)).isEqualTo(AppliedBatches.Verdict.NEXT);
        assertThat(appliedBatches.offer(ORIGIN, FIRST, 1)).isEqualTo(AppliedBatches.Verdict.REPEATED);
        assertThat(appliedBatches.offer(ORIGIN, FIRST, 3)).isEqualTo(AppliedBatches.Verdict.EARLY);
        assertThat(appliedBatches.offer(ORIGIN, FIRST, 2)).isEqualTo(AppliedBatches.Verdict.NEXT);
        assertThat(appliedBatches.offer(ORIGIN, FIRST, 3)).isEqualTo(AppliedBatches.Verdict.NEXT);
    }

    @Test
    void anyNumberHasAStream() {
        for (int value : new int[] {NodeId.MAX_VALUE, 0, 300}) {
            assertThat(appliedBatches.next(NodeId.of(value))).isZero();
            assertThat(appliedBatches.offer(NodeId.of(value), FIRST, 1)).isEqualTo(AppliedBatches.Verdict.NEXT);
            assertThat(appliedBatches.next(NodeId.of(value))).isEqualTo(2);
        }
        assertThat(appliedBatches.known()).containsExactly(NodeId.of(0), NodeId.of(300), NodeId.of(NodeId.MAX_VALUE));
    }

    @Test
    void aLaterLifeBeginsAtOneAndEndsTheEarlier() {
        appliedBatches.offer(ORIGIN, FIRST, 1);
        assertThat(appliedBatches.offer(ORIGIN, SECOND, 2)).isEqualTo(AppliedBatches.Verdict.EARLY);
        assertThat(appliedBatches.offer(ORIGIN, SECOND, 1)).isEqualTo(AppliedBatches.Verdict.NEXT);
        assertThat(appliedBatches.offer(ORIGIN, FIRST, 2)).isEqualTo(AppliedBatches.Verdict.PAST_LIFE);
        assertThat(appliedBatches.offer(ORIGIN, SECOND, 2)).isEqualTo(AppliedBatches.Verdict.NEXT);
    }

    @Test
    void twoLivesThatChoseTheSameCounterAreToldApart() {
        appliedBatches.offer(ORIGIN, SECOND, 1);
        assertThat(appliedBatches.offer(ORIGIN, new Incarnation(2, 23), 1)).isEqualTo(AppliedBatches.Verdict.PAST_LIFE);
    }

    @Test
    void streamsOfDifferentServersHaveNothingToDoWithEachOther() {
        appliedBatches.offer(ORIGIN, FIRST, 1);
        assertThat(appliedBatches.offer(NodeId.of(4), FIRST, 1)).isEqualTo(AppliedBatches.Verdict.NEXT);
        assertThat(appliedBatches.next(ORIGIN)).isEqualTo(2);
    }
}
