package synod.replica.snapshot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFullException;
import synod.journal.JournalReader;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.catchup.PeerFiles;
import synod.snapshot.Receiver;
import synod.snapshot.SnapshotInfo;
import synod.snapshot.SnapshotStore;
import synod.snapshot.Writer;

/**
 * The snapshot files behind {@link SnapshotPort}: one that is being written, several that peers read, and one that is
 * being fetched. All calls block. Not thread-safe.
 */
public final class SnapshotTransfers {
    /**
     * A piece of a snapshot file.
     *
     * @param slot of the snapshot
     * @param total the length of the file, in bytes
     * @param bytes the piece; empty if the snapshot is not kept any more, or is unreadable
     */
    public record Chunk(long slot, long total, Bytes bytes) {}

    /**
     * The result of storing a piece that was fetched.
     *
     * @param nextOffset the offset of the next piece
     * @param complete true if the snapshot is complete, checked, and the newest on this disk
     */
    public record Stored(long nextOffset, boolean complete) {}

    private final SnapshotStore store;
    private final PeerFiles peerFiles;
    private @Nullable Writer writer;
    private @Nullable Receiver receiver;
    private boolean isWrongAgain;

    public SnapshotTransfers(SnapshotStore store, JournalReader journal) {
        this.store = store;
        this.peerFiles = new PeerFiles(store, journal);
    }

    /** Returns the files that peers read. */
    public PeerFiles peerFiles() {
        return peerFiles;
    }

    /**
     * Reads the snapshots that were not read at the start, to find out whether they are good. This can take a while.
     *
     * @return the problems of damaged snapshots, for the operator
     */
    public List<String> readRest() {
        return store.readRest();
    }

    /** Begins to write a snapshot. */
    public void begin(SnapshotInfo info) {
        if (writer != null) {
            throw new IllegalStateException("a snapshot is being written already");
        }
        writer = store.begin(info);
    }

    /** Adds a block to the snapshot. */
    public void write(Bytes block) {
        current().write(block);
    }

    /**
     * Makes the snapshot durable.
     *
     * @return its slot
     */
    public long commit() {
        SnapshotInfo info = current().commit();
        writer = null;
        return info.slot();
    }

    /** Deletes the snapshot that is being written. */
    public void abort() {
        current().abort();
        writer = null;
    }

    /** Returns the position below which the journal is not needed any more. */
    public long trimmableBelow() {
        return peerFiles.trimmableBelow();
    }

    /**
     * Reads a piece.
     *
     * @param slot of the snapshot, or 0 for the newest
     */
    public Chunk read(long slot, long offset, int max) {
        Chunk file = withoutBytes(slot);
        return new Chunk(
                file.slot(),
                file.total(),
                store.readChunk(file.slot(), offset, max).orElse(Bytes.EMPTY));
    }

    /** Returns an empty piece. If it has the length of a file, the node takes that file for damaged, and replaces it. */
    public Chunk withoutBytes(long slot) {
        return (slot == 0 ? store.newest() : store.find(slot))
                .map(info -> new Chunk(info.slot(), info.length(), Bytes.EMPTY))
                .orElse(new Chunk(slot, 0, Bytes.EMPTY));
    }

    /** Reads a piece for a peer. The file and the journal after it then stay, even if newer snapshots replace it. */
    public Chunk read(NodeId peer, long slot, long offset, int max) {
        Chunk chunk = read(slot, offset, max);
        peerFiles.keepSnapshot(peer, chunk.slot());
        return chunk;
    }

    /**
     * Keeps a snapshot file until {@link #release}, even if newer ones replace it.
     *
     * @return the length of the file, in bytes; 0 if the snapshot is not kept any more
     */
    public long hold(long slot) {
        return store.hold(slot).map(SnapshotInfo::length).orElse(0L);
    }

    /** See {@link SnapshotPort#markWrongState}. */
    public void markWrongState(long slot) {
        isWrongAgain = slot > 0 && store.wrongSlot() > 0;
        store.markWrongState(slot);
    }

    /** Returns true if the state was found wrong before an earlier repair had succeeded. */
    public boolean isWrongAgain() {
        return isWrongAgain;
    }

    /** Ends one {@link #hold}. */
    public void release(long slot) {
        store.release(slot);
    }

    /**
     * Stores a piece that a peer sent. The last piece completes the snapshot and makes it the newest.
     *
     * @param total the length of the peer's file
     */
    public Stored store(long slot, long offset, long total, Bytes bytes) {
        Receiver current = receiver;
        if (current == null || current.slot() != slot) {
            current = store.receive(slot);
            receiver = current;
        }
        try {
            current.accept(offset, bytes);
            if (current.isComplete()) {
                // Keep the journal: the snapshot of another server does not replace this server's own records.
                current.install(store.trimmableBelow());
                receiver = null;
                return new Stored(current.nextOffset(), true);
            }
            if (current.nextOffset() >= total) {
                // A damaged length lets a block wait for bytes beyond the end. A new receiver has only the good blocks.
                current.close();
                receiver = null;
                current = store.receive(slot);
                receiver = current;
            }
            return new Stored(current.nextOffset(), false);
        } catch (DiskFullException e) {
            // The receiver has counted a block that is not in the file. The next one continues after the blocks that
            // are there.
            current.close();
            receiver = null;
            throw e;
        }
    }

    private Writer current() {
        if (writer == null) {
            throw new IllegalStateException("no snapshot is being written");
        }
        return writer;
    }
}
