package synod.service.leaps;

import synod.kernel.FeatureLevel;

/**
 * All leaps of zxids, fencing tokens and fence versions. An ensemble that takes the place of another one must begin above everything that the
 * other one may have shown to clients. The log repeats these results on each replay, so they must not change.
 *
 * <p>A leap proves nothing about the order of events: a recovery leaps further than a promotion, and the promotion still outranks it.
 */
public final class Leaps {
    /** The distance by which a promotion or a restore raises the version of each fence znode. */
    public static final int FENCE_VERSIONS = 1 << 16;

    private static final int EPOCH_SHIFT = 32;

    /** A lost source would need this many elections to reach its successor. */
    private static final long PROMOTION_EPOCHS = 1 << 16;

    /** Half a promotion, so that a mirror which was promoted meanwhile keeps the higher zxids. */
    private static final long RESTORE_EPOCHS = PROMOTION_EPOCHS / 2;

    /** The lost servers may have seen a thousand elections, and a switch to another site and back. */
    private static final long RECOVERY_EPOCHS = 1_000 + 2 * PROMOTION_EPOCHS;

    /**
     * From feature level 6 on, each of the two sites may have been recovered while it was read-only. Its promotion then includes the leap
     * that it owes, and that of its lock service.
     */
    private static final long RECOVERY_WITH_OWED_EPOCHS = RECOVERY_EPOCHS + 2 * (RECOVERY_EPOCHS + RESTORE_EPOCHS);

    /** Each leap raises these upper bits of the zxid. They become the upper bits of all tokens. */
    private static final int TERM_SHIFT = 47;

    /** The time follows the term in a token. It orders two successors that do not know of each other. */
    private static final int SECONDS_SHIFT = 14;

    private static final long SECONDS_MASK = (1L << (TERM_SHIFT - SECONDS_SHIFT)) - 1;

    private Leaps() {}

    /** Returns the first zxid of a mirror that takes writes, or of a source whose fence ends. */
    public static long afterPromotion(long zxid) {
        return leap(zxid, PROMOTION_EPOCHS);
    }

    /** Returns the zxid with which restored data continues. */
    public static long afterRestore(long zxid) {
        return leap(zxid, RESTORE_EPOCHS);
    }

    /** Returns true if a zxid is so far above another that the ensemble of that one cannot reach it by elections. */
    public static boolean isFarAbove(long zxid, long other) {
        return (zxid >>> EPOCH_SHIFT) - (other >>> EPOCH_SHIFT) >= RESTORE_EPOCHS / 2;
    }

    /** Returns the first zxid after a forced recovery. */
    public static long afterRecovery(long zxid, int featureLevel) {
        return leap(zxid, featureLevel >= FeatureLevel.SIXTH ? RECOVERY_WITH_OWED_EPOCHS : RECOVERY_EPOCHS);
    }

    /** Returns the zxid after a leap that a recovery of read-only data has postponed. It cannot also cover other leaps of its kind. */
    public static long afterOwedLeap(long zxid) {
        return leap(zxid, RECOVERY_EPOCHS);
    }

    private static long leap(long zxid, long epochs) {
        return ((zxid >>> EPOCH_SHIFT) + epochs) << EPOCH_SHIFT;
    }

    /** Returns the lowest instance of a lock after a leap to a zxid. Tokens begin with the instance. */
    public static long firstInstance(long zxid, long timeMillis) {
        return (zxid >>> TERM_SHIFT << TERM_SHIFT) | ((timeMillis / 1_000 & SECONDS_MASK) << SECONDS_SHIFT);
    }

    /** Returns an even version above those of all fences from before the leap that has produced an instance. */
    public static int firstFenceVersion(long instance) {
        return (int) (instance >>> TERM_SHIFT << (TERM_SHIFT - Integer.SIZE));
    }
}
