package synod.replica.catchup;

/** Measures for how long the disk has kept a server from taking the next slot, which the others have chosen. */
public final class DiskStall {
    /** While the others choose nothing either, they may wait for their disks too. The time then counts so many times more slowly. */
    private static final int QUIET_SLOWNESS = 4;

    private final long quietAfterNanos;

    /** The last slot that the server has; -1 without a stall. */
    private long slot = -1;

    private long missingSlots;
    private long quietNanos;
    private long nanos;

    /** @param quietAfterNanos the time without a new slot after which the ensemble counts as quiet */
    public DiskStall(long quietAfterNanos) {
        this.quietAfterNanos = quietAfterNanos;
    }

    /**
     * Notes that the server waits for its disk.
     *
     * @param ranNanos the time since the last call
     */
    public void onWaiting(long chosenUpTo, long nowMissingSlots, long ranNanos) {
        if (chosenUpTo != slot) {
            slot = chosenUpTo;
            quietNanos = 0;
            nanos = 0;
        } else {
            quietNanos = nowMissingSlots > missingSlots ? 0 : quietNanos + ranNanos;
            nanos += quietNanos < quietAfterNanos ? ranNanos : ranNanos / QUIET_SLOWNESS;
        }
        missingSlots = nowMissingSlots;
    }

    public void end() {
        slot = -1;
        nanos = 0;
    }

    public long nanos() {
        return nanos;
    }
}
