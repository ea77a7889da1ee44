package synod.feature.migration;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.zip.Adler32;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.migration.files.ZooKeeperSnapshotWriter;
import synod.replica.wire.quorum.SnapshotStreamReader;
import synod.server.files.DataModes;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.zab.Transaction;

/** Reads and writes single files of ZooKeeper's servers. The readers check all checksums, and keep only one part in memory. */
final class ZooKeeperFiles {
    private static final int SNAPSHOT_MAGIC = 0x5a4b534e;
    private static final int LOG_MAGIC = 0x5a4b4c47;
    private static final int HEADER_BYTES = 16;
    private static final int VERSION = 2;
    private static final int PIECE_BYTES = 1 << 20;

    /** The maximum length of a value. The server's own limit may have been higher than ours. */
    private static final int MAX_VALUE_BYTES = 512 << 20;

    /** The Adler-32 of all bytes before it, and the text "/". */
    private static final int SEAL_BYTES = 13;

    private static final int DIGEST_BYTES = 20;
    private static final byte END_OF_RECORD = 'B';

    /** The sections after the first checksum, and room to reach the end of a compressed file. */
    private static final int TRAILER_BYTES = 256;

    /** The default of {@code preAllocSize}. A preallocated log has a multiple of this length, with or without its header. */
    private static final long PREALLOCATED_BYTES = 64 << 20;

    /** ZooKeeper extends a log before a record only if fewer bytes than these are left, whatever the record's length is. */
    private static final int PREALLOCATION_MARGIN = 4096;

    /**
     * The end of a log file inside a record.
     *
     * @param mayBeCrash see {@link CutLog}
     */
    record Cut(long length, boolean mayBeCrash) {}

    private ZooKeeperFiles() {}

    /** Receives the transactions of a log. */
    interface Transactions {
        void accept(Bytes transaction) throws MalformedBytesException;
    }

    private static InputStream open(Path file) throws IOException {
        InputStream raw = new BufferedInputStream(Files.newInputStream(file), PIECE_BYTES);
        String name = file.getFileName().toString();
        if (name.endsWith(".gz")) {
            return new GZIPInputStream(raw, PIECE_BYTES);
        }
        return name.endsWith(".snappy") ? new SnappyBlocks(raw) : raw;
    }

    /**
     * Reads a snapshot, and returns its uncompressed length without the checksums.
     *
     * @throws IOException if the file cannot be read, or is damaged; the message says where
     */
    static long readSnapshot(Path file, SnapshotStreamReader.Sink to) throws IOException {
        return readSnapshot(file, to, true);
    }

    /** Like {@link #readSnapshot}, but accepts a file that a crash has cut after the checksum of all its znodes, as ZooKeeper does. */
    static long readSnapshotAfterCrash(Path file, SnapshotStreamReader.Sink to) throws IOException {
        return readSnapshot(file, to, false);
    }

    private static long readSnapshot(Path file, SnapshotStreamReader.Sink to, boolean needsTrailer) throws IOException {
        try (InputStream in = open(file)) {
            Adler32 checksum = new Adler32();
            byte[] header = in.readNBytes(HEADER_BYTES);
            if (header.length < HEADER_BYTES || ByteBuffer.wrap(header).getInt() != SNAPSHOT_MAGIC) {
                throw new IOException("it is not a snapshot of ZooKeeper");
            }
            checksum.update(header);
            SnapshotStreamReader reader = new SnapshotStreamReader(to, MAX_VALUE_BYTES, true);
            byte[] piece = new byte[PIECE_BYTES];
            long position = HEADER_BYTES;
            byte[] rest = new byte[0];
            while (!reader.isComplete()) {
                int count = in.read(piece);
                if (count < 0) {
                    throw new EOFException("it ends at byte " + position + ", before its last znode");
                }
                int used = reader.accept(Bytes.wrap(piece, 0, count));
                checksum.update(piece, 0, used);
                position += used;
                rest = Arrays.copyOfRange(piece, used, count);
            }
            ByteBuffer end = ByteBuffer.allocate(rest.length + TRAILER_BYTES);
            end.put(rest, 0, rest.length).put(in.readNBytes(TRAILER_BYTES)).flip();
            checkSeal(end, checksum, position);
            // Releases before 3.6 write nothing more.
            if (end.remaining() >= DIGEST_BYTES + SEAL_BYTES && end.getInt(end.position() + Long.BYTES) == 2) {
                update(checksum, end, DIGEST_BYTES);
                checkSeal(end, checksum, position);
            }
            // Releases from 3.9 on add the last zxid.
            if (needsTrailer && end.hasRemaining()) {
                update(checksum, end, Math.min(Long.BYTES, end.remaining()));
                checkSeal(end, checksum, position);
            }
            return position;
        } catch (MalformedBytesException e) {
            throw new IOException("it is damaged: " + e.getMessage(), e);
        }
    }

    private static void checkSeal(ByteBuffer end, Adler32 checksum, long position) throws IOException {
        if (end.remaining() < SEAL_BYTES) {
            throw new EOFException("it ends at byte " + position + ", before its checksum");
        }
        if (end.getLong(end.position()) != checksum.getValue()) {
            throw new IOException("it is damaged before byte " + position + ": wrong checksum");
        }
        update(checksum, end, SEAL_BYTES);
    }

