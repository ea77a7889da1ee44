package synod.service.zookeeper.history;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFile;
import synod.kernel.Bytes;

/**
 * The frame of a block in a file. The length at its end leads a reader backwards.
 *
 * <pre>
 * block = number:8 previousZxid:8 previousMillis:8 lastZxid:8 lastMillis:8 isCheckpoint:1 digest:8
 *         plainLength:4 storedLength:4 bodyChecksum:4 headerChecksum:4 body storedLength:4
 * </pre>
 *
 * @param number counts the blocks, so that a missing one is noticed
 * @param previousZxid the last zxid before this block
 * @param storedLength less than {@code plainLength} if the body is compressed
 */
record BlockHeader(
        long number,
        long previousZxid,
        long previousMillis,
        long lastZxid,
        long lastMillis,
        OptionalLong checkpoint,
        int plainLength,
        int storedLength,
        int bodyChecksum) {
    static final int BYTES = 65;
    private static final int CHECKED_BYTES = BYTES - Integer.BYTES;

    static int checksum(Bytes bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), bytes.offset(), bytes.length());
        return (int) checksum.getValue();
    }

    /** Returns the length of the whole block. */
    long frameBytes() {
        return (long) BYTES + storedLength + Integer.BYTES;
    }

    /** Returns the parts of the whole block. */
    List<ByteBuffer> frame(Bytes body) {
        ByteBuffer out = ByteBuffer.allocate(BYTES)
                .putLong(number)
                .putLong(previousZxid)
                .putLong(previousMillis)
                .putLong(lastZxid)
                .putLong(lastMillis)
                .put((byte) (checkpoint.isPresent() ? 1 : 0))
                .putLong(checkpoint.orElse(0))
                .putInt(plainLength)
                .putInt(storedLength)
                .putInt(bodyChecksum);
        out.putInt(checksum(Bytes.wrap(out.array(), 0, CHECKED_BYTES)));
        return List.of(
                out.flip(),
                ByteBuffer.wrap(body.array(), body.offset(), body.length()),
                ByteBuffer.allocate(Integer.BYTES).putInt(0, storedLength));
    }

    /** Returns the header at a position; null if there is no good one. */
    static @Nullable BlockHeader at(DiskFile file, long position) {
        ByteBuffer in = ByteBuffer.allocate(BYTES);
        if (position < 0
                || file.read(position, in) < BYTES
                || in.getInt(CHECKED_BYTES) != checksum(Bytes.wrap(in.array(), 0, CHECKED_BYTES))) {
            return null;
        }
        in.flip();
        return new BlockHeader(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                checkpoint(in.get() == 1, in.getLong()),
                in.getInt(),
                in.getInt(),
                in.getInt());
    }

    private static OptionalLong checkpoint(boolean exists, long digest) {
        return exists ? OptionalLong.of(digest) : OptionalLong.empty();
    }

    /** Returns the header of the block that ends at a position; null if there is no good one. */
    static @Nullable BlockHeader before(DiskFile file, long end) {
        ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
        if (end < BYTES || file.read(end - Integer.BYTES, length) < Integer.BYTES) {
            return null;
        }
        BlockHeader header = at(file, end - Integer.BYTES - length.getInt(0) - BYTES);
        return header != null && header.storedLength == length.getInt(0) ? header : null;
    }

    /** Returns the stored body of the block that ends at a position; null if it is damaged. */
    @Nullable
    Bytes body(DiskFile file, long end) {
        ByteBuffer in = ByteBuffer.allocate(storedLength);
        file.read(end - Integer.BYTES - storedLength, in);
        Bytes body = Bytes.wrap(in.array());
        return checksum(body) == bodyChecksum ? body : null;
    }
}
