package synod.replica.zab;

import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.SnapshotSection;
import synod.replica.snapshot.SnapshotInterval;
import synod.replica.snapshot.SnapshotNote;
import synod.replica.snapshot.SnapshotSettings;
import synod.snapshot.SnapshotInfo;
import synod.zab.Record;
import synod.zab.ZabSettings;

/**
 * The journal and the snapshots of a server that uses ZAB. Messages wait here for the records before them.
 *
 * <p><b>State from the leader.</b> It replaces the history, and a crash must leave either the old one or the new one. The
 * blocks go into a snapshot file as they arrive. When the history is complete, a record with the transactions after the
 * snapshot goes into the journal. When it is durable, the snapshot is completed: from then on, a restart uses both. Every
 * later record and message waits for that. A last record confirms it, so that a restart without this snapshot detects the loss.
 */
final class ZabStorage {
    /**
     * Kind of the record that confirms a snapshot from the leader. Its number is the position of the {@link Record.Replaced}, or 0
     * for the snapshot with which a new folder begins.
     */
    static final int INSTALLED = 48;

    private static final int MAX_PENDING_BLOCKS = 8;

    private final ZabPorts ports;
    private final SnapshotSettings settings;
    private final ZabMemory memory;
    private final SnapshotInterval interval;

    private final ZabJournal journal;

    /** The memory of each block that is not written, and their sum. */
    private final ArrayDeque<Long> blockBytes = new ArrayDeque<>();

    private long unwrittenBlockBytes;

    /** The memory of the transactions that were applied between the starts of the last saved and the running snapshot. */
    private long unsavedBytes;

    /** Position of the record that replaces the history; 0 if none is waiting for its snapshot. */
    private long replacedAt;

    private boolean isCommitting;

    /** Everything that waits for the completion of a snapshot, in this order. */
    private final ArrayDeque<Runnable> later = new ArrayDeque<>();

    private boolean isResuming;

    private boolean isReceiving;
    private @Nullable SnapshotSection section;
    private boolean isSaving;
    private boolean isWanted;
    private long snapshotSlot;
    private long snapshotZxid;

    private long transactions;
    private long bytesSince;

    /**
     * @param position the position of the last durable record
     * @param coin spreads the times at which the servers of an ensemble take their snapshots
     */
    ZabStorage(ZabPorts ports, SnapshotSettings settings, ZabMemory memory, long position, long coin) {
        this.memory = memory;
        this.ports = ports;
        this.settings = settings;
        this.interval = new SnapshotInterval(settings, 0, coin);
        this.journal = new ZabJournal(ports, position);
    }

    /** Returns a new watch on the journal. */
    JournalStall watchJournal(ZabSettings zab) {
        return new JournalStall(journal, zab, memory);
    }

    /** Remembers a record that was read at the start. */
    void restore(long position, Record entry) {
        journal.remember(position, entry);
    }

    /** Remembers the position of a record whose snapshot is not confirmed; 0 for none. */
    void restoreUnconfirmed(long position) {
        journal.restoreUnconfirmed(position);
    }

    /** Writes that confirmation. Call it before each step of the core, because a start cannot write records itself. */
    void confirmRestored() {
        long position = journal.takeUnconfirmed();
        if (position != 0) {
            journal.write(INSTALLED, position, Bytes.EMPTY);
        }
    }

    // Journal.

    void persist(Record entry) {
        if (mustWait()) {
            later.addLast(() -> persist(entry));
            return;
        }
        journal.persist(entry);
        if (entry instanceof Record.Replaced) {
            if (!isReceiving) {
                throw new InvariantViolationException("the leader has not sent its state");
            }
            isReceiving = false;
            replacedAt = journal.written();
        }
    }

    /** Sends a message when everything before it is durable. */
    void send(Runnable message) {
        if (mustWait()) {
            later.addLast(() -> send(message));
        } else {
            journal.send(message);
        }
    }

    void onDurable(long position) {
        journal.onDurable(position);
        if (replacedAt != 0 && journal.durable() >= replacedAt && !isCommitting) {
            isCommitting = true;
            ports.commitSnapshot();
        }
    }

    /**
     * Returns true if this server must take no more transactions or state for now. The disk ends this condition: it writes the
     * records, or completes a snapshot.
     */
    boolean isBehind() {
        return unwrittenBytes() >= memory.unwrittenBytes()
                || mustWait()
                || (isRunning() && unsavedBytes + bytesSince >= memory.replayBytes());
    }

    /** Returns the memory of the records and received blocks that wait for the disk. */
    long unwrittenBytes() {
        return journal.unwrittenBytes() + unwrittenBlockBytes;
    }

    private boolean mustWait() {
        return replacedAt != 0 || (!later.isEmpty() && !isResuming);
    }

    private void resume() {
        isResuming = true;
        while (!later.isEmpty() && replacedAt == 0) {
            later.removeFirst().run();
        }
        isResuming = false;
    }

    // State from the leader.

