package synod.snapshot;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import synod.journal.UnusableFormatException;
import synod.kernel.Bytes;

/**
 * The layout of a snapshot file: a sequence of blocks, big-endian.
 *
 * <pre>
 * +--------+------+------+-- ... --+--------+
 * | header | data | data |         | footer |
 * +--------+------+------+-- ... --+--------+
 *
 * a block:
 * 0      4        8       12       16
 * +------+--------+-------+--------+---------+
 * | kind | length | index | CRC32C | content |
 * +------+--------+-------+--------+---------+
 *
 * content of the header:
 * 0       8         12  16     24
 * +-------+---------+---+------+----------------------+
 * | magic | version | 0 | slot | header of the writer |
 * +-------+---------+---+------+----------------------+
 *
 * content of the footer:
 * 0             8        12           16
 * +-------------+--------+------------+
 * | file length | blocks | CRC of all |
 * +-------------+--------+------------+
 * </pre>
 *
 * <p>The kind is header, data, data that continues in the next block, or footer. The length is that of the content. A
 * block has at most 64 KiB. The index counts the blocks from 0. The CRC32C of a block includes its first 12 bytes, a seed
 * and the content. The CRC of all is a CRC32C of the checksums of all earlier blocks.
 *
 * <p>The seed of the header is 0. The seed of all other blocks is the checksum of the header, so blocks of two files
 * cannot be mixed. The journal position is in the name of the file and not in its content, because it applies only to
 * this server.
 */
final class SnapshotFormat {
    static final int FORMAT_VERSION = 1;
    static final int HEADER = 0x53796e48;
    static final int DATA = 0x53796e44;
    static final int DATA_GOES_ON = 0x53796e47;
    static final int FOOTER = 0x53796e46;

    static final int BLOCK_BYTES = 64 * 1024;

    /**
     * The number of bytes between two fsyncs. One fsync for a whole snapshot would keep the disk busy for a large part
     * of a second, and the journal's next fsync would wait for it.
     */
    static final long FORCED_BYTES = 1 << 20;

    static final int BLOCK_HEADER_BYTES = 16;
    static final int CONTENT_BYTES = BLOCK_BYTES - BLOCK_HEADER_BYTES;
    static final int MAX_HEADER_BYTES = 32 * 1024;

    static final String WRITING = "snapshot-writing";

    /** An old snapshot file that the next snapshot overwrites. */
    static final String RETIRED = "snapshot-retired";

    private static final int HEADER_PREFIX_BYTES = 24;
    private static final int FOOTER_CONTENT_BYTES = 16;
    private static final long MAGIC = 0x53796e6f64536e70L;
    private static final String PREFIX = "snapshot-";
    private static final String RECEIVING_SUFFIX = "-receiving";
    private static final int HEX_DIGITS = 16;

    private SnapshotFormat() {}

    /** The content of a file's name. */
    record Name(long slot, long journalPosition) {
        static @Nullable Name parse(String name) {
            int second = PREFIX.length() + HEX_DIGITS;
            if (name.length() != second + 1 + HEX_DIGITS || !name.startsWith(PREFIX) || name.charAt(second) != '-') {
                return null;
            }
            if (!isHex(name, PREFIX.length()) || !isHex(name, second + 1)) {
                return null;
            }
            return new Name(
                    HexFormat.fromHexDigitsToLong(name, PREFIX.length(), second),
                    HexFormat.fromHexDigitsToLong(name, second + 1, name.length()));
        }

        @Override
        public String toString() {
            HexFormat hex = HexFormat.of();
            return PREFIX + hex.toHexDigits(slot) + "-" + hex.toHexDigits(journalPosition);
        }

