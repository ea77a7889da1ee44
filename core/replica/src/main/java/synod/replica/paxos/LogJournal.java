package synod.replica.paxos;

import synod.multipaxos.Record;
import synod.replica.log.JournalPort;

/** Writes the records of the log to the journal, and knows their positions. */
final class LogJournal {
    private final JournalPort port;
    private final AcceptedPositions accepted;
    private final JournalBacklog backlog = new JournalBacklog();
    private final long maxBacklogBytes;
    private long persisted;
    private long durable;

    /**
     * @param accepted the positions of accepted values that the applied state does not contain yet
     * @param position the last position of the journal; everything up to it is durable
     * @param maxBacklogBytes the limit for values that wait for the disk
     */
    LogJournal(JournalPort port, AcceptedPositions accepted, long position, long maxBacklogBytes) {
        this.port = port;
        this.accepted = accepted;
        this.maxBacklogBytes = maxBacklogBytes;
        this.persisted = position;
        this.durable = position;
    }

    void persist(Record entry) {
        persisted++;
        if (entry instanceof Record.Accepted value) {
            accepted.add(value.slot(), persisted);
            backlog.add(value.value().weight());
        }
        port.persist(JournalEntries.of(entry));
    }

    void onDurable(long position) {
        durable = Math.max(durable, position);
        backlog.onDurable(durable, persisted);
    }

    /** Returns true if further commands must wait for the disk. */
    boolean isBehind() {
        return backlog.bytes() >= maxBacklogBytes;
    }

    AcceptedPositions accepted() {
        return accepted;
    }

    /** Returns the position of the last record. */
    long persisted() {
        return persisted;
    }

    long durable() {
        return durable;
    }
}
