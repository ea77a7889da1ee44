package synod.replica.disk;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Note;
import synod.replica.Node;
import synod.replica.snapshot.SnapshotNote;
import synod.replica.snapshot.SnapshotTransfers;

/**
 * Source of snapshots for backups. It asks the replica for a new snapshot and reads the file in parts, at the speed of
 * the receiver. All calls and callbacks run on the event loop.
 */
public final class Backups {
    /** Passes an input to the replica. */
    public interface Inputs {
        void take(String kind, long number, Consumer<Node> input);
    }

    /** The steps of {@link SnapshotWork} for a backup. They run later and in order, and the event loop gets their results. */
    public interface Files {
        void hold(long slot, LongConsumer then);

        void read(long slot, long offset, int max, Consumer<SnapshotTransfers.Chunk> then);

        void release(long slot);
    }

    private record Waiting(long slot, Consumer<@Nullable Snapshot> then) {}

    private final Inputs inputs;
    private final Supplier<? extends @Nullable Node> replica;
    private final Supplier<@Nullable Files> disk;
    private final List<Waiting> waiting = new ArrayList<>();
    private final BackupSyncs syncs;
    private long begunZxid;
    private long savedSlot;
    private long savedZxid;

    public Backups(Inputs inputs, Supplier<? extends @Nullable Node> replica, Supplier<@Nullable Files> disk) {
        this.inputs = inputs;
        this.replica = replica;
        this.disk = disk;
        this.syncs = new BackupSyncs(inputs, replica);
    }

    /** Snapshot whose file is kept until {@link #close}. */
    public static final class Snapshot implements AutoCloseable {
        private final Files files;
        private final long slot;
        private final long zxid;
        private final long length;
        private boolean isClosed;

        private Snapshot(Files files, long slot, long zxid, long length) {
            this.files = files;
            this.slot = slot;
            this.zxid = zxid;
            this.length = length;
        }

        /** Returns the zxid of the last change in the snapshot. */
        public long zxid() {
            return zxid;
        }

        /** Returns the length of the file in bytes. */
        public long length() {
            return length;
        }

        /**
         * Reads a part of the file.
         *
         * @param then receives the part later; it is empty if no more can be read. It is not called if this server
         *     reloads its data in the meantime
         */
        public void read(long offset, int max, Consumer<Bytes> then) {
            files.read(slot, offset, max, chunk -> then.accept(chunk.total() == length ? chunk.bytes() : Bytes.EMPTY));
        }

        /** Allows the server to delete the file. */
        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                files.release(slot);
            }
        }
    }

    /**
     * Waits until this server has every write that was acknowledged before now. One that has just been cut off does not know that it
     * lacks some.
     *
     * @param then receives true after a quorum has confirmed it, and false if the wait was given up
     * @return the action that gives up the wait. The caller must run it after its timeout
     */
    public Runnable sync(Consumer<Boolean> then) {
        return syncs.sync(then);
    }

    /**
     * Requests a snapshot of the current state, or of a later one. Without a {@link #sync} before, it can lack acknowledged writes.
     *
     * @param then receives the snapshot later and must close it; null if the disk is full or this server has no state
     */
    public void request(Consumer<@Nullable Snapshot> then) {
        Node node = replica.get();
        if (node == null) {
            then.accept(null);
            return;
        }
        long slot = node.appliedSlot();
        if (slot == savedSlot) {
            hold(then);
            return;
        }
        waiting.add(new Waiting(slot, then));
        inputs.take("snapshot requested", slot, Node::onSnapshotWanted);
    }

    /** Takes a note of the replica. */
    public void onNote(Note note) {
        if (note instanceof SnapshotNote.SnapshotBegun begun) {
            begunZxid = begun.zxid();
        } else if (note instanceof SnapshotNote.SnapshotSaved saved) {
            onSaved(saved.slot(), begunZxid);
        } else if (note instanceof SnapshotNote.SnapshotAbandoned) {
            onAbandoned();
        }
    }

    /** Passes a saved snapshot to the callers that wait for it. */
    private void onSaved(long slot, long zxid) {
        savedSlot = slot;
        savedZxid = zxid;
        for (Waiting each : List.copyOf(waiting)) {
            if (each.slot <= slot) {
                waiting.remove(each);
                hold(each.then);
            }
        }
    }

    /** Tells all waiting callers that there is no snapshot. */
    private void onAbandoned() {
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        for (Waiting each : all) {
            each.then.accept(null);
        }
    }

    /** Forgets the saved snapshot, because its file may be deleted. */
    public void onGivenUp() {
        savedSlot = 0;
        syncs.onGivenUp();
        onAbandoned();
    }

    private void hold(Consumer<@Nullable Snapshot> then) {
        Files files = disk.get();
        if (files == null) {
            then.accept(null);
            return;
        }
        long slot = savedSlot;
        long zxid = savedZxid;
        files.hold(slot, length -> then.accept(length == 0 ? null : new Snapshot(files, slot, zxid, length)));
    }
}
