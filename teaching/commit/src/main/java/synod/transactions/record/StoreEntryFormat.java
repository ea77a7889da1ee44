package synod.transactions.record;

import static synod.transactions.record.SharedFields.readEnum;
import static synod.transactions.record.SharedFields.readList;
import static synod.transactions.record.SharedFields.readNullable;
import static synod.transactions.record.SharedFields.readText;
import static synod.transactions.record.SharedFields.readTransaction;
import static synod.transactions.record.SharedFields.writeEnum;
import static synod.transactions.record.SharedFields.writeList;
import static synod.transactions.record.SharedFields.writeNullable;
import static synod.transactions.record.SharedFields.writeText;
import static synod.transactions.record.SharedFields.writeTransaction;

import synod.commit.TransactionId;
import synod.journal.JournalRecord;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.transactions.record.StoreEntry.Aborted;
import synod.transactions.record.StoreEntry.Checkpoint;
import synod.transactions.record.StoreEntry.Committed;
import synod.transactions.record.StoreEntry.Compensation;
import synod.transactions.record.StoreEntry.End;
import synod.transactions.record.StoreEntry.Lock;
import synod.transactions.record.StoreEntry.OfTransaction;
import synod.transactions.record.StoreEntry.OpenTransaction;
import synod.transactions.record.StoreEntry.PageMark;
import synod.transactions.record.StoreEntry.Prepared;
import synod.transactions.record.StoreEntry.Stage;
import synod.transactions.record.StoreEntry.Update;

/**
 * Format of the store's entries in the journal. The header of a journal record contains the kind, from 1, and the transaction.
 * A checkpoint starts with the version of the format, which is 1.
 */
final class StoreEntryFormat {
    private static final int VERSION = 1;
    private static final Code[] KINDS = Code.values();

    /** The journal contains the position of a constant. Append new ones. */
    private enum Code {
        UPDATE,
        COMPENSATION,
        PREPARED,
        COMMITTED,
        ABORTED,
        END,
        CHECKPOINT
    }

    private StoreEntryFormat() {}

    static JournalRecord encode(StoreEntry entry) {
        ByteWriter out = new ByteWriter(64);
        switch (entry) {
            case Update update -> {
                writeText(out, update.key());
                writeNullable(out, update.before());
                writeNullable(out, update.after());
                out.writeLong(update.prev());
            }
            case Compensation compensation -> {
                writeText(out, compensation.key());
                writeNullable(out, compensation.after());
                out.writeLong(compensation.undoNext());
            }
            case Prepared prepared -> {
                out.writeLong(prepared.prev());
                writeList(out, prepared.locks(), StoreEntryFormat::write);
            }
            case Aborted aborted -> out.writeLong(aborted.undoNext());
            case Committed _, End _ -> {
                // No other fields.
            }
            case Checkpoint checkpoint -> {
                out.writeByte(VERSION);
                out.writeLong(checkpoint.incarnation());
                writeList(out, checkpoint.transactions(), StoreEntryFormat::write);
                writeList(out, checkpoint.pages(), StoreEntryFormat::write);
                writeList(out, checkpoint.protocol(), ByteWriter::writeSized);
            }
        }
        int kind = 1 + SharedFields.code(code(entry));
        return entry instanceof OfTransaction own
                ? record(kind, own.transaction(), out.toBytes())
                : new JournalRecord(kind, 0, 0, 0, out.toBytes());
    }

    private static Code code(StoreEntry entry) {
        return switch (entry) {
            case Update _ -> Code.UPDATE;
            case Compensation _ -> Code.COMPENSATION;
            case Prepared _ -> Code.PREPARED;
            case Committed _ -> Code.COMMITTED;
            case Aborted _ -> Code.ABORTED;
            case End _ -> Code.END;
            case Checkpoint _ -> Code.CHECKPOINT;
        };
    }

    /** Creates a journal record with a transaction in its header, which has a checksum of its own. */
    static JournalRecord record(int kind, TransactionId id, Bytes body) {
        return new JournalRecord(
                kind, id.number(), id.incarnation(), id.origin().value(), body);
    }

    static TransactionId transaction(int node, long incarnation, long number) {
        return new TransactionId(NodeId.of(node), incarnation, number);
    }

    static StoreEntry decode(JournalRecord record) throws MalformedBytesException {
        if (record.kind() < 1 || record.kind() > KINDS.length) {
            throw new MalformedBytesException("unknown kind " + record.kind());
        }
        Code kind = KINDS[record.kind() - 1];
        ByteReader in = new ByteReader(record.body());
        StoreEntry entry = switch (kind) {
            case UPDATE -> new Update(id(record), readText(in), readNullable(in), readNullable(in), in.readLong());
            case COMPENSATION -> new Compensation(id(record), readText(in), readNullable(in), in.readLong());
            case PREPARED -> new Prepared(id(record), in.readLong(), readList(in, StoreEntryFormat::readLock));
            case COMMITTED -> new Committed(id(record));
            case ABORTED -> new Aborted(id(record), in.readLong());
            case END -> new End(id(record));
            case CHECKPOINT -> readCheckpoint(in);
        };
        in.end();
        return entry;
    }

    private static TransactionId id(JournalRecord record) {
        return transaction(record.node(), record.round(), record.slot());
    }

    private static Checkpoint readCheckpoint(ByteReader in) throws MalformedBytesException {
        int version = in.readByte();
        if (version != VERSION) {
            throw new MalformedBytesException("unknown version " + version + " of a checkpoint");
        }
        return new Checkpoint(
                in.readLong(),
                readList(in, StoreEntryFormat::readOpenTransaction),
                readList(in, each -> new PageMark(each.readLong(), each.readLong())),
                readList(in, ByteReader::readSized));
    }

    private static void write(ByteWriter out, Lock lock) {
        writeText(out, lock.key());
        writeEnum(out, lock.mode());
    }

    private static Lock readLock(ByteReader in) throws MalformedBytesException {
        return new Lock(readText(in), readEnum(in, LockMode.values()));
    }

    private static void write(ByteWriter out, OpenTransaction open) {
        writeTransaction(out, open.transaction());
        writeEnum(out, open.stage());
        out.writeLong(open.first());
        out.writeLong(open.prepared());
        out.writeLong(open.undoNext());
    }

    private static OpenTransaction readOpenTransaction(ByteReader in) throws MalformedBytesException {
        return new OpenTransaction(
                readTransaction(in), readEnum(in, Stage.values()), in.readLong(), in.readLong(), in.readLong());
    }

    private static void write(ByteWriter out, PageMark page) {
        out.writeLong(page.stored());
        out.writeLong(page.dirtyFrom());
    }
}
