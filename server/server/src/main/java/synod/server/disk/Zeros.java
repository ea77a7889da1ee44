package synod.server.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fills a part of a file with zeros. For any thread. */
final class Zeros {
    private static final Logger log = LoggerFactory.getLogger("disk");

    static final int PIECE_BYTES = 256 << 10;
    private static final int PIECES_PER_CALL = 32;

    /**
     * A journal asks for this much at once only if it is written in bulk, as in a catch-up. Then the page cache would cost more processor
     * time than the records. Otherwise it saves a restart from reading the zeros from the disk.
     */
    private static final long DIRECT_BYTES = 2 << 20;

    private static final ByteBuffer PIECE = DirectWrites.alignedBuffer(PIECE_BYTES);

    private Zeros() {}

    /** Writes the zeros from one position up to another. An fsync should follow, because this may wait for the disk already. */
    static void write(Path path, FileChannel cached, long from, long to) throws IOException {
        if (to - from >= DIRECT_BYTES && (from | to) % PIECE_BYTES == 0) {
            try (FileChannel direct = DirectWrites.openDirect(path)) {
                write(direct, from, to);
                return;
            } catch (IOException | UnsupportedOperationException e) {
                log.debug("a direct write to {} has failed, so the page cache takes it", path, e);
            }
        }
        write(cached, from, to);
    }

    private static void write(FileChannel channel, long from, long to) throws IOException {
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
