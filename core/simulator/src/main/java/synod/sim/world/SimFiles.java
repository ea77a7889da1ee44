package synod.sim.world;

import java.util.ArrayList;
import java.util.List;
import synod.journal.DiskFullException;
import synod.journal.JournalRecord;
import synod.kernel.Bytes;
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

    private final World world;
    private final SimNode node;
    private final NodeStorage storage;
    private final List<JournalRecord> waiting = new ArrayList<>();
    private boolean isSyncing;
    private boolean hasNoRoom;
    private boolean isWriting;
    private boolean isOver;

    SimFiles(World world, SimNode node, NodeStorage storage) {
        this.world = world;
        this.node = node;
        this.storage = storage;
    }

    /** Cancels all pending work because the process has ended. */
    void end() {
        isOver = true;
    }

    void closeJournal() {
        storage.journal().close();
    }

    private void after(long nanos, Runnable work) {
        world.timeline().after(nanos, () -> {
            if (!isOver) {
                node.guarded(work);
            }
        });
    }

    // ---- the journal

    void persist(JournalRecord entry) {
        waiting.add(entry);
    }

    /** Appends all waiting records and starts an fsync, unless one is running. */
    void fsync() {
        if (isSyncing || hasNoRoom || waiting.isEmpty()) {
            return;
        }
        if (append() == 0) {
            return;
        }
        isSyncing = true;
        after(world.drawFsyncNanos(), () -> {
            if (world.drawFailedFsync()) {
                node.disk().failNextFsync();
            }
            storage.journal().force(position -> {
                world.checker().onForced(node, position);
                node.input(replica -> replica.onDurable(position));
            });
            isSyncing = false;
            fsync();
        });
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
            world.count("disk full during a journal write");
            hasNoRoom = true;
            after(ROOM_POLL_NANOS, () -> {
                hasNoRoom = false;
                fsync();
            });
        }
        waiting.subList(0, appended).clear();
        return appended;
    }

    // ---- snapshots

    void beginSnapshot(SnapshotInfo info) {
        world.count("snapshot");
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
            world.count("disk full during a snapshot");
            abortSnapshot();
        }
    }

    void commitSnapshot() {
        after(world.drawFsyncNanos(), () -> {
            long[] slot = {0};
            if (isWriting) {
                unlessFull(() -> slot[0] = storage.snapshots().commit());
            }
            if (!isWriting) {
                node.input(replica -> replica.onSnapshotAbandoned());
                return;
            }
            isWriting = false;
            storage.journal().fsync();
            // Records that were persisted after the start of the snapshot may not be in the journal yet.
            long durable = storage.journal().syncedPosition() + 1;
            storage.journal().trimBelow(Math.min(storage.snapshots().trimmableBelow(), durable));
            world.checker().onSnapshotSaved(node, slot[0]);
            node.input(replica -> replica.onSnapshotSaved(slot[0]));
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