        private static boolean isHex(String name, int from) {
            for (int i = from; i < from + HEX_DIGITS; i++) {
                if ("0123456789abcdef".indexOf(name.charAt(i)) < 0) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Returns the name of a partial download. */
    static String receivingName(long slot) {
        return PREFIX + HexFormat.of().toHexDigits(slot) + RECEIVING_SUFFIX;
    }

    static boolean isReceiving(String name) {
        return name.startsWith(PREFIX) && name.endsWith(RECEIVING_SUFFIX);
    }

    /** Completes the block whose content is in {@code block} from byte 16 on. Returns its checksum. */
    static int seal(ByteBuffer block, int kind, int length, int index, int seed) {
        block.putInt(0, kind).putInt(4, length).putInt(8, index);
        int checksum = checksum(block, 0, length, seed);
        block.putInt(12, checksum);
        return checksum;
    }

    /** Returns true if the block at {@code at} is good. The buffer must contain all of it. */
    static boolean isGood(ByteBuffer buffer, int at, int seed) {
        return buffer.getInt(at + 12) == checksum(buffer, at, buffer.getInt(at + 4), seed);
    }

    private static int checksum(ByteBuffer buffer, int at, int length, int seed) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.array(), buffer.arrayOffset() + at, 12);
        crc.update(seed >>> 24);
        crc.update(seed >>> 16);
        crc.update(seed >>> 8);
        crc.update(seed);
        crc.update(buffer.array(), buffer.arrayOffset() + at + BLOCK_HEADER_BYTES, length);
        return (int) crc.getValue();
    }

    /** Adds the checksum of one block to the checksum of all blocks. */
    static void chain(CRC32C all, int checksum) {
        all.update(checksum >>> 24);
        all.update(checksum >>> 16);
        all.update(checksum >>> 8);
        all.update(checksum);
    }

    /** Writes the content of a header into a block. Returns its length. */
    static int putHeader(ByteBuffer block, long slot, Bytes header) {
        block.putLong(BLOCK_HEADER_BYTES, MAGIC)
                .putInt(BLOCK_HEADER_BYTES + 8, FORMAT_VERSION)
                .putInt(BLOCK_HEADER_BYTES + 12, 0)
                .putLong(BLOCK_HEADER_BYTES + 16, slot)
                .put(BLOCK_HEADER_BYTES + HEADER_PREFIX_BYTES, header.array(), header.offset(), header.length());
        return HEADER_PREFIX_BYTES + header.length();
    }

    /** Writes the content of a footer into a block. Returns its length. */
    static int putFooter(ByteBuffer block, long fileLength, int blocks, int checksumOfAll) {
        block.putLong(BLOCK_HEADER_BYTES, fileLength)
                .putInt(BLOCK_HEADER_BYTES + 8, blocks)
                .putInt(BLOCK_HEADER_BYTES + 12, checksumOfAll);
        return FOOTER_CONTENT_BYTES;
    }

    /** Returns true if the content of a footer is correct. */
    static boolean isFooter(Bytes content, long fileLength, int blocks, int checksumOfAll) {
        ByteBuffer buffer = buffer(content);
        return content.length() == FOOTER_CONTENT_BYTES
                && buffer.getLong() == fileLength
                && buffer.getInt() == blocks
                && buffer.getInt() == checksumOfAll;
    }

    /**
     * Returns the writer's header from the content of a header block; null if the block is not a header for this slot.
     *
     * @throws UnusableFormatException if the version is newer
     */
    static @Nullable Bytes header(String file, Bytes content, long slot) {
        if (content.length() < HEADER_PREFIX_BYTES) {
            return null;
        }
        ByteBuffer buffer = buffer(content);
        if (buffer.getLong() != MAGIC) {
            return null;
        }
        UnusableFormatException.refuseNewer(file, buffer.getInt(), FORMAT_VERSION);
        buffer.getInt();
        return buffer.getLong() == slot
                ? content.slice(HEADER_PREFIX_BYTES, content.length() - HEADER_PREFIX_BYTES)
                : null;
    }

    /** Returns the slot in a header block. The result has no meaning if the block is not a header. */
    static long slot(ByteBuffer block) {
        return block.getLong(BLOCK_HEADER_BYTES + 16);
    }

    private static ByteBuffer buffer(Bytes bytes) {
        return ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length());
    }
}
