package synod.snapshot;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * Checks the blocks of a snapshot file in order, from the first byte to the last. Readers and receivers of snapshots
 * use it.
 */
final class BlockChecker {
    /** The result of looking at the next bytes. */
    enum Progress {
        /** The bytes do not contain a whole block yet. */
        NEEDS_MORE,
        /** The block is good. {@link #content()} returns its content. */
        GOOD,
        /** The bytes are not the next block of this file. */
        BAD
    }

    private final String file;
    private final long slot;
    private final CRC32C all = new CRC32C();
    private int seed;
    private int blocks;
    private long offset;
    private boolean isPieceOpen;
    private boolean isComplete;
    private int kind;
    private Bytes content = Bytes.EMPTY;
    private @Nullable Bytes header;

    BlockChecker(String file, long slot) {
        this.file = file;
        this.slot = slot;
    }

    /** Returns the total size of the good blocks so far. */
    long offset() {
        return offset;
    }

    /** Returns true if the file is complete and good, including its footer. */
    boolean isComplete() {
        return isComplete;
    }

    /** Returns the header of the writer; null before the first block. */
    @Nullable
    Bytes header() {
        return header;
    }

    /** Returns the content of the last good block: a slice of the buffer that it was read from. */
    Bytes content() {
        return content;
    }

    /** Returns true if the last good block contains state. */
    boolean isData() {
        return kind == SnapshotFormat.DATA || kind == SnapshotFormat.DATA_GOES_ON;
    }

    /** Returns true if the piece of state in the last good block continues in the next block. */
    boolean goesOn() {
        return kind == SnapshotFormat.DATA_GOES_ON;
    }

    /**
     * Checks the block at the position of the buffer. Moves the position behind the block if it is good.
     *
     * @throws synod.journal.UnusableFormatException if the block is the header of a newer version
     */
    Progress next(ByteBuffer buffer) {
        int at = buffer.position();
        int available = buffer.remaining();
        if (available < SnapshotFormat.BLOCK_HEADER_BYTES) {
            return isComplete && available > 0 ? Progress.BAD : Progress.NEEDS_MORE;
        }
        int length = buffer.getInt(at + 4);
        if (isComplete || length < 0 || length > SnapshotFormat.CONTENT_BYTES || buffer.getInt(at + 8) != blocks) {
            return Progress.BAD;
        }
        int size = SnapshotFormat.BLOCK_HEADER_BYTES + length;
        if (available < size) {
            return Progress.NEEDS_MORE;
        }
        if (!SnapshotFormat.isGood(buffer, at, seed)) {
            return Progress.BAD;
        }
        kind = buffer.getInt(at);
        content = Bytes.wrap(buffer.array(), buffer.arrayOffset() + at + SnapshotFormat.BLOCK_HEADER_BYTES, length);
        if (!isInPlace(size)) {
            return Progress.BAD;
        }
        int checksum = buffer.getInt(at + 12);
        SnapshotFormat.chain(all, checksum);
        if (blocks == 0) {
            seed = checksum;
        }
        blocks++;
        offset += size;
        buffer.position(at + size);
        return Progress.GOOD;
    }

    private boolean isInPlace(int size) {
        if (blocks == 0) {
            Bytes found = kind == SnapshotFormat.HEADER ? SnapshotFormat.header(file, content, slot) : null;
            header = found == null ? null : found.compact();
            return header != null;
        }
        return switch (kind) {
            case SnapshotFormat.DATA -> {
                isPieceOpen = false;
                yield true;
            }
            case SnapshotFormat.DATA_GOES_ON -> {
                isPieceOpen = true;
                yield true;
            }
            case SnapshotFormat.FOOTER -> {
                isComplete = !isPieceOpen
                        && SnapshotFormat.isFooter(content, offset + size, blocks + 1, (int) all.getValue());
                yield isComplete;
            }
            default -> false;
        };
    }
}
