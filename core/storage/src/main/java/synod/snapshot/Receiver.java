package synod.snapshot;

import synod.kernel.Bytes;

/** Receives a snapshot from a peer, in chunks of the file. The transfer continues after a restart. */
public interface Receiver extends AutoCloseable {
    /** The result of receiving a chunk. */
    enum Verdict {
        /** The chunk is stored. Ask for {@link #nextOffset()} next. */
        TAKEN,
        /** The chunk does not begin at {@link #nextOffset()}. Nothing changed. */
        OUT_OF_PLACE,
        /** A block is damaged or belongs to another file. Everything received was deleted, and the next offset is 0. */
        DAMAGED
    }

    /** Returns the slot of the snapshot. */
    long slot();

    /** Returns the offset of the next chunk. */
    long nextOffset();

    /**
     * Stores a chunk of the sender's file.
     *
     * @throws synod.journal.UnusableFormatException if the sender writes a newer format than this server reads
     */
    Verdict accept(long offset, Bytes chunk);

    /** Returns true if the whole file was received and is good. */
    boolean isComplete();

    /**
     * Makes the complete snapshot durable, as the newest one of this store.
     *
     * @param journalPosition the first position of this server's journal that is needed together with the snapshot
     * @throws IllegalStateException if the snapshot is not complete
     */
    SnapshotInfo install(long journalPosition);

    /** Closes the file. A later {@link SnapshotStore#receive} continues after the checked part. */
    @Override
    void close();
}
