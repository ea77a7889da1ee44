package synod.transactions.record;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import synod.commit.TransactionId;
import synod.journal.Disk;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.journal.LostRecords;
import synod.journal.OpenedJournal;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/** Journal of a participant. It contains the records of the store and of the commit protocol, so one fsync is enough for both. */
public final class StoreJournal {
    private static final int PROTOCOL = 16;
    private static final int INCARNATION = 17;

    /** Observes the journal. It may throw an exception to stop the participant at this point. */
    public interface Listener {
        /**
         * Reports an appended record.
         *
         * @param record a {@link StoreEntry}, a record of the protocol, or the number of an incarnation
         */
        void wrote(Object record);

        /** Reports an fsync. All appended records are durable. */
        void forced();
    }

    /**
     * Contents of a journal at the start.
     *
     * @param journal the journal, ready for new records
     * @param entries the records of the store by position
     * @param protocol the records of the protocol since the newest checkpoint, oldest first
     * @param incarnation the newest incarnation in the journal; 0 for none
     */
    public record Contents(
            StoreJournal journal, NavigableMap<Long, StoreEntry> entries, List<Bytes> protocol, long incarnation) {}

    private final Journal journal;
    private final Listener listener;

    private StoreJournal(Journal journal, Listener listener) {
        this.journal = journal;
        this.listener = listener;
    }

    /**
     * Opens or creates the journal of a disk, and removes a torn tail.
     *
     * @throws UnreadableStoreException if there is other damage (W5)
     * @throws synod.journal.DiskFailureException if the disk fails
     */
    public static Contents open(Disk disk, JournalSettings settings, Listener listener) {
        TreeMap<Long, JournalRecord> records = new TreeMap<>();
        OpenedJournal opened = Journal.open(disk, settings, records::put);
        for (LostRecords damage : opened.damage()) {
            throw new UnreadableStoreException("the journal is damaged: " + describe(damage));
        }
        NavigableMap<Long, StoreEntry> entries = new TreeMap<>();
        List<Bytes> protocol = new ArrayList<>();
        long incarnation = 0;
        for (var each : records.entrySet()) {
            JournalRecord record = each.getValue();
            if (record.kind() == PROTOCOL) {
                protocol.add(record.body());
            } else if (record.kind() == INCARNATION) {
                incarnation = Math.max(incarnation, record.slot());
            } else {
                StoreEntry entry = decode(each.getKey(), record);
                entries.put(each.getKey(), entry);
                if (entry instanceof StoreEntry.Checkpoint checkpoint) {
                    incarnation = Math.max(incarnation, checkpoint.incarnation());
                    protocol.clear();
                    protocol.addAll(checkpoint.protocol());
                }
            }
        }
        return new Contents(new StoreJournal(opened.journal(), listener), entries, protocol, incarnation);
    }

    private static StoreEntry decode(long position, JournalRecord record) {
        try {
            return StoreEntryFormat.decode(record);
        } catch (MalformedBytesException malformed) {
            throw new UnreadableStoreException("record " + position + " is malformed: " + malformed.getMessage());
        }
    }

    private static String describe(LostRecords damage) {
        if (damage instanceof LostRecords.Body body && body.kind() < INCARNATION && body.node() > 0) {
            return "record " + body.position() + ", of transaction "
                    + StoreEntryFormat.transaction(body.node(), body.round(), body.slot());
        }
        return "records " + damage.position() + " to " + damage.lastPosition();
    }

    /** Appends a record of the store and returns its position. */
    public long append(StoreEntry entry) {
        long position = journal.append(StoreEntryFormat.encode(entry));
        listener.wrote(entry);
        return position;
    }

    /** Appends an encoded record of the protocol and returns its position. */
    public long append(TransactionId transaction, Bytes bytes, Object record) {
        long position = journal.append(StoreEntryFormat.record(PROTOCOL, transaction, bytes));
        listener.wrote(record);
        return position;
    }

    /** Appends the start of an incarnation. */
    public void appendIncarnation(long incarnation) {
        journal.append(new JournalRecord(INCARNATION, incarnation, 0, 0, Bytes.EMPTY));
        listener.wrote(incarnation);
    }

    /** Runs an fsync, unless all records are durable already. */
    public void fsync() {
        if (journal.syncedPosition() < journal.lastPosition()) {
            journal.fsync();
            listener.forced();
        }
    }

    /** Returns the position of the last record. */
    public long last() {
        return journal.lastPosition();
    }

    /** Returns the position up to which all records are durable. */
    public long forced() {
        return journal.syncedPosition();
    }

    /** Returns the oldest available position. */
    public long first() {
        return journal.firstPosition();
    }

    /** Removes files that contain only records below {@code position}. */
    public void trimBelow(long position) {
        journal.trimBelow(position);
    }

    /** Makes all records durable and closes the files. */
    public void close() {
        journal.close();
    }
}
