package synod.replica.zab;

import java.util.ArrayDeque;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.Bytes;
import synod.kernel.Outbox;
import synod.replica.log.JournalPort;
import synod.replica.wire.quorum.ZabRecordCodec;
import synod.zab.Record;

/** The records of a server that uses ZAB, and the messages that wait for them. */
final class ZabJournal {
    /** @param zxid the transaction of the record; {@link Long#MAX_VALUE} for other records */
    private record Unwritten(long bytes, long zxid) {}

    private final JournalPort port;

    /** The records that are not durable, and the sum of their memory. */
    private final ArrayDeque<Unwritten> unwritten = new ArrayDeque<>();

    private long unwrittenBytes;

    private long written;
    private long durable;
    private final Outbox outbox;

    /** Positions of the transactions that no own snapshot contains, by their zxid. */
    private final TreeMap<Long, Long> positions = new TreeMap<>();

    private long acceptedEpoch;
    private long currentEpoch;
    private @Nullable Record members;

    /** Position of the last record of {@link #repeatStandingRecords}. */
    private long repeatedAt;

    /** Position of the record whose snapshot the start has found without a confirmation; 0 if there is none. */
    private long unconfirmed;

    /** @param position the position of the last durable record */
    ZabJournal(JournalPort port, long position) {
        this.port = port;
        this.written = position;
        this.durable = position;
        this.outbox = new Outbox(position);
    }

    /** Returns the position of the last record. */
    long written() {
        return written;
    }

    long durable() {
        return durable;
    }

    /** Returns the memory of the records that wait for the disk. */
    long unwrittenBytes() {
        return unwrittenBytes;
    }

    /** Returns the part of {@link #unwrittenBytes} that belongs to the transactions up to this one. */
    long unwrittenBytesUpTo(long zxid) {
        return unwritten.stream()
                .filter(each -> each.zxid <= zxid)
                .mapToLong(Unwritten::bytes)
                .sum();
    }

    void persist(Record entry) {
        write(ZabRecordCodec.kind(entry), ZabRecordCodec.number(entry), ZabRecordCodec.body(entry));
        remember(written, entry);
    }

    /** Writes a record that changes nothing in the core. */
    void write(int kind, long number, Bytes body) {
        written++;
        unwritten.addLast(new Unwritten(
                ZabMemory.cost(body.length()), kind == ZabRecordCodec.APPENDED ? number : Long.MAX_VALUE));
        unwrittenBytes += unwritten.getLast().bytes;
        port.persist(new JournalRecord(kind, number, 0, 0, body));
    }

    /** Takes a record that the journal has at this position. */
    void remember(long position, Record entry) {
        switch (entry) {
            case Record.Appended _ -> positions.put(ZabRecordCodec.number(entry), position);
            case Record.AcceptedEpoch promise -> acceptedEpoch = promise.epoch();
            case Record.CurrentEpoch taken -> currentEpoch = taken.epoch();
            case Record.Configured _ -> members = entry;
            case Record.Truncated _ ->
                positions.tailMap(ZabRecordCodec.number(entry), false).clear();
            case Record.Replaced replaced -> {
                positions.clear();
                replaced.transactions().forEach(each -> positions.put(each.zxid(), position));
            }
        }
    }

    void restoreUnconfirmed(long position) {
        unconfirmed = position;
    }

    /** Returns the position of {@link #restoreUnconfirmed} once, and 0 from then on. */
    long takeUnconfirmed() {
        long position = unconfirmed;
        unconfirmed = 0;
        return position;
    }

    /** Sends a message when all records so far are durable. */
    void send(Runnable message) {
        outbox.performAfter(written, message);
    }

    void onDurable(long position) {
        durable = Math.max(durable, position);
        while (unwritten.size() > written - durable) {
            unwrittenBytes -= unwritten.removeFirst().bytes;
        }
        outbox.onDurable(position);
    }

    /** Repeats the epochs and the members, because a snapshot allows the journal to forget the earlier records. */
    void repeatStandingRecords() {
        write(ZabRecordCodec.ACCEPTED_EPOCH, acceptedEpoch, Bytes.EMPTY);
        write(ZabRecordCodec.CURRENT_EPOCH, currentEpoch, Bytes.EMPTY);
        if (members != null) {
            write(ZabRecordCodec.CONFIGURED, ZabRecordCodec.number(members), ZabRecordCodec.body(members));
        }
        repeatedAt = written;
    }

    /** Returns true if the records of {@link #repeatStandingRecords} are durable. An own snapshot waits for that. */
    boolean isRepetitionDurable() {
        return durable >= repeatedAt;
    }

    /** An own snapshot contains the transactions up to this one. Returns the first position that a start from it needs. */
    long forgetUpTo(long zxid) {
        positions.headMap(zxid, true).clear();
        return positions.isEmpty() ? written + 1 : positions.firstEntry().getValue();
    }
}
