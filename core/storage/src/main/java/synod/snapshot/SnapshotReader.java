package synod.snapshot;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.kernel.Bytes;

/** Reads a snapshot file from the first block to the last. */
final class SnapshotReader {
    private static final int WINDOW_BYTES = 16 * SnapshotFormat.BLOCK_BYTES;

    private SnapshotReader() {}

    /**
     * Reads the whole file. Passes the state to {@code sink}, unless it is null.
     *
     * @throws DamagedSnapshotException if the file is damaged or incomplete
     * @throws synod.journal.UnusableFormatException if the format is newer
     */
    static SnapshotInfo read(Disk disk, SnapshotFormat.Name name, @Nullable BlockSink sink) {
        try (DiskFile file = disk.open(name.toString())) {
            return read(file, name.toString(), name, sink);
        } catch (DiskFailureException failure) {
            throw unreadable(name.toString(), 0, failure);
        }
    }

    /** Reads the whole file. {@code name} is used in messages and may differ from the file's name. */
    static SnapshotInfo read(DiskFile file, String fileName, SnapshotFormat.Name name, @Nullable BlockSink sink) {
        BlockChecker checker = new BlockChecker(fileName, name.slot());
        Pieces pieces = new Pieces(sink);
        try {
            long size = file.size();
            walk(file, size, checker, pieces);
            Bytes header = checker.header();
            if (!checker.isComplete() || checker.offset() != size || header == null) {
                throw new DamagedSnapshotException(
                        fileName + " is damaged at byte " + checker.offset() + " of " + size);
            }
            return new SnapshotInfo(name.slot(), name.journalPosition(), size, header);
        } catch (DiskFailureException failure) {
            throw unreadable(fileName, checker.offset(), failure);
        }
    }

    /**
     * Reads the first block of a snapshot file.
     *
     * @throws DamagedSnapshotException if the first block is damaged
     * @throws synod.journal.UnusableFormatException if the format is newer
     */
    static SnapshotInfo find(Disk disk, SnapshotFormat.Name name) {
        try (DiskFile file = disk.open(name.toString())) {
            return find(file, name.toString(), name);
        } catch (DiskFailureException failure) {
            throw unreadable(name.toString(), 0, failure);
        }
    }

    /** Reads the first block. {@code fileName} is used in messages. */
    static SnapshotInfo find(DiskFile file, String fileName, SnapshotFormat.Name name) {
        BlockChecker checker = new BlockChecker(fileName, name.slot());
        try {
            long size = file.size();
            ByteBuffer first = ByteBuffer.allocate((int) Math.min(SnapshotFormat.BLOCK_BYTES, size));
            file.read(0, first);
            checker.next(first.flip());
            Bytes header = checker.header();
            if (header == null) {
                throw new DamagedSnapshotException(fileName + " is damaged at byte 0 of " + size);
            }
            return new SnapshotInfo(name.slot(), name.journalPosition(), size, header);
        } catch (DiskFailureException failure) {
            throw unreadable(fileName, checker.offset(), failure);
        }
    }

    private static DamagedSnapshotException unreadable(String fileName, long offset, DiskFailureException failure) {
        // An unreadable block is as bad as a damaged one. The previous snapshot may be good.
        DamagedSnapshotException damaged = new DamagedSnapshotException(
                fileName + " cannot be read at byte " + offset + ": " + failure.getMessage());
        damaged.initCause(failure);
        return damaged;
    }

    /** Reads blocks until the file ends or a block is bad. */
    static void walk(DiskFile file, long size, BlockChecker checker, Pieces pieces) {
        ByteBuffer window = ByteBuffer.allocate((int) Math.min(WINDOW_BYTES, size));
        long loaded = 0;
        window.limit(0);
        while (true) {
            switch (checker.next(window)) {
                case GOOD -> pieces.take(checker);
                case BAD -> {
                    return;
                }
                case NEEDS_MORE -> {
                    if (loaded >= size) {
                        return;
                    }
                    window.compact();
                    window.limit((int) Math.min(window.capacity(), window.position() + size - loaded));
                    int read = file.read(loaded, window);
                    if (read == 0) {
                        return;
                    }
                    loaded += read;
                    window.flip();
                }
            }
        }
    }

    /** Joins the pieces of state as they were written. */
    static final class Pieces {
        private final @Nullable BlockSink sink;
        private byte[] open = new byte[0];

        Pieces(@Nullable BlockSink sink) {
            this.sink = sink;
        }

        void take(BlockChecker checker) {
            if (sink == null || !checker.isData()) {
                return;
            }
            Bytes content = checker.content();
            if (open.length == 0 && !checker.goesOn()) {
                sink.onBlock(content);
                return;
            }
            byte[] piece = new byte[open.length + content.length()];
            System.arraycopy(open, 0, piece, 0, open.length);
            System.arraycopy(content.array(), content.offset(), piece, open.length, content.length());
            if (checker.goesOn()) {
                open = piece;
            } else {
                open = new byte[0];
                sink.onBlock(Bytes.wrap(piece));
            }
        }
    }
}
