package synod.zab;

/**
 * Functions for zxids, the ids of transactions. The upper 32 bits are the epoch of the leader that proposed the
 * transaction. The lower 32 bits are a counter, which starts at 1 in each epoch.
 *
 * <p>The position {@code (epoch, 0)} is never the id of a transaction. It stands for the history with which the leader
 * of the epoch started.
 */
public final class Zxid {
    /** Position of a server that has lost its data. It may not vote until a leader has sent it a history. */
    public static final long UNKNOWN = -1;

    /** Highest counter that a leader may use. The next transaction needs a new epoch. */
    public static final long MAX_COUNTER = 0xffff_fffeL;

    private static final long COUNTER_BITS = 0xffff_ffffL;

    private Zxid() {}

    /** Returns the zxid with this epoch and counter. */
    public static long of(long epoch, long counter) {
        return epoch << 32 | (counter & COUNTER_BITS);
    }

    /** Returns the epoch of a zxid. */
    public static long epoch(long zxid) {
        return zxid >> 32;
    }

    /** Returns the counter of a zxid. */
    public static long counter(long zxid) {
        return zxid & COUNTER_BITS;
    }

    /** Returns true if a transaction with the id {@code next} may follow directly after the position {@code previous}. */
    public static boolean isNext(long previous, long next) {
        return epoch(next) == epoch(previous)
                ? counter(next) == counter(previous) + 1
                : epoch(next) > epoch(previous) && counter(next) == 1;
    }

    /** Returns a zxid as text, for example {@code (4,17)}. */
    public static String text(long zxid) {
        return "(" + epoch(zxid) + "," + counter(zxid) + ")";
    }
}
