package synod.sim.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.zab.Record;
import synod.zab.Transaction;

/** Simulated disk: a journal of which only a part is durable. Snapshots are entries of the journal. */
final class ZabDisk {
    /** @param snapshot the state that becomes durable with this entry, or null */
    private record Entry(@Nullable Record written, @Nullable ReplicaState snapshot) {}

    private final List<Entry> entries = new ArrayList<>();
    private ReplicaState newestSnapshot = ReplicaState.EMPTY;
    private int durable;

    // Content of the durable part, for the checker.
    private final TreeMap<Long, Transaction> history = new TreeMap<>();
    private long snapshotZxid;
    private long acceptedEpoch;
    private long currentEpoch;

    void write(@Nullable Record written, @Nullable ReplicaState snapshot) {
        entries.add(new Entry(written, snapshot));
        if (snapshot != null) {
            newestSnapshot = snapshot;
        }
    }

    int size() {
        return entries.size();
    }

    int durable() {
        return durable;
    }

    /** Makes the first {@code size} entries durable. */
    void sync(int size) {
        while (durable < size) {
            Entry entry = entries.get(durable++);
            if (entry.written != null) {
                read(entry.written, entry.snapshot);
            }
        }
    }

    private void read(Record written, @Nullable ReplicaState snapshot) {
        switch (written) {
            case Record.AcceptedEpoch promise -> acceptedEpoch = promise.epoch();
            case Record.CurrentEpoch taken -> currentEpoch = taken.epoch();
            case Record.Configured _ -> {}
            case Record.Appended appended -> add(appended.transaction());
            case Record.Truncated truncated ->
                history.tailMap(truncated.zxid(), false).clear();
            case Record.Replaced replaced -> {
                history.clear();
                snapshotZxid = snapshot == null ? 0 : snapshot.zxid();
                replaced.transactions().forEach(this::add);
            }
        }
    }

    private void add(Transaction transaction) {
        history.put(transaction.zxid(), transaction);
    }

    /** Drops the entries that are not durable, after a loss of power. */
    void dropRest() {
        entries.subList(durable, entries.size()).clear();
        newestSnapshot = ReplicaState.EMPTY;
        for (Entry entry : entries) {
            newestSnapshot = entry.snapshot == null ? newestSnapshot : entry.snapshot;
        }
    }

    /** Returns the newest snapshot. */
    ReplicaState snapshot() {
        return newestSnapshot;
    }

    List<Record> records() {
        List<Record> records = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.written != null) {
                records.add(entry.written);
            }
        }
        return records;
    }

    /** Returns true if a transaction is durable, in the history or in a snapshot that the leader sent. */
    boolean contains(long zxid) {
        return zxid <= snapshotZxid || history.containsKey(zxid);
    }

    /** Returns the durable transactions after a position. */
    Iterable<Long> after(long zxid) {
        return history.tailMap(zxid, false).keySet();
    }

    long acceptedEpoch() {
        return acceptedEpoch;
    }

    long currentEpoch() {
        return currentEpoch;
    }
}
