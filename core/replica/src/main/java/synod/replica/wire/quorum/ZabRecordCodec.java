package synod.replica.wire.quorum;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.zab.Record;
import synod.zab.Transaction;

/**
 * Converts the durable records of ZAB for Synod's journal, which stores a kind, a number and a body. The numbers of the
 * kinds differ from those of Multi-Paxos, so that neither protocol reads the journal of the other one.
 */
public final class ZabRecordCodec {
    /** The number for {@link Record.AcceptedEpoch}. It has only an epoch. */
    public static final int ACCEPTED_EPOCH = 32;

    /** The number for {@link Record.CurrentEpoch}. It has only an epoch. */
    public static final int CURRENT_EPOCH = 33;

    /** The number for {@link Record.Appended}. It has a zxid, and the body is the transaction. */
    public static final int APPENDED = 34;

    /** The number for {@link Record.Truncated}. It has only a zxid. */
    public static final int TRUNCATED = 35;

    /** The number for {@link Record.Replaced}. It has the zxid of the snapshot, and the body lists the transactions. */
    public static final int REPLACED = 36;

    /** The number for {@link Record.Configured}. The body has both lists as text. */
    public static final int CONFIGURED = 37;

    /** The highest number that the host of the protocol may use for records of its own. */
    public static final int LAST = 63;

    private ZabRecordCodec() {}

    /** Returns true if records with this number belong to ZAB. */
    public static boolean isKind(int kind) {
        return kind >= ACCEPTED_EPOCH && kind <= LAST;
    }

    /** Returns the number of a kind of records. */
    public static int kind(Record entry) {
        return switch (entry) {
            case Record.Appended _ -> APPENDED;
            case Record.AcceptedEpoch _ -> ACCEPTED_EPOCH;
            case Record.CurrentEpoch _ -> CURRENT_EPOCH;
            case Record.Truncated _ -> TRUNCATED;
            case Record.Replaced _ -> REPLACED;
            case Record.Configured _ -> CONFIGURED;
        };
    }

    /** Returns the epoch or the zxid of a record. */
    public static long number(Record entry) {
        return switch (entry) {
            case Record.Appended appended -> appended.transaction().zxid();
            case Record.AcceptedEpoch promise -> promise.epoch();
            case Record.CurrentEpoch taken -> taken.epoch();
            case Record.Truncated truncated -> truncated.zxid();
            case Record.Replaced replaced -> replaced.snapshotZxid();
            case Record.Configured configured -> configured.active().version();
        };
    }

    /** Returns the rest of a record. */
    public static Bytes body(Record entry) {
        return switch (entry) {
            case Record.Appended appended -> appended.transaction().data();
            case Record.Replaced replaced -> {
                ByteWriter out = new ByteWriter(64);
                List<Transaction> transactions = replaced.transactions();
                out.writeInt(transactions.size());
                for (Transaction transaction : transactions) {
                    out.writeLong(transaction.zxid());
                    out.writeSized(transaction.data());
                }
                yield out.toBytes();
            }
            case Record.Configured configured -> {
                ByteWriter out = new ByteWriter(256);
                out.writeSized(MembersText.encode(configured.active()));
                out.writeSized(MembersText.encode(configured.announced()));
                yield out.toBytes();
            }
            case Record.AcceptedEpoch _, Record.CurrentEpoch _, Record.Truncated _ -> Bytes.EMPTY;
        };
    }

    /**
     * Reads a record.
     *
     * @throws MalformedBytesException if it is no record of ZAB
     */
    public static Record decode(int kind, long number, Bytes body) throws MalformedBytesException {
        return switch (kind) {
            case ACCEPTED_EPOCH -> new Record.AcceptedEpoch(number);
            case CURRENT_EPOCH -> new Record.CurrentEpoch(number);
            case APPENDED -> new Record.Appended(ZabTransactions.of(number, body));
            case TRUNCATED -> new Record.Truncated(number);
            case REPLACED -> {
                ByteReader in = new ByteReader(body);
                int count = in.readCount(Long.BYTES + Integer.BYTES);
                List<Transaction> transactions = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    transactions.add(ZabTransactions.of(in.readLong(), in.readSized()));
                }
                in.end();
                yield new Record.Replaced(number, transactions);
            }
            case CONFIGURED -> {
                ByteReader in = new ByteReader(body);
                yield new Record.Configured(MembersText.decode(in.readSized()), MembersText.decode(in.readSized()));
            }
            default -> throw new MalformedBytesException("unknown kind of record: " + kind);
        };
    }
}