    /** A leader begins to send its state. */
    void beginReceiving(long zxid, EpochLineage lineage) {
        if (isSaving || mustWait()) {
            later.addLast(() -> beginReceiving(zxid, lineage));
            return;
        }
        abortSnapshot();
        isReceiving = true;
        ports.beginReceivedSnapshot(prepare(
                new ZabSnapshotHeader(ZabSnapshotHeader.Format.RECEIVED, zxid, lineage), journal.written() + 1));
    }

    void receive(Bytes block) {
        if (mustWait()) {
            later.addLast(() -> receive(block));
        } else {
            write(block);
        }
    }

    private void write(Bytes block) {
        // The blocks of an own snapshot have their own limit, and must not stop the transactions.
        blockBytes.addLast(isReceiving ? ZabMemory.cost(block.length()) : 0);
        unwrittenBlockBytes += blockBytes.getLast();
        ports.writeSnapshot(block);
    }

    /** The connection to the leader has ended. What it has sent is useless, unless its history is complete. */
    void endReceiving() {
        if (mustWait()) {
            later.addLast(this::endReceiving);
        } else if (isReceiving) {
            isReceiving = false;
            ports.abortSnapshot();
        }
    }

    private SnapshotInfo prepare(ZabSnapshotHeader header, long firstPosition) {
        snapshotSlot = journal.written() + 1;
        snapshotZxid = header.zxid();
        journal.repeatStandingRecords();
        return SnapshotInfo.of(snapshotSlot, firstPosition, header.encode());
    }

    // Own snapshots.

    void want() {
        isWanted = true;
    }

    boolean isRunning() {
        return section != null || isSaving;
    }

    /** Returns true if there is more to write and the disk takes it. */
    boolean canAdvance() {
        return section != null && journal.isRepetitionDurable() && blockBytes.size() < MAX_PENDING_BLOCKS;
    }

    /** A transaction was applied. */
    void onApplied(int bytes) {
        transactions++;
        interval.onApplied(bytes);
        bytesSince += ZabMemory.cost(bytes);
    }

    /** Returns true if it is time for a snapshot and none is being written. */
    boolean isDue(long now) {
        boolean isIdle = !isRunning() && !isReceiving && !mustWait();
        // A restart loads all transactions after the snapshot, so their memory limits the interval for any tree.
        return isIdle
                && (isWanted || interval.isOver(now, transactions, false) || bytesSince >= memory.replayBytes() / 2);
    }

    /** Begins a snapshot of the state after this transaction. */
    void begin(long now, long zxid, EpochLineage lineage, SnapshotSection state) {
        isWanted = false;
        interval.onBegun(now, transactions);
        unsavedBytes = bytesSince;
        bytesSince = 0;
        ports.beginSnapshot(
                prepare(new ZabSnapshotHeader(ZabSnapshotHeader.Format.OWN, zxid, lineage), journal.forgetUpTo(zxid)));
        ports.note(new SnapshotNote.SnapshotBegun(snapshotSlot, zxid));
        section = state;
    }

    /** Writes the next slice of the snapshot. */
    void advance(long now) {
        if (isRunning()) {
            interval.onRunning(now);
        }
        if (section != null) {
            interval.writeSlices(1, this::canAdvance, this::writeSlice);
        }
    }

    private void writeSlice(int items) {
        boolean isComplete = Objects.requireNonNull(section).write(items, block -> {
            interval.onWritten(block.length());
            write(block);
        });
        if (isComplete) {
            section = null;
            isSaving = true;
            ports.commitSnapshot();
        }
    }

    /** Gives up the snapshot that is being written, because the state is about to be replaced. */
    private void abortSnapshot() {
        SnapshotSection current = section;
        if (current != null) {
            // The tree stays in use if the transfer breaks off. It starts no other snapshot before this one has ended.
            boolean isComplete = false;
            while (!isComplete) {
                isComplete = current.write(settings.sliceItems(), block -> {});
            }
            section = null;
            ports.abortSnapshot();
        }
    }

    void onBlockWritten() {
        unwrittenBlockBytes -= blockBytes.removeFirst();
    }

    /**
     * A snapshot is durable.
     *
     * @return the last transaction in it if it is an own one, or -1
     */
    long onSaved(long slot) {
        if (isCommitting && slot == snapshotSlot) {
            long confirmed = replacedAt;
            replacedAt = 0;
            isCommitting = false;
            journal.write(INSTALLED, confirmed, Bytes.EMPTY);
            resume();
            return -1;
        }
        long saved = snapshotZxid;
        isSaving = false;
        ports.note(new SnapshotNote.SnapshotSaved(slot));
        resume();
        return saved;
    }

    void onAbandoned() {
        if (isCommitting) {
            // The core has the new history, but the disk has the old one. Start again from the disk.
            ports.reopen(false);
            return;
        }
        isSaving = false;
        ports.note(new SnapshotNote.SnapshotAbandoned(snapshotSlot));
        resume();
    }
}
