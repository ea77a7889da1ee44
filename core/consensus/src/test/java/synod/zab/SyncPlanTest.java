package synod.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.zab.ServerScript.logged;
import static synod.zab.ServerScript.transaction;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the rows of ZooKeeper's table for the choice of the synchronization. */
class SyncPlanTest {
    /** Snapshot at (2,4), then (2,5), (2,6), (4,1), (4,2), (4,3). */
    private static final ZabHistory HISTORY = new ZabHistory(
            Zxid.of(2, 4), List.of(logged(2, 5), logged(2, 6), logged(4, 1), logged(4, 2), logged(4, 3)));

    private static final long COMMITTED = Zxid.of(4, 2);

    private static SyncPlan plan(long epoch, long counter) {
        return SyncPlan.of(HISTORY, COMMITTED, Zxid.of(epoch, counter));
    }

    @Test
    void learnerWithTheSameHistoryNeedsNothing() {
        assertThat(plan(4, 2)).isEqualTo(new SyncPlan(SyncPlan.Mode.DIFF, COMMITTED, List.of()));
    }

    @Test
    void learnerWithAPrefixGetsTheRest() {
        assertThat(plan(2, 6))
                .isEqualTo(new SyncPlan(SyncPlan.Mode.DIFF, COMMITTED, List.of(transaction(4, 1), transaction(4, 2))));
        assertThat(plan(2, 4).transactions()).hasSize(4);
    }

    @Test
    void learnerAtTheStartOfAnEpochGetsTheTransactionsOfThatEpoch() {
        assertThat(plan(4, 0))
                .isEqualTo(new SyncPlan(SyncPlan.Mode.DIFF, COMMITTED, List.of(transaction(4, 1), transaction(4, 2))));
    }

    @Test
    void learnerWithLaterTransactionsRemovesThem() {
        assertThat(plan(4, 3)).isEqualTo(new SyncPlan(SyncPlan.Mode.TRUNC, COMMITTED, List.of()));
        assertThat(plan(5, 1)).isEqualTo(new SyncPlan(SyncPlan.Mode.TRUNC, COMMITTED, List.of()));
    }

    @Test
    void learnerWithAForeignEndInAnEarlierEpochGetsASnapshot() {
        assertThat(plan(2, 7).mode()).isEqualTo(SyncPlan.Mode.SNAP);
        assertThat(plan(3, 1).mode()).isEqualTo(SyncPlan.Mode.SNAP);
    }

    @Test
    void learnerFarBehindGetsASnapshotAndTheTransactionsAfterIt() {
        assertThat(plan(2, 3))
                .isEqualTo(new SyncPlan(
                        SyncPlan.Mode.SNAP,
                        Zxid.of(2, 4),
                        List.of(transaction(2, 5), transaction(2, 6), transaction(4, 1), transaction(4, 2))));
    }
}
