package synod.runtime;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFile;

/**
 * Writes to the files of one folder that bypass the page cache ({@code O_DIRECT}). They suit a log that is seldom read. The
 * kernel allocates no pages for it, and a later fsync has no large backlog that would delay the journal. One thread at a time.
 */
final class DirectWrites {
    private static final Logger log = LoggerFactory.getLogger("disk");

    /** A shorter write is cheaper through the cache. */
    static final int MIN_BYTES = 128 << 10;

    private static final int BUFFER_BYTES = 2 << 20;

    private @Nullable ByteBuffer aligned;
    private int blockBytes;
    private boolean isPossible = true;

    /** Writes the whole blocks of a long buffer directly, and everything else through {@code cached}. */
    void write(Path path, long position, ByteBuffer from, DiskFile cached) {
        long base = position - from.position();
        if (isPossible && from.remaining() >= MIN_BYTES) {
            try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT)) {
                ByteBuffer blocks = buffer(path);
                int head = Math.min(from.remaining(), Math.floorMod(-position, blockBytes));
                cached.write(position, from.slice(from.position(), head));
                from.position(from.position() + head);
                while (from.remaining() >= blockBytes) {
                    int length = Math.min(blocks.capacity(), from.remaining() / blockBytes * blockBytes);
                    blocks.clear().put(from.slice(from.position(), length)).flip();
                    from.position(from.position() + file.write(blocks, base + from.position()));
                }
            } catch (IOException | UnsupportedOperationException e) {
                // Some file systems have no direct writes. If the disk itself fails, so does the write below.
                log.debug("using the page cache for {}: {}", path.getParent(), e.getMessage());
                isPossible = false;
            }
        }
        cached.write(base + from.position(), from);
    }

    private ByteBuffer buffer(Path path) throws IOException {
        if (aligned == null) {
            blockBytes = Math.toIntExact(Files.getFileStore(path).getBlockSize());
            aligned = ByteBuffer.allocateDirect(Math.max(BUFFER_BYTES, 2 * blockBytes))
                    .alignedSlice(blockBytes);
        }
        return aligned;
    }
}
