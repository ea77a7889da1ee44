package synod.replica.catchup;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.Entry;
import synod.multipaxos.Event;
import synod.multipaxos.JournalNote;
import synod.multipaxos.PaxosSettings;

/** Carries out the orders of the log to read its journal. It decides which records have chosen values, and how long their files stay. */
public final class JournalSource {
    /** Files are kept this long for a silent peer. After a snapshot, it is silent until it has loaded the snapshot. */
    private static final long KEPT_AFTER_SNAPSHOT_NANOS = 600_000_000_000L;

    private static final long KEPT_AFTER_PAGE_NANOS = 60_000_000_000L;

    /** A snapshot disconnects the clients of its receiver. So it must replace at least this many tails, and twice its own length. */
    private static final int TAILS_FOR_SNAPSHOT = 8;

    /** A value that this server has failed to read so often counts as lost. */
    private static final int OWN_READ_ATTEMPTS = 3;

    private final NodeId self;
    private final PaxosSettings settings;
    private final JournalIndex index;
    private final CatchUpPort disk;
    private final Consumer<Note> notes;

    /** The slot of the snapshot from which this server has started. Up to there, the journal may have values that were not chosen. */
    private final long startSlot;

    /** The time until which the disk keeps files for a peer. */
    private final TreeMap<NodeId, Long> keptUntil = new TreeMap<>();

    /** The readers whose first record may not be durable. */
    private final TreeSet<NodeId> early = new TreeSet<>();

    private long snapshotSlot;
    private long snapshotBytes;

    /** The slot at which the replay has last stalled, and the number of its failed reads. */
    private long unreadSlot;

    private int failedReads;

    public JournalSource(
            NodeId self,
            PaxosSettings settings,
            JournalIndex index,
            long startSlot,
            CatchUpPort disk,
            Consumer<Note> notes) {
        this.self = self;
        this.settings = settings;
        this.index = index;
        this.startSlot = startSlot;
        this.snapshotSlot = startSlot;
        this.disk = disk;
        this.notes = notes;
    }

    /**
     * Passes an order to the disk. Returns false if the journal has nothing for it.
     *
     * @param durable the position up to which the journal is durable
     */
    public boolean read(JournalNote.Read order, long durable) {
        long first = order.firstSlot();
        if (order.isFirst() && isSnapshotBetter(first)) {
            return false;
        }
        // A peer only gets delivered slots, and this run has written or read the chosen value of each one after its
        // start.
        boolean isDelivered = first > startSlot && !order.reader().equals(self);
        long last = isDelivered ? order.lastSlot() : Math.min(order.lastSlot(), index.recordedUpTo(first));
        JournalRead read = index.read(first, last, order.maxBytes(), durable);
        if (read == null) {
            return false;
        }
        if (!index.isDurable(first, durable)) {
            early.add(order.reader());
        }
        disk.readJournal(order.reader(), read);
        return true;
    }

    private boolean isSnapshotBetter(long slot) {
        // After bin/synod detach, the journal begins with the slots of another ensemble. They give other results in
        // this one.
        return slot <= snapshotSlot
                && (slot == 1
                        || index.bytes(slot, snapshotSlot)
                                > Math.max(TAILS_FOR_SNAPSHOT * settings.retainedBytes(), 2 * snapshotBytes));
    }

    /** Takes the answer of the disk, and returns it as an event for the log. */
    public Event onRead(long now, NodeId reader, long firstSlot, List<Entry> entries) {
        if (reader.equals(self)) {
            // The snapshot of the start keeps these records.
            disk.releaseFiles(self);
            if (entries.isEmpty()) {
                failedReads = firstSlot == unreadSlot ? failedReads + 1 : 1;
                unreadSlot = firstSlot;
                notes.accept(new CatchUpNote.Unreadable(firstSlot));
            }
        } else if (!entries.isEmpty() && keptUntil.put(reader, now + KEPT_AFTER_PAGE_NANOS) == null) {
            notes.accept(new CatchUpNote.ServedFromJournal(reader, firstSlot));
        }
        return new Event.JournalRead(reader, firstSlot, entries, early.remove(reader));
    }

    /** Returns true if the replay has failed to read a slot, and the error may still be transient. */
    public boolean awaitsRetry(long slot) {
        return slot == unreadSlot && failedReads < OWN_READ_ATTEMPTS;
    }

    /** Notes the slot and the length of the newest snapshot. */
    public void onSnapshot(long slot, long bytes) {
        snapshotSlot = Math.max(snapshotSlot, slot);
        snapshotBytes = bytes;
    }

    /** Notes that a peer reads a snapshot, for which the disk keeps files. */
    public void onSnapshotRead(long now, NodeId peer) {
        keptUntil.put(peer, now + KEPT_AFTER_SNAPSHOT_NANOS);
    }

    /** Frees the files of silent peers. Only the next snapshot deletes them, so a call before each snapshot is enough. */
    public void releaseUnused(long now) {
        for (NodeId peer : List.copyOf(keptUntil.keySet())) {
            if (now >= keptUntil.getOrDefault(peer, now)) {
                release(peer);
            }
        }
    }

    /** Frees the files of a peer that has caught up. */
    public void release(NodeId peer) {
        if (keptUntil.remove(peer) != null) {
            disk.releaseFiles(peer);
        }
    }
}
