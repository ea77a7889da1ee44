package synod.transactions.protocol;

import static synod.transactions.record.SharedFields.readEnum;
import static synod.transactions.record.SharedFields.readTransaction;
import static synod.transactions.record.SharedFields.writeEnum;
import static synod.transactions.record.SharedFields.writeTransaction;

import synod.commit.TransactionId;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/** The format of the messages and records of all commit protocols: the kind, the transaction, and the fields of that kind. */
final class Envelope {
    /**
     * Reads the fields of one kind.
     *
     * @param <K> the kinds
     * @param <T> a message or a record
     */
    @FunctionalInterface
    interface FieldReader<K, T> {
        T read(K kind, TransactionId id, ByteReader in) throws MalformedBytesException;
    }

    private Envelope() {}

    /** Returns a writer that needs only the fields. */
    static ByteWriter begin(Enum<?> kind, TransactionId id) {
        ByteWriter out = new ByteWriter(64);
        writeEnum(out, kind);
        writeTransaction(out, id);
        return out;
    }

    /** Reads one of {@code kinds}, and refuses bytes after its fields. */
    static <K extends Enum<K>, T> T read(Bytes bytes, K[] kinds, FieldReader<K, T> fields)
            throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        T value = fields.read(readEnum(in, kinds), readTransaction(in), in);
        in.end();
        return value;
    }
}
