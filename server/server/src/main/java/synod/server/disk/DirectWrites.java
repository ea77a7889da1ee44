package synod.server.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.service.zookeeper.history.HistoryLog;

/**
 * Writes a fast stream of history past the page cache. In the cache it would cost twice the processor time, and reach the disk in bursts
 * that delay the fsyncs of the journal.
 *
 * <p>A direct write waits for the disk. So the cache still takes a slow stream, a backlog, and all writes after a slow one. For one thread.
 */
final class DirectWrites {
    private static final Logger log = LoggerFactory.getLogger("disk");

    /** Shorter writes take too many turns of the disk from the journal. */
    private static final int BUFFER_BYTES = 512 << 10;

    /** A stream is fast if it fills the buffer in this time, and a disk if it takes the buffer in this time. */
    private static final long FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A slow write is followed by a pause of this many times its duration. */
    private static final int PAUSE_FACTOR = 100;

    /** Opens a file for direct writes. */
    interface Opener {
        FileChannel open(Path path) throws IOException;
    }

    private final Opener opener;
    private final BooleanSupplier isBehind;
    private final LongSupplier nanoTime;
    private long writtenAt;
    private long pausedUntil;
    private boolean isRefused;

    /** @param isBehind returns true if there is no time to wait for the disk */
    DirectWrites(Opener opener, BooleanSupplier isBehind, LongSupplier nanoTime) {
        this.opener = opener;
        this.isBehind = isBehind;
        this.nanoTime = nanoTime;
        this.pausedUntil = nanoTime.getAsLong();
        this.writtenAt = pausedUntil - FAST_NANOS;
    }

    /** The {@link Opener} of the system. */
    static FileChannel openDirect(Path path) throws IOException {
        return FileChannel.open(path, StandardOpenOption.WRITE, com.sun.nio.file.ExtendedOpenOption.DIRECT);
    }

    /** Returns a buffer that the disk can read without a copy. */
    static ByteBuffer newBuffer() {
        return ByteBuffer.allocateDirect(BUFFER_BYTES + HistoryLog.PAGE_BYTES - 1)
                .alignedSlice(HistoryLog.PAGE_BYTES);
    }

    /** Returns a file that may write a whole {@linkplain #newBuffer buffer} directly, and leaves all else to {@code cached}. */
    DiskFile wrap(DiskFile cached, Path path) {
        return new Wrapped(cached, path);
    }

    private final class Wrapped implements DiskFile {
        private final DiskFile cached;
        private final Path path;
        private @Nullable FileChannel direct;

        Wrapped(DiskFile cached, Path path) {
            this.cached = cached;
            this.path = path;
        }

        @Override
        public void write(long position, ByteBuffer from) {
            long now = nanoTime.getAsLong();
            boolean fits = from.remaining() == BUFFER_BYTES && position % HistoryLog.PAGE_BYTES == 0;
            boolean pays = now - writtenAt < FAST_NANOS && now - pausedUntil >= 0 && !isBehind.getAsBoolean();
            if (!fits || !pays || isRefused || !writeDirectly(position, from, now)) {
                cached.write(position, from);
            }
            writtenAt = nanoTime.getAsLong();
        }

        /** Returns false after a failure. The write through the cache then succeeds, or reports the cause. */
        private boolean writeDirectly(long position, ByteBuffer from, long began) {
            try {
                FileChannel channel = direct == null ? opener.open(path) : direct;
                direct = channel;
                if (channel.write(from.duplicate(), position) < from.remaining()) {
                    return false;
                }
            } catch (IOException | UnsupportedOperationException e) {
                isRefused = true;
                log.debug(
                        "the history of znodes uses the page cache from now on, because a direct write has failed", e);
                return false;
            }
            from.position(from.limit());
            long ended = nanoTime.getAsLong();
            if (ended - began >= FAST_NANOS) {
                pausedUntil = ended + PAUSE_FACTOR * (ended - began);
            }
            return true;
        }

        @Override
        public int read(long position, ByteBuffer into) {
            return cached.read(position, into);
        }

        @Override
        public void preallocate(long size) {
            cached.preallocate(size);
        }

        @Override
        public void fsync() {
            cached.fsync();
        }

        @Override
        public long size() {
            return cached.size();
        }

        @Override
        public void truncate(long size) {
            cached.truncate(size);
        }

        @Override
        public void close() {
            try (cached) {
                if (direct != null) {
                    direct.close();
                }
            } catch (IOException e) {
                throw new DiskFailureException("cannot close " + path + ": " + e.getMessage(), e);
            }
        }
    }
}
