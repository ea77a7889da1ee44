package synod.server.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.journal.DiskFile;
import synod.journal.MemoryDisk;

/** Tests of the choice between a direct write and the page cache. */
final class DirectWritesTest {
    private static final long MILLIS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ByteBuffer buffer = DirectWrites.newBuffer();
    private final DiskFile cached = new MemoryDisk().open("a");
    private Path path;
    private long now;
    private long end;
    private long openNanos;
    private boolean isBehind;
    private int opened;

    @BeforeEach
    void createFile(@TempDir Path folder) throws IOException {
        path = Files.createFile(folder.resolve("a"));
    }

    /** The direct writes go to a real file, and the others to one in memory. */
    private DiskFile splitFile() {
        return wrap(cached, at -> {
            now += openNanos;
            return FileChannel.open(at, StandardOpenOption.WRITE);
        });
    }

    private DiskFile wrap(DiskFile file, DirectWrites.Opener opener) {
        return new DirectWrites(opener, () -> isBehind, () -> now).wrap(file, path);
    }

    private boolean writesDirectly(DiskFile file, long afterMillis, int bytes) {
        now += afterMillis * MILLIS;
        file.write(end, buffer.clear().limit(bytes));
        assertThat(buffer.hasRemaining()).isFalse();
        end += bytes;
        assertThat(Math.max(cached.size(), path.toFile().length())).isEqualTo(end);
        return cached.size() < end;
    }

    private boolean writesDirectly(DiskFile file, long afterMillis) {
        return writesDirectly(file, afterMillis, buffer.capacity());
    }

    @Test
    void onlyWholeBuffersOfAFastStreamWaitForTheDisk() {
        try (DiskFile file = splitFile()) {
            assertThat(writesDirectly(file, 1)).as("the first").isFalse();
            assertThat(writesDirectly(file, 10)).as("a fast stream").isTrue();
            assertThat(writesDirectly(file, 60)).as("a slow stream").isFalse();
            isBehind = true;
            assertThat(writesDirectly(file, 10)).as("a backlog").isFalse();
            isBehind = false;
            assertThat(writesDirectly(file, 10, 100)).as("a part").isFalse();
            assertThat(writesDirectly(file, 10)).as("inside a page").isFalse();
        }
    }

    @Test
    void slowDiskGetsAPauseOfAHundredTimesItsDelay() {
        openNanos = 60 * MILLIS;
        try (DiskFile file = splitFile()) {
            writesDirectly(file, 0);
            assertThat(writesDirectly(file, 10)).isTrue();

            assertThat(writesDirectly(file, 5_950)).isFalse();
            assertThat(writesDirectly(file, 40)).isFalse();
            assertThat(writesDirectly(file, 20)).isTrue();
        }
    }

    @Test
    void fileSystemWithoutDirectWritesIsAskedOnce() {
        try (DiskFile file = wrap(cached, at -> {
            opened++;
            throw new IOException("Invalid argument");
        })) {
            for (int i = 0; i < 4; i++) {
                assertThat(writesDirectly(file, 1)).isFalse();
            }
        }
        assertThat(opened).isOne();
    }

    @Test
    void readerOfTheCacheSeesTheDirectWritesOverOldContent() throws IOException {
        Files.write(path, new byte[3 * buffer.capacity()]);
        SplittableRandom random = new SplittableRandom(1);
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        DirectWrites.Opener system = at -> {
            opened++;
            return DirectWrites.openDirect(at);
        };

        try (FileDisk disk = FileDisk.open(path.resolveSibling("."));
                DiskFile file = wrap(disk.open("a"), system)) {
            int whole = buffer.capacity();
            for (int length : new int[] {100, whole - 100, whole, 4_096, whole, whole, 7}) {
                byte[] bytes = new byte[length];
                random.nextBytes(bytes);
                file.write(expected.size(), buffer.clear().put(bytes).flip());
                expected.write(bytes);
                assertThat(Arrays.mismatch(Files.readAllBytes(path), expected.toByteArray()))
                        .isIn(-1, expected.size());
            }
        }
        assertThat(opened).isOne();
    }
}
