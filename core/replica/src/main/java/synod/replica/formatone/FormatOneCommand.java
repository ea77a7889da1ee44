package synod.replica.formatone;

import java.util.Arrays;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.LogApplier;
import synod.replica.log.RequestBatch;
import synod.wire.zookeeper.OpCode;

/**
 * Converts a command of format 1. Its layout is that of the present request batches, with the first eight kinds of requests.
 *
 * <p>The log holds requests, so each one must have the result that its client was told. Format 1 refused an access list with a
 * null in it as invalid. Today such a list is accepted or unreadable, so it becomes one that is still invalid.
 */
final class FormatOneCommand {
    private static final int BATCHES = 1;

    private static final int OPERATION = 1;
    private static final int CREATE_SESSION = 2;
    private static final int ATTACH_SESSION = 3;
    private static final int CLOSE_SESSION = 4;
    private static final int EXPIRE_SESSION = 5;
    private static final int REMOVE_LAPSED = 6;
    private static final int BOUNDED_OPERATION = 7;
    private static final int UPGRADE_SESSION = 8;

    private static final int NULL = -1;

    private FormatOneCommand() {}

    /** @throws MalformedBytesException if the bytes are not a command of format 1 */
    static Bytes convert(Bytes old) throws MalformedBytesException {
        // All changes keep their length, so they are made in this copy.
        byte[] copy = old.toArray();
        ByteReader in = new ByteReader(Bytes.wrap(copy));
        int kind = in.readByte();
        if (kind != BATCHES) {
            throw new MalformedBytesException("a command of kind " + kind);
        }
        copy[0] = LogApplier.CONVERTED_BATCHES;
        in.skip(Long.BYTES);
        while (in.remaining() > 0) {
            ByteReader requests = new ByteReader(RequestBatch.decode(in).requests());
            while (requests.remaining() > 0) {
                request(requests);
            }
        }
        return Bytes.wrap(copy);
    }

    private static void request(ByteReader in) throws MalformedBytesException {
        int kind = in.readByte();
        switch (kind) {
            case OPERATION, BOUNDED_OPERATION -> {
                in.skip(Integer.BYTES);
                int type = in.readInt();
                in.skip(2 * Long.BYTES);
                in.readSized();
                body(type, in.readSized());
            }
            case CREATE_SESSION -> in.skip(Integer.BYTES);
            case ATTACH_SESSION -> {
                in.skip(Long.BYTES + Integer.BYTES);
                in.readSized();
            }
            case CLOSE_SESSION -> in.skip(Integer.BYTES + 2 * Long.BYTES);
            case EXPIRE_SESSION -> in.skip(3 * Long.BYTES);
            case REMOVE_LAPSED -> {
                in.readSized();
                in.skip(2 * Long.BYTES);
            }
            case UPGRADE_SESSION -> in.skip(Long.BYTES + Integer.BYTES);
            default -> throw new MalformedBytesException("a request of kind " + kind);
        }
    }

    private static void body(int type, Bytes body) {
        try {
            write(type, new ByteReader(body));
        } catch (MalformedBytesException unreadable) {
            // Both releases apply a write that cannot be read as one that fails, so it needs no change.
        }
    }

    private static void write(int type, ByteReader in) throws MalformedBytesException {
        switch (type) {
            case OpCode.CREATE, OpCode.CREATE2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL -> {
                readNullable(in);
                readNullable(in);
                accessList(in);
                in.skip(Integer.BYTES + (type == OpCode.CREATE_TTL ? Long.BYTES : 0));
            }
            case OpCode.SET_ACL -> {
                readNullable(in);
                accessList(in);
            }
            case OpCode.SET_DATA -> {
                readNullable(in);
                readNullable(in);
                in.skip(Integer.BYTES);
            }
            case OpCode.DELETE, OpCode.CHECK -> {
                readNullable(in);
                in.skip(Integer.BYTES);
            }
            case OpCode.MULTI -> multi(in);
            default -> throw new MalformedBytesException("a write of type " + type);
        }
    }

    private static void multi(ByteReader in) throws MalformedBytesException {
        while (true) {
            int type = in.readInt();
            boolean isEnd = in.readByte() != 0;
            in.skip(Integer.BYTES);
            if (isEnd) {
                return;
            }
            write(type, in);
        }
    }

    private static void accessList(ByteReader in) throws MalformedBytesException {
        Bytes countField = in.readBytes(Integer.BYTES);
        int count = new ByteReader(countField).readInt();
        if (count == NULL) {
            fill(countField, 0);
        }
        for (int i = 0; i < count; i++) {
            in.skip(Integer.BYTES);
            Bytes scheme = readNullable(in);
            int idLength = in.readInt();
            if (idLength == NULL) {
                fill(scheme, '?');
            } else {
                in.skip(idLength);
            }
        }
    }

    private static Bytes readNullable(ByteReader in) throws MalformedBytesException {
        int length = in.readInt();
        return in.readBytes(length == NULL ? 0 : length);
    }

    private static void fill(Bytes field, int value) {
        Arrays.fill(field.array(), field.offset(), field.offset() + field.length(), (byte) value);
    }
}
