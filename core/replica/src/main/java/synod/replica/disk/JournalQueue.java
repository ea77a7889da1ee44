package synod.replica.disk;

/** The side of a {@link JournalWriter} that the event loop sees. An implementation also wakes the thread that writes. */
public interface JournalQueue {
    /** Deletes the records below a position after the records added earlier are durable. */
    void trimBelow(long position);

    /** A snapshot begins after the records that were added so far. */
    void onSnapshotBegun();

    /** The snapshot was saved or given up. */
    void onSnapshotEnded();

    /** Begins to write the waiting records. */
    void flush();
}