    private static void update(Adler32 checksum, ByteBuffer from, int count) {
        checksum.update(from.array(), from.arrayOffset() + from.position(), count);
        from.position(from.position() + count);
    }

    /**
     * Reads a log up to its end, which can be an unfinished record or the zeros of its reserved space.
     *
     * @return null unless the file itself ends inside a record. After a crash, zeros follow that record
     * @throws IOException if the file cannot be read, or a complete record is damaged; the message says where
     */
    static @Nullable Cut readLog(Path file, Transactions to) throws IOException {
        long size = Files.size(file);
        if (size == 0) {
            return null;
        }
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(file), PIECE_BYTES))) {
            byte[] header = in.readNBytes(HEADER_BYTES);
            if (header.length < HEADER_BYTES || ByteBuffer.wrap(header).getInt() != LOG_MAGIC) {
                throw new IOException("it is not a transaction log of ZooKeeper");
            }
            long position = HEADER_BYTES;
            while (position + Long.BYTES + Integer.BYTES < size) {
                long expected = in.readLong();
                int length = in.readInt();
                long next = position + Long.BYTES + Integer.BYTES + length + 1L;
                if (length <= 0) {
                    return null;
                }
                if (next > size) {
                    boolean mayBeCrash =
                            mayEndBatch(size, next == size + 1) || hasOutgrownPreallocation(file, position, size);
                    return cutAt(file, size, mayBeCrash);
                }
                byte[] transaction = in.readNBytes(length);
                if (in.readByte() != END_OF_RECORD) {
                    return null;
                }
                Adler32 checksum = new Adler32();
                checksum.update(transaction);
                if (checksum.getValue() != expected) {
                    throw new IOException("its record at byte " + position + " is damaged: wrong checksum");
                }
                try {
                    to.accept(Bytes.wrap(transaction));
                } catch (MalformedBytesException e) {
                    throw new IOException("its record at byte " + position + " cannot be used: " + e.getMessage(), e);
                }
                position = next;
            }
            byte[] rest = in.readNBytes((int) Math.max(0, size - position));
            // The checksum of a record begins with zeros too, so only a whole one tells them from preallocated space.
            boolean isUnused = Arrays.equals(rest, new byte[rest.length])
                    && (rest.length == 0 || rest.length >= Long.BYTES || isPreallocatedLength(size));
            return isUnused ? null : cutAt(file, size, mayEndBatch(size, rest.length >= Long.BYTES));
        }
    }

    /**
     * Returns true if a crash can have ended a batch here. ZooKeeper 3.9 extends a log only between two batches, so many records can follow
     * the preallocated space. Its buffer never splits the body of a record, while a copy mostly ends inside one.
     */
    private static boolean mayEndBatch(long size, boolean isNextToBody) {
        return isNextToBody && size > PREALLOCATED_BYTES;
    }

    private static boolean isPreallocatedLength(long size) {
        return size >= PREALLOCATED_BYTES
                && (size % PREALLOCATED_BYTES == 0 || size % PREALLOCATED_BYTES == HEADER_BYTES);
    }

    /** Returns true if a record begins in preallocated space that is too short for it, and the file has all of that space. */
    private static boolean hasOutgrownPreallocation(Path file, long record, long size) throws IOException {
        long preallocated = size - size % PREALLOCATED_BYTES;
        if (record + PREALLOCATION_MARGIN >= preallocated + HEADER_BYTES) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            // A copy often ends at a round length too, but preallocated space ends with a zero.
            in.skipNBytes(size - 1);
            return size > preallocated || in.read() == 0;
        }
    }

    /** A file that has grown while it was read belongs to a running server, and is not cut. */
    private static @Nullable Cut cutAt(Path file, long size, boolean mayBeCrash) throws IOException {
        return Files.size(file) == size ? new Cut(size, mayBeCrash) : null;
    }

    private static OutputStream create(Path file) throws IOException {
        return Channels.newOutputStream(DataModes.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
    }

    /** Writes a snapshot to a folder, and makes its content durable. */
    static void writeSnapshot(Path folder, ZooKeeperState state) throws IOException {
        Path file = folder.resolve("snapshot." + Long.toHexString(state.zxid()));
        try (OutputStream out = create(file)) {
            ZooKeeperSnapshotWriter.write(state, piece -> {
                try {
                    out.write(piece.array(), piece.offset(), piece.length());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        SavedState.force(file);
    }

    /** Writes a log with at least one transaction to a folder, and makes its content durable. */
    static void writeLog(Path folder, List<Transaction> log) throws IOException {
        Path file = folder.resolve("log." + Long.toHexString(log.get(0).zxid()));
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(create(file)))) {
            out.writeInt(LOG_MAGIC);
            out.writeInt(VERSION);
            out.writeLong(0);
            for (Transaction transaction : log) {
                byte[] data = transaction.data().toArray();
                Adler32 checksum = new Adler32();
                checksum.update(data);
                out.writeLong(checksum.getValue());
                out.writeInt(data.length);
                out.write(data);
                out.writeByte(END_OF_RECORD);
            }
        }
        SavedState.force(file);
    }
}
