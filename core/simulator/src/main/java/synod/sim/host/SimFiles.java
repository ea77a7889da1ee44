package synod.sim.host;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFailureException;
import synod.journal.DiskFullException;
import synod.journal.JournalRecord;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.multipaxos.Entry;
import synod.replica.Node;
import synod.replica.NodeStorage;
import synod.replica.disk.JournalGrowth;
import synod.replica.disk.JournalQueue;
import synod.replica.disk.JournalWriter;
import synod.replica.disk.SnapshotEvents;
import synod.replica.disk.SnapshotWork;
import synod.replica.paxos.PaxosReplica;

/**
 * Journal and snapshots of one incarnation of a process. It drives the {@link JournalWriter} and the {@link SnapshotWork} of a server with
 * virtual time, in the place of their threads.
 */
final class SimFiles implements JournalQueue, SnapshotEvents, SnapshotWork.Problems {
    private final JournalWriter journal;
    final SnapshotWork snapshots;

    private final ArrayDeque<Object> queue = new ArrayDeque<>();
    private final ArrayDeque<Consumer<PaxosReplica>> stored = new ArrayDeque<>();
    private final SimProcess process;
    private final SimServer server;
    private final NodeStorage storage;

    /** True if the writer goes on during each fsync. */
    boolean writesAhead;

    /** The fsync that runs beside the writer. */
    private @Nullable Runnable fsync;

    /** True during an fsync, and while the writer waits. */
    private boolean isBusy;

    /** The position that the node assumes for its last record. */
    private long persisted;

    SimFiles(SimProcess process, NodeStorage storage, long growthBytes) {
        this.process = process;
        this.server = process.server;
        this.storage = storage;
        this.persisted = storage.journal().lastPosition();
        // A simulated server has a fixed interval, and does not watch its free space.
        JournalGrowth growth = new JournalGrowth(growthBytes, () -> {});
        this.journal = new JournalWriter(storage.journal(), queue, growth, () -> process.input(Node::onJournalFull));
        this.snapshots = new SnapshotWork(storage.snapshots(), this, this, () -> server.owner.syncHistory(server));
    }

    /** Makes all records durable, and closes the files. */
    void close() {
        endFsync(position -> {});
        while (!queue.isEmpty()) {
            if (!journal.append(true)) {
                throw Objects.requireNonNull(journal.fullDisk());
            }
        }
        storage.journal().close();
        snapshots.abort();
    }

    // ---- the journal

    void persist(JournalRecord entry) {
        persisted++;
        journal.persist(entry);
    }

    @Override
    public void trimBelow(long position) {
        journal.trimBelow(position);
    }

    @Override
    public void onSnapshotBegun() {
        journal.onSnapshotBegun();
    }

    @Override
    public void onSnapshotEnded() {
        journal.onSnapshotEnded();
    }

    /** Begins the next group, unless one is being written. */
    @Override
    public void flush() {
        if (writesAhead) {
            writeAhead();
            return;
        }
        if (isBusy || queue.isEmpty()) {
            return;
        }
        isBusy = true;
        boolean isWhole = journal.append(false);
        if (queue.isEmpty() && storage.journal().lastPosition() != persisted) {
            throw new ViolationException(server + " has given " + persisted + " records to a journal that has "
                    + storage.journal().lastPosition());
        }
        if (journal.records() == 0) {
            endGroup(isWhole);
            return;
        }
        process.after(drawFsyncNanos(), () -> {
            force(position -> process.input(node -> node.onDurable(position)));
            endGroup(isWhole);
        });
    }

    private void writeAhead() {
        boolean isWhole = journal.append(false);
        Runnable begun = journal.writeAhead(position -> {
            server.owner.onWritten(server, position);
            process.input(node -> node.onWritten(position));
        });
        if (begun != null) {
            fsync = begun;
            process.after(drawFsyncNanos(), () -> {
                endFsync(position -> process.input(node -> node.onDurable(position)));
                writeAhead();
            });
        }
        boolean mustWait = journal.endGroup(isWhole);
        if (!queue.isEmpty() && !isBusy) {
            isBusy = true;
            process.after(mustWait ? JournalWriter.RETRY_NANOS : 0, this::resume);
        }
    }

    private void endFsync(LongConsumer listener) {
        Runnable running = fsync;
        fsync = null;
        if (running != null) {
            sync(listener, told -> {
                running.run();
                journal.endFsync(told);
            });
        }
    }

    private void endGroup(boolean isWhole) {
        if (!journal.endGroup(isWhole)) {
            resume();
        } else {
            server.owner.count(
                    journal.fullDisk() == null ? "journal waits for a snapshot" : "disk full during a journal write");
            process.after(JournalWriter.RETRY_NANOS, this::resume);
        }
    }

    boolean isFull() {
        return journal.fullDisk() != null;
    }

    private void resume() {
        isBusy = false;
        flush();
    }

    /** Returns true if the event loop has appended records. It must then call {@link #force} before anything else. */
    boolean appendOnLoop() {
        if (writesAhead || isBusy || !journal.fitsLoop()) {
            return false;
        }
        journal.appendOnLoop();
        return journal.records() > 0;
    }

    long drawFsyncNanos() {
        long nanos = server.machine.fsyncNanos();
        journal.onFsync(nanos);
        return nanos;
    }

    /** Ends the running fsync, and reports the durable position. */
    void force(LongConsumer listener) {
        sync(listener, journal::force);
    }

    private void sync(LongConsumer listener, Consumer<LongConsumer> work) {
        if (server.machine.failsFsync()) {
            server.disk().failNextFsync();
        }
        try {
            work.accept(position -> {
                server.owner.onForced(server, position);
                listener.accept(position);
            });
        } catch (DiskFullException full) {
            // A disk that loses writes can also lose those that took the space.
            if (server.mayLoseDisk()) {
                throw full;
            }
            throw new ViolationException(server + " has appended a record without space for it: " + full.getMessage());
        }
    }

    // ---- snapshots

    @Override
    public void onBlockWritten() {
        process.answerLater(Node::onSnapshotBlockWritten);
    }

    @Override
    public void onSaved(long slot, long trimBelow) {
        server.owner.onSnapshotSaved(server, slot);
        process.input(node -> process.turns.onSnapshotSaved(node, slot, trimBelow));
    }

    @Override
    public void onAbandoned() {
        process.input(process.turns::onSnapshotAbandoned);
    }

    @Override
    public void onChunkRead(NodeId forPeer, long slot, long offset, long total, Bytes bytes) {
        process.answerLater(node -> ((PaxosReplica) node).onSnapshotChunkRead(forPeer, slot, offset, total, bytes));
    }

    @Override
    public void onJournalRead(NodeId reader, long firstSlot, List<Entry> entries) {
        process.answerLater(node -> ((PaxosReplica) node).onJournalRead(reader, firstSlot, entries));
    }

    @Override
    public void onChunkStored(long slot, long nextOffset, boolean isComplete) {
        // One thread stores the pieces, so its answers keep their order.
        stored.addLast(node -> node.onSnapshotChunkStored(slot, nextOffset, isComplete));
        process.answerLater(node -> stored.removeFirst().accept((PaxosReplica) node));
    }

    @Override
    public void onDamaged(String snapshot) {
        server.owner.trace(server.id, "finds " + snapshot);
    }

    @Override
    public void onFull(DiskFullException cause) {
        server.owner.count("disk full during a snapshot");
    }

    @Override
    public void onUnreadable(String reader, DiskFailureException cause) {
        server.owner.trace(server.id, "cannot read a snapshot for " + reader + ": " + cause.getMessage());
    }
}
