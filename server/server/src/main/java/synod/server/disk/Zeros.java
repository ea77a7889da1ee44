package synod.server.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Fills a part of a file with zeros. For any thread. */
final class Zeros {
    /**
     * The length of one system call. Linux sizes the folios of its page cache by the write that creates them. Each later record dirties a
     * whole folio, whose blocks the fsync must scan. Shorter calls would make the filling itself expensive.
     */
    private static final int PIECE_BYTES = 64 << 10;

    private static final ByteBuffer PIECE = ByteBuffer.allocateDirect(PIECE_BYTES);

    private Zeros() {}

    /** Writes the zeros from one position up to another. */
    static void write(FileChannel channel, long from, long to) throws IOException {
        for (long at = from; at < to; ) {
            at += channel.write(PIECE.slice(0, (int) Math.min(PIECE_BYTES, to - at)), at);
        }
    }
}
