package synod.replica.catchup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.journal.JournalReader;
import synod.journal.JournalRecord;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.multipaxos.Entry;
import synod.replica.wire.peer.RecordCodec;
import synod.replica.wire.peer.ValueCodec;
import synod.snapshot.SnapshotInfo;
import synod.snapshot.SnapshotStore;

/**
 * Reads chosen values from the journal, and keeps the files that peers are reading: a snapshot, and the journal after it. Otherwise a slow
 * transfer would never end under load. The disk needs its space first. All calls block. Not thread-safe.
 */
public final class PeerFiles {
    /** The journal is kept up to this length, or up to {@link #KEPT_SNAPSHOTS} times the length of a snapshot. */
    private static final long KEPT_BYTES = 1L << 30;

    private static final int KEPT_SNAPSHOTS = 4;

    /** The snapshots that may still have to be written: the second one, the next one, and a backup. */
    private static final int SPARE_SNAPSHOTS = 3;

    /** @param snapshot its slot; 0 if the reader needs only the journal */
    private record Hold(long snapshot, long position) {}

    private final SnapshotStore store;
    private final JournalReader journal;
    private final TreeMap<NodeId, Hold> holds = new TreeMap<>();

    public PeerFiles(SnapshotStore store, JournalReader journal) {
        this.store = store;
        this.journal = journal;
    }

    /**
     * Returns the values of an order up to the first one that is unreadable.
     *
     * @throws synod.journal.DiskFailureException if the disk fails
     */
    public List<Entry> read(NodeId reader, JournalRead read) {
        Page page = new Page(read);
        try (JournalReader.Cursor cursor = journal.open()) {
            for (JournalRead.Run run : read.runs()) {
                if (page.next != run.firstSlot() || page.isFull) {
                    break;
                }
                page.run = run;
                cursor.read(run.firstPosition(), run.lastPosition(), page);
            }
        }
        // A peer keeps asking for trimmed slots while it fetches a snapshot.
        if (!page.entries.isEmpty()) {
            release(reader);
            holds.put(reader, new Hold(0, read.runs().get(0).firstPosition()));
        }
        return page.entries;
    }

    /** Collects the values of one order. */
    private static final class Page implements JournalReader.Receiver {
        final List<Entry> entries = new ArrayList<>();
        JournalRead.Run run;
        long next;
        long room;
        boolean isFull;

        Page(JournalRead read) {
            this.run = read.runs().get(0);
            this.next = read.firstSlot();
            this.room = read.maxBytes();
        }

        @Override
        public boolean wants(int kind, long slot, long round, int node) {
            return kind == RecordCodec.ACCEPTED
                    && slot == next
                    && round == run.ballot().round()
                    && node == run.ballot().node();
        }

        @Override
        public boolean take(JournalRecord record) {
            Entry entry;
            try {
                entry = new Entry(next, run.ballot(), ValueCodec.decode(record.body()));
            } catch (MalformedBytesException e) {
                throw new IllegalStateException("the journal has a good record without a value for slot " + next, e);
            }
            room -= entry.weight();
            if (room >= 0 || entries.isEmpty()) {
                entries.add(entry);
                next++;
            }
            isFull = room <= 0;
            return !isFull && next <= run.lastSlot();
        }
    }

    /** Keeps the snapshot of this slot for a peer, if it exists, in the place of its earlier files. */
    public void keepSnapshot(NodeId reader, long slot) {
        SnapshotInfo held = store.hold(slot).orElse(null);
        if (held != null) {
            release(reader);
            holds.put(reader, new Hold(slot, held.journalPosition()));
        }
    }

    /** Stops keeping files for a reader. The next snapshot deletes them. */
    public void release(NodeId reader) {
        Hold hold = holds.remove(reader);
        if (hold != null && hold.snapshot > 0) {
            store.release(hold.snapshot);
        }
    }

    /** Returns the position below which neither a snapshot nor a reader needs the journal. Gives up the readers that need too much. */
    public long trimmableBelow() {
        long own = store.trimmableBelow();
        long position = own;
        for (Map.Entry<NodeId, Hold> hold : new TreeMap<>(holds).entrySet()) {
            long held = hold.getValue().position;
            if (held < own && !hasRoomFor(journal.bytesBetween(held, own))) {
                release(hold.getKey());
            } else {
                position = Math.min(position, held);
            }
        }
        return position;
    }

    private boolean hasRoomFor(long bytes) {
        long snapshot = store.newest().map(SnapshotInfo::length).orElse(0L);
        return bytes <= Math.max(KEPT_BYTES, KEPT_SNAPSHOTS * snapshot)
                && 2 * bytes + SPARE_SNAPSHOTS * snapshot <= journal.freeBytes();
    }
}
