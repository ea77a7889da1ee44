package synod.server.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Fills a part of a file with zeros. For any thread. */
final class Zeros {
    static final int PIECE_BYTES = 256 << 10;
    private static final int PIECES_PER_CALL = 32;

    private static final ByteBuffer PIECE = ByteBuffer.allocateDirect(PIECE_BYTES);

    private Zeros() {}

    /** Writes the zeros from one position up to another. */
    static void write(FileChannel channel, long from, long to) throws IOException {
        channel.position(from);
        for (long at = from; at < to; ) {
            ByteBuffer[] pieces = new ByteBuffer[(int) Math.min(PIECES_PER_CALL, (to - at - 1) / PIECE_BYTES + 1)];
            for (int i = 0; i < pieces.length; i++) {
                pieces[i] = PIECE.slice(0, (int) Math.min(PIECE_BYTES, to - at - (long) i * PIECE_BYTES));
            }
            at += channel.write(pieces);
        }
    }
}
