package synod.server;

/** Free space of the fullest disk of a server, in steps. */
enum DiskState {
    /** There is enough. */
    OK,
    /** The operator should free space. Nothing changes for clients. */
    LOW,
    /** A leader hands over. If a quorum is in this state, clients cannot make the data grow. */
    RESERVE,
    /** Nothing can be written. */
    FULL;

    private static final long MEBIBYTE = 1L << 20;
    private static final long MAX_LOW_BYTES = 10L << 30;

    /** The length of a journal segment. */
    private static final long SEGMENT_BYTES = 64 * MEBIBYTE;

    /** Another state is left only if there is a quarter more space than at its limit, so that it does not flap. */
    private static final double MARGIN = 1.25;

    /**
     * Returns the next state of a disk.
     *
     * @param free the free bytes
     * @param size the size of the disk in bytes; 0 if it is unknown
     * @param snapshot the length of a snapshot
     */
    DiskState next(long free, long size, long snapshot) {
        if (size <= 0 || (free == 0 && this == OK)) {
            // Some file systems cannot tell. If the disk is really full, the journal notices it.
            return this;
        }
        DiskState entered = of(free, size, snapshot, 1);
        return entered.compareTo(this) >= 0 ? entered : min(this, of(free, size, snapshot, MARGIN));
    }

    private static DiskState min(DiskState one, DiskState other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    /** Returns the free space below which a disk is {@link #LOW}. */
    static long lowBytes(long size, long snapshot) {
        return Math.max(4 * snapshot + 4 * SEGMENT_BYTES, Math.min(size / 5, MAX_LOW_BYTES));
    }

    /** Returns the free space below which a disk is in {@link #RESERVE}. */
    static long reserveBytes(long snapshot) {
        return snapshot + 2 * SEGMENT_BYTES;
    }

    private static DiskState of(long free, long size, long snapshot, double margin) {
        if (free < MEBIBYTE * margin) {
            return FULL;
        }
        if (free < reserveBytes(snapshot) * margin) {
            return RESERVE;
        }
        return free < lowBytes(size, snapshot) * margin ? LOW : OK;
    }
}
