package synod.replica.paxos;

import synod.multipaxos.DiskPressure;
import synod.multipaxos.PaxosSettings;
import synod.multipaxos.Record;
import synod.replica.catchup.JournalIndex;
import synod.replica.log.JournalPort;

/** Writes the records of the log to the journal, and knows their positions. */
final class LogJournal {
    /** A shorter backlog would limit the writes during one slow fsync. */
    private static final long MIN_BACKLOG_BYTES = 4L << 20;

    private final JournalPort port;
    private final AcceptedPositions accepted;
    private final JournalBacklog backlog = new JournalBacklog();
    private final long maxBacklogBytes;
    private final JournalIndex index;
    private final long leftOutUpTo;

    private final long stallNanos;

    private long persisted;
    private long durable;

    private boolean isFull;

    /** The durable position at the last check for a stall, and the last time at which it was new or no record waited. */
    private long checked = -1;

    private long progressAt;

    /** The position of the last value that came from a transfer. */
    private long learnt;

    /**
     * @param accepted the positions of accepted values that the applied state does not contain yet
     * @param leftOutUpTo the start has left the values up to this slot in the journal; {@code accepted} lacks them
     * @param position the last position of the journal; everything up to it is durable
     */
    LogJournal(
            JournalPort port,
            AcceptedPositions accepted,
            JournalIndex index,
            long leftOutUpTo,
            long position,
            PaxosSettings settings) {
        this.port = port;
        this.accepted = accepted;
        this.index = index;
        this.leftOutUpTo = leftOutUpTo;
        // The waiting records share their bytes with the newest values of the log.
        this.maxBacklogBytes = Math.min(settings.unsavedBytes(), Math.max(settings.retainedBytes(), MIN_BACKLOG_BYTES));
        this.stallNanos = settings.longestSilenceNanos();
        this.persisted = position;
        this.durable = position;
    }

    void persist(Record entry) {
        persisted++;
        if (entry instanceof Record.Accepted value) {
            accepted.add(value.slot(), persisted);
            index.put(value.slot(), value.ballot(), persisted, value.value().weight());
            backlog.add(value.value().weight());
        }
        port.persist(JournalEntries.of(entry));
    }

    void onDurable(long position) {
        isFull &= position <= durable;
        durable = Math.max(durable, position);
        backlog.onDurable(durable, persisted);
    }

    void onFull() {
        isFull = durable < persisted;
    }

    boolean isFull() {
        return isFull;
    }

    DiskPressure pressure() {
        long bytes = backlog.bytes();
        // A peer's window of chosen values must have room on top of a backlog that is filling.
        if (bytes >= maxBacklogBytes) {
            return bytes >= 2 * maxBacklogBytes ? DiskPressure.BLOCKED : DiskPressure.BEHIND;
        }
        return bytes >= maxBacklogBytes / 4 ? DiskPressure.FILLING : DiskPressure.NONE;
    }

    /** Returns true if records wait for space, or for a disk that completes no write. Due before each event. */
    boolean isStalled(long now) {
        if (durable == persisted || durable != checked) {
            checked = durable;
            progressAt = now;
        }
        return isFull || now - progressAt >= stallNanos;
    }

    /** Notes that the newest records have values from a transfer. */
    void onLearnt() {
        learnt = persisted;
    }

    /** Returns true if values from a transfer wait for the disk. A transfer takes all the room, however fast the disk is. */
    boolean isLearning() {
        return durable < learnt;
    }

    void onApplied(long slot) {
        accepted.onApplied(slot);
        index.shrink(slot);
    }

    /** Returns the first position that a restart needs, besides a snapshot of this slot. */
    long firstNeeded(long slot) {
        long first = accepted.first(persisted + 1);
        return slot < leftOutUpTo ? Math.min(first, index.firstPosition(slot + 1, leftOutUpTo)) : first;
    }

    JournalIndex index() {
        return index;
    }

    /** Returns the position of the last record. */
    long persisted() {
        return persisted;
    }

    long durable() {
        return durable;
    }
}
