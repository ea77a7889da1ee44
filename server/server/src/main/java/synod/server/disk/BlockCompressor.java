package synod.server.disk;

import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.history.Compressor;
import synod.service.zookeeper.history.HistoryRecorder;

/** Compresses the blocks of the history with LZ4, if their content allows it. The Java code of the library needs no native files. */
final class BlockCompressor implements Compressor {
    /** After a block that saves less than a quarter, some stay as they are. Their number doubles with each such block in a row. */
    private static final int MIN_SKIPPED_BLOCKS = 8;

    private static final int MAX_SKIPPED_BLOCKS = 128;

    private static final int MIN_BYTES = 256;
    private static final int KEPT_BUFFER_BYTES = 2 * HistoryRecorder.BLOCK_BYTES;

    private final byte[] buffer = new byte[KEPT_BUFFER_BYTES];
    private int pause;
    private int skipped;

    @Override
    public Bytes compress(Bytes plain) {
        if (plain.length() < MIN_BYTES) {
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
