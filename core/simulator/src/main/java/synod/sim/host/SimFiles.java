package synod.sim.host;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import synod.journal.DiskFullException;
import synod.journal.JournalRecord;
import synod.kernel.Bytes;
import synod.replica.Node;
import synod.replica.NodeStorage;
import synod.replica.snapshot.SnapshotTransfers;
import synod.snapshot.SnapshotInfo;

/**
 * Journal and snapshots of one incarnation of a process. This class replaces the server's journal and snapshot threads: one fsync
 * covers all waiting records, and a full disk delays the journal until there is space.
 */
final class SimFiles {
    private static final long ROOM_POLL_NANOS = 100_000_000L;
    private static final int LARGEST_CHUNK = 700;

    /** The event loop writes at most this many records itself, and only if an fsync usually takes less than this time. */
    private static final int SMALL_GROUP = 4;

    private static final long SLOW_NANOS = 1_000_000L;

    /** The latest fsync has one part of this many in the usual duration. */
    private static final int USUAL_WEIGHT = 16;

    /** As in a real server, a trim waits for the records before it. They repeat the promises that it deletes. */
    private record Trim(long belowPosition, long afterPosition) {}

    private final ArrayDeque<Trim> trims = new ArrayDeque<>();
    private final SimProcess process;
    private final SimServer server;
    private final NodeStorage storage;
    private final List<JournalRecord> waiting = new ArrayList<>();
    private long usualFsyncNanos;
    private boolean isSyncing;
    private boolean hasNoRoom;
    private boolean isWriting;

    SimFiles(SimProcess process, NodeStorage storage) {
        this.process = process;
        this.server = process.server;
        this.storage = storage;
    }

    void closeJournal() {
        storage.journal().close();
    }

    /** Makes all records durable, and closes the files. */
    void flushAndClose() {
        waiting.forEach(storage.journal()::append);
        storage.journal().fsync();
        closeJournal();
        abortSnapshot();
    }

    // ---- the journal

    void persist(JournalRecord entry) {
        waiting.add(entry);
    }

    /** Appends all waiting records and starts an fsync, unless one is running. */
    void fsync() {
        if (begin()) {
            process.after(drawFsyncNanos(), () -> {
                force(position -> process.input(node -> node.onDurable(position)));
                fsync();
            });
        }
    }

    /** Appends the waiting records if they are few and the disk is idle and fast. The caller must then call {@link #force}. */
    boolean appendOnLoop() {
        return waiting.size() <= SMALL_GROUP && usualFsyncNanos < SLOW_NANOS && begin();
    }

    private boolean begin() {
        if (isSyncing || hasNoRoom || waiting.isEmpty() || append() == 0) {
            return false;
        }
        isSyncing = true;
        return true;
    }

    long drawFsyncNanos() {
        long nanos = server.machine.fsyncNanos();
        usualFsyncNanos += (nanos - usualFsyncNanos) / USUAL_WEIGHT;
        return nanos;
    }

    /** Ends the running fsync, and reports the durable position. */
    void force(LongConsumer listener) {
        if (server.machine.failsFsync()) {
            server.disk().failNextFsync();
        }
        storage.journal().force(position -> {
            server.owner.onForced(server, position);
            listener.accept(position);
        });
        isSyncing = false;
        trim();
    }

    private void trim() {
        while (!trims.isEmpty()
                && trims.getFirst().afterPosition <= storage.journal().syncedPosition()) {
            storage.journal().trimBelow(trims.removeFirst().belowPosition);
        }
    }

    /** Appends records until the disk is full. The other records wait. Returns the number of appended ones. */
    private int append() {
        int appended = 0;
        try {
            for (JournalRecord entry : waiting) {
                storage.journal().append(entry);
                appended++;
            }
        } catch (DiskFullException e) {
            server.owner.count("disk full during a journal write");
            hasNoRoom = true;
            process.after(ROOM_POLL_NANOS, () -> {
                hasNoRoom = false;
                fsync();
            });
        }
        waiting.subList(0, appended).clear();
        return appended;
    }

    // ---- snapshots

    void beginSnapshot(SnapshotInfo info) {
        server.owner.count("snapshot");
        unlessFull(() -> {
            storage.snapshots().readRest();
            storage.snapshots().begin(info);
            isWriting = true;
        });
    }

    void writeSnapshot(Bytes block) {
        if (isWriting) {
            unlessFull(() -> storage.snapshots().write(block));
        }
    }

    /** Runs a step of writing a snapshot, and aborts the snapshot if the disk is full. */
    private void unlessFull(Runnable work) {
        try {
            work.run();
        } catch (DiskFullException e) {
            server.owner.count("disk full during a snapshot");
            abortSnapshot();
        }
    }

    void commitSnapshot() {
        process.after(server.machine.fsyncNanos(), () -> {
            long[] slot = {0};
            if (isWriting) {
                unlessFull(() -> slot[0] = storage.snapshots().commit());
            }
            if (!isWriting) {
                process.input(Node::onSnapshotAbandoned);
                return;
            }
            isWriting = false;
            storage.journal().fsync();
            trims.addLast(new Trim(
                    storage.snapshots().trimmableBelow(), storage.journal().lastPosition() + waiting.size()));
            trim();
            server.owner.onSnapshotSaved(server, slot[0]);
            process.input(node -> node.onSnapshotSaved(slot[0]));
        });
    }

    void abortSnapshot() {
        if (isWriting) {
            isWriting = false;
            storage.snapshots().abort();
        }
    }

    SnapshotTransfers.Chunk read(long slot, long offset, int max) {
        return storage.snapshots().read(slot, offset, Math.min(max, LARGEST_CHUNK));
    }

    /** @throws DiskFullException if the disk is full */
    SnapshotTransfers.Stored store(long slot, long offset, Bytes bytes) {
        return storage.snapshots().store(slot, offset, bytes);
    }
}
