package synod.zab;

import java.util.List;

/**
 * Decision of a leader how to give its committed history to a learner.
 *
 * @param mode kind of the synchronization
 * @param zxid for {@link Mode#TRUNC} the last transaction to keep, for {@link Mode#SNAP} the last one in the snapshot
 * @param transactions committed transactions that the learner needs afterwards
 */
record SyncPlan(Mode mode, long zxid, List<Transaction> transactions) {
    /** Kind of a synchronization. */
    enum Mode {
        /** The learner has a prefix of the leader's history. */
        DIFF,
        /** The learner has transactions that the leader does not have. */
        TRUNC,
        /** The leader cannot decide from its transactions in memory which ones the learner has. */
        SNAP
    }

    /**
     * Chooses the synchronization.
     *
     * @param committed last committed transaction of the leader
     * @param peer last logged transaction of the learner
     */
    static SyncPlan of(ZabHistory history, long committed, long peer) {
        boolean isEpochStart = Zxid.counter(peer) == 0;
        if (peer > committed && !isEpochStart) {
            return new SyncPlan(Mode.TRUNC, committed, List.of());
        }
        if (peer >= history.base() && peer <= committed) {
            List<Transaction> missing = history.between(peer, committed);
            long common = history.floor(peer);
            if (common == peer || isEpochStart) {
                return new SyncPlan(Mode.DIFF, committed, missing);
            }
            if (!missing.isEmpty() && Zxid.epoch(missing.get(0).zxid()) == Zxid.epoch(peer)) {
                return new SyncPlan(Mode.TRUNC, common, missing);
            }
        }
        long snapshot = history.deliveredUpTo();
        return new SyncPlan(Mode.SNAP, snapshot, history.between(snapshot, committed));
    }
}
