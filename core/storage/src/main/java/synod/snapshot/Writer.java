package synod.snapshot;

import synod.kernel.Bytes;

/** Writes one snapshot. The snapshot exists only after {@link #commit} has returned. */
public interface Writer {
    /**
     * Appends state. The reader receives each piece as it was written. Pieces of slightly less than 64 KiB are best.
     */
    void write(Bytes block);

    /** Completes the snapshot, makes it durable and deletes old snapshots. */
    SnapshotInfo commit();

    /** Aborts the snapshot and deletes the temporary file. */
    void abort();
}
