package synod.transactions.record;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import synod.commit.TransactionId;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/** Fields that the formats of this module share. A reader accepts only the bytes that the writer produces. */
public final class SharedFields {
    /** Length of a missing value. */
    private static final int NONE = -1;

    /**
     * Reads one element of a list.
     *
     * @param <T> the element
     */
    @FunctionalInterface
    public interface ElementReader<T> {
        T read(ByteReader in) throws MalformedBytesException;
    }

    private SharedFields() {}

    /** Returns the position of a constant in its enum, which is its code in the formats. */
    @SuppressWarnings("EnumOrdinal") // The enums in the formats say that their order must not change.
    public static int code(Enum<?> value) {
        return value.ordinal();
    }

    /** Writes one byte. */
    public static void writeEnum(ByteWriter out, Enum<?> value) {
        out.writeByte(code(value));
    }

    /** Reads one of {@code values}, which are all constants of an enum. */
    public static <E extends Enum<E>> E readEnum(ByteReader in, E[] values) throws MalformedBytesException {
        int code = in.readByte();
        if (code >= values.length) {
            throw new MalformedBytesException("unknown code " + code + ": the highest is " + (values.length - 1));
        }
        return values[code];
    }

    /** Reads one byte, which must be 0 or 1. */
    public static boolean readBoolean(ByteReader in) throws MalformedBytesException {
        int value = in.readByte();
        if (value > 1) {
            throw new MalformedBytesException("expected 0 or 1, found " + value);
        }
        return value == 1;
    }

    /** Writes one byte. */
    public static void writeNode(ByteWriter out, NodeId node) {
        out.writeByte(node.value());
    }

    /** Reads one byte, 1 to 255. */
    public static NodeId readNode(ByteReader in) throws MalformedBytesException {
        int value = in.readByte();
        if (value == 0) {
            throw new MalformedBytesException("a process number must not be 0");
        }
        return NodeId.of(value);
    }

    /** Writes the number of processes, and one byte for each. */
    public static void writeNodes(ByteWriter out, List<NodeId> nodes) {
        writeList(out, nodes, SharedFields::writeNode);
    }

    /** Reads a list of processes. */
    public static List<NodeId> readNodes(ByteReader in) throws MalformedBytesException {
        return readList(in, SharedFields::readNode);
    }

    /** Writes 17 bytes: origin, incarnation and number. */
    public static void writeTransaction(ByteWriter out, TransactionId id) {
        writeNode(out, id.origin());
        out.writeLong(id.incarnation());
        out.writeLong(id.number());
    }

    /** Reads a transaction id. */
    public static TransactionId readTransaction(ByteReader in) throws MalformedBytesException {
        NodeId origin = readNode(in);
        long incarnation = in.readLong();
        long number = in.readLong();
        if (incarnation < 1 || number < 1) {
            throw new MalformedBytesException(
                    "incarnation " + incarnation + " and number " + number + " of a transaction must be 1 or more");
        }
        return new TransactionId(origin, incarnation, number);
    }

    /** Writes 12 bytes: round and node. */
    public static void writeBallot(ByteWriter out, Ballot ballot) {
        out.writeLong(ballot.round());
        out.writeInt(ballot.node());
    }

    /** Reads a ballot. */
    public static Ballot readBallot(ByteReader in) throws MalformedBytesException {
        return new Ballot(in.readLong(), in.readInt());
    }

    /** Writes the length and the text in UTF-8. */
    public static void writeText(ByteWriter out, String text) {
        out.writeSized(Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Reads text in UTF-8. */
    public static String readText(ByteReader in) throws MalformedBytesException {
        return new String(in.readSized().toArray(), StandardCharsets.UTF_8);
    }

    /** Writes the length and the bytes, or -1 for null. */
    public static void writeNullable(ByteWriter out, @Nullable Bytes value) {
        if (value == null) {
            out.writeInt(NONE);
        } else {
            out.writeSized(value);
        }
    }

    /** Reads bytes, as a slice, or null. */
    public static @Nullable Bytes readNullable(ByteReader in) throws MalformedBytesException {
        int length = in.readInt();
        return length == NONE ? null : in.readBytes(length);
    }

    /** Writes the number of elements and each element. */
    public static <T> void writeList(ByteWriter out, List<T> values, BiConsumer<ByteWriter, T> writer) {
        out.writeInt(values.size());
        for (T value : values) {
            writer.accept(out, value);
        }
    }

    /** Reads a list whose elements have at least one byte each. */
    public static <T> List<T> readList(ByteReader in, ElementReader<T> reader) throws MalformedBytesException {
        int size = in.readCount(1);
        List<T> values = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            values.add(reader.read(in));
        }
        return values;
    }
}
