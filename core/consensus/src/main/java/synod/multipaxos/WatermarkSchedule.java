package synod.multipaxos;

/** Chooses the moments at which a record of the watermark delays no write: together with an accepted value, or when the log is idle. */
final class WatermarkSchedule {
    private static final long BUSY_NANOS = 100_000_000L;

    /** No round number, so that the fsync does not meet each write of a periodic client. */
    private static final long IDLE_NANOS = 2_300_000_000L;

    private long lastSlot;
    private long acceptedAt = Progress.NEVER;
    private long recordedAt = Progress.NEVER;

    /**
     * Returns true if the caller must record the watermark now. Due after each event.
     *
     * @param lastAccepted the highest slot with a value
     */
    boolean isDue(long now, long lastAccepted, boolean isWanted) {
        boolean hasAccepted = lastAccepted > lastSlot;
        lastSlot = lastAccepted;
        acceptedAt = hasAccepted ? now : acceptedAt;
        boolean isDue = isWanted
                && (hasAccepted
                        ? now - recordedAt >= BUSY_NANOS
                        : now - Math.max(acceptedAt, recordedAt) >= IDLE_NANOS);
        recordedAt = isDue ? now : recordedAt;
        return isDue;
    }
}
