package synod.replica.disk;

/**
 * The growth of the journal since the start of the last snapshot. On a small disk, the journal must not outrun the snapshot that
 * allows it to be trimmed. So it waits if it has grown by a whole interval while that snapshot is being written.
 *
 * <p>For the event loop only, except {@link #mustWait}.
 */
public final class JournalGrowth {
    /** The listener is called this many times in an interval. */
    private static final int STEPS = 8;

    /** The header of a record, approximately. */
    public static final int RECORD_BYTES = 64;

    private final Runnable listener;
    private volatile long intervalBytes;
    private long bytesSinceSnapshot;
    private long bytesSinceReport;
    private long begun;
    private volatile long ended;

    /**
     * @param intervalBytes the first value of {@link #limitTo}
     * @param listener runs for each eighth of an interval, inside a step of the node. So it must not call the node
     */
    public JournalGrowth(long intervalBytes, Runnable listener) {
        this.intervalBytes = intervalBytes;
        this.listener = listener;
    }

    /** Sets the bytes that the journal may grow between two snapshots, and during one. */
    public void limitTo(long bytes) {
        intervalBytes = bytes;
    }

    /** Returns the bytes that were added to the journal since the last snapshot began. */
    public long bytesSinceSnapshot() {
        return bytesSinceSnapshot;
    }

    void onRecord(int bodyBytes) {
        bytesSinceSnapshot += bodyBytes + RECORD_BYTES;
        bytesSinceReport += bodyBytes + RECORD_BYTES;
        if (bytesSinceReport >= intervalBytes / STEPS) {
            bytesSinceReport = 0;
            listener.run();
        }
    }

    /** Returns the number of the new snapshot. */
    long onSnapshotBegun() {
        bytesSinceSnapshot = 0;
        return ++begun;
    }

    /** The snapshot was saved or given up. */
    void onSnapshotEnded() {
        ended = begun;
    }

    /** Returns true if a journal that has written this many bytes since the start of a snapshot must wait for its end. */
    boolean mustWait(long snapshot, long writtenBytes) {
        return snapshot > ended && writtenBytes >= intervalBytes;
    }
}
