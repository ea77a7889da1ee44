package synod.server.data;

/** Free space of the fullest disk of a server, in steps. */
public enum DiskState {
    /** There is enough. */
    OK,
    /** The operator should free space. Nothing changes for clients. */
    LOW,
    /** A leader hands over. If a quorum is in this state, clients cannot make the data grow. */
    RESERVE,
    /** Nothing can be written. */
    FULL;

    private static final long MEBIBYTE = 1L << 20;

    /** A state is left only if there is a tenth more space than at its limit, so that it does not flap. */
    private static final double MARGIN = 1.1;

    /**
     * Returns the next state of a disk.
     *
     * @param snapshot the length of a snapshot of the present state
     */
    DiskState next(Volume volume, long snapshot) {
        if (!volume.isKnown() || (volume.free() == 0 && this == OK)) {
            // Some file systems cannot tell. If the disk is really full, the journal notices it.
            return this;
        }
        DiskState entered = of(volume, snapshot, 1);
        return entered.compareTo(this) >= 0 ? entered : min(this, of(volume, snapshot, MARGIN));
    }

    /** The same for the disk of the journal. If that waits for space, no free byte is a true measurement. */
    DiskState nextOfJournal(Volume volume, long snapshot, boolean isJournalFull) {
        return isJournalFull && volume.isKnown() && volume.free() == 0 ? FULL : next(volume, snapshot);
    }

    private static DiskState min(DiskState one, DiskState other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    private static DiskState of(Volume volume, long snapshot, double margin) {
        if (volume.free() < MEBIBYTE * margin) {
            return FULL;
        }
        if (volume.capacity() < volume.neededBytes(snapshot) * margin) {
            return RESERVE;
        }
        return volume.free() < volume.lowBytes(snapshot) * margin ? LOW : OK;
    }
}
