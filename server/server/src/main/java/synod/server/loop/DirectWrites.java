package synod.server.loop;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.List;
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

    /**
     * Writes the whole blocks of a long write directly, and both ends through {@code cached}.
     *
     * @return false if the caller must write everything through the cache; the buffers are then unchanged
     */
    boolean write(Path path, long position, List<ByteBuffer> parts, DiskFile cached) {
        long end = position + parts.stream().mapToLong(ByteBuffer::remaining).sum();
        if (!isPossible || end - position < MIN_BYTES) {
            return false;
        }
        ArrayDeque<ByteBuffer> rest = new ArrayDeque<>();
        parts.forEach(part -> rest.add(part.duplicate()));
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT)) {
            ByteBuffer blocks = buffer(path);
            long at = Math.min(end, position + Math.floorMod(-position, blockBytes));
            cached.write(position, fill(blocks, at - position, rest));
            while (end - at >= blockBytes) {
                fill(blocks, Math.min(blocks.capacity(), (end - at) / blockBytes * blockBytes), rest);
                while (blocks.hasRemaining()) {
                    at += file.write(blocks, at);
                }
            }
            cached.write(at, fill(blocks, end - at, rest));
        } catch (IOException | UnsupportedOperationException e) {
            // Some file systems have no direct writes. If the disk itself fails, so does the caller's write.
            log.debug("using the page cache for {}: {}", path.getParent(), e.getMessage());
            isPossible = false;
            return false;
        }
        parts.forEach(part -> part.position(part.limit()));
        return true;
    }

    /** Moves the next bytes to a buffer, and returns it ready for reading. */
    private static ByteBuffer fill(ByteBuffer blocks, long length, ArrayDeque<ByteBuffer> rest) {
        blocks.clear().limit((int) length);
        while (blocks.hasRemaining()) {
            ByteBuffer part = rest.getFirst();
            int count = Math.min(part.remaining(), blocks.remaining());
            blocks.put(part.slice(part.position(), count));
            if (!part.position(part.position() + count).hasRemaining()) {
                rest.removeFirst();
            }
        }
        return blocks.flip();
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
