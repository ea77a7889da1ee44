package synod.server.disk;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.history.Compressor;
import synod.service.zookeeper.history.HistoryRecorder;

/** Compresses the blocks of the history with LZ4, if that is worth the time. The Java code of the library needs no native files. */
final class BlockCompressor implements Compressor {
    /** After a block that saves less than a quarter, some stay as they are. Their number doubles with each such block in a row. */
    private static final int MIN_SKIPPED_BLOCKS = 8;

    private static final int MAX_SKIPPED_BLOCKS = 128;

    private static final int MIN_BYTES = 256;
    private static final int KEPT_BUFFER_BYTES = 2 * HistoryRecorder.BLOCK_BYTES;

    /** Compression gets one part in this many of the time. At a high rate of writes it would take a processor from the requests. */
    private static final int TIME_SHARE = 100;

    /** The unused time that is kept for a burst. */
    private static final long MAX_CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final LongSupplier nanoTime;
    private final byte[] buffer = new byte[KEPT_BUFFER_BYTES];
    private int pause;
    private int skipped;
    private long creditNanos = MAX_CREDIT_NANOS;
    private long creditedAt;

    BlockCompressor(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.creditedAt = nanoTime.getAsLong();
    }

    @Override
    public Bytes compress(Bytes plain) {
        long now = nanoTime.getAsLong();
        creditNanos = Math.min(MAX_CREDIT_NANOS, creditNanos + (now - creditedAt) / TIME_SHARE);
        creditedAt = now;
        if (plain.length() < MIN_BYTES || creditNanos <= 0) {
            return plain;
        }
        if (skipped > 0) {
            skipped--;
            return plain;
        }
        LZ4Compressor compressor = LZ4Factory.safeInstance().fastCompressor();
        int room = compressor.maxCompressedLength(plain.length());
        byte[] out = room <= buffer.length ? buffer : new byte[room];
        int length = compressor.compress(plain.array(), plain.offset(), plain.length(), out, 0, room);
        // A pause of the whole process must not end the compression for long.
        creditNanos = Math.max(-MAX_CREDIT_NANOS, creditNanos - (nanoTime.getAsLong() - now));
        boolean hasPaid = length <= plain.length() / 4 * 3;
        pause = hasPaid ? 0 : Math.min(MAX_SKIPPED_BLOCKS, Math.max(MIN_SKIPPED_BLOCKS, 2 * pause));
        skipped = pause;
        return length < plain.length() ? Bytes.wrap(out, 0, length) : plain;
    }

    @Override
    public Bytes expand(Bytes stored, int plainLength) throws MalformedBytesException {
        byte[] plain = new byte[plainLength];
        try {
            return Bytes.wrap(
                    plain,
                    0,
                    LZ4Factory.safeInstance()
                            .safeDecompressor()
                            .decompress(stored.array(), stored.offset(), stored.length(), plain, 0));
        } catch (LZ4Exception e) {
            throw new MalformedBytesException(String.valueOf(e.getMessage()));
        }
    }
}
