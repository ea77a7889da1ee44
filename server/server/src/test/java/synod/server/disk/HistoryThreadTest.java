package synod.server.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import synod.journal.MemoryDisk;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.history.Compressor;
import synod.service.zookeeper.history.HistoryBlock;
import synod.service.zookeeper.history.HistoryLog;
import synod.service.zookeeper.history.LongValues;
import synod.service.zookeeper.history.Reach;

/** Tests of the queue and the compression of the history. */
final class HistoryThreadTest {
    private final MemoryDisk disk = new MemoryDisk();
    private final HistoryLog log = new HistoryLog(new HistoryLog.Folder(disk, disk::open, Compressor.NONE), 1, 1 << 20);

    private static HistoryBlock block(long zxid) {
        return new HistoryBlock(Bytes.wrap(new byte[1_000]), new LongValues(), 0, 0, zxid, OptionalLong.empty());
    }

    @Test
    void diskThatHangsCostsTheHistoryAndNeitherTheLoopNorTheHeap() {
        try (HistoryThread thread = new HistoryThread(log, 6_500, () -> 1 << 20, () -> 0)) {
            thread.start();
            thread.resume(0, 0, 0);
            CompletableFuture<Boolean> hang = new CompletableFuture<>();
            CompletableFuture<Boolean> blocked = thread.submit(files -> hang.join());
            int taken = 0;
            for (long zxid = 1; zxid <= 10_000; zxid++) {
                if (thread.append(block(zxid))) {
                    taken++;
                } else {
                    thread.restart(new Reach(zxid, 0, Reach.Limit.OVERLOAD));
                }
            }
            assertThat(taken).isEqualTo(3);

            hang.complete(true);

            assertThat(HistoryThread.await(blocked)).isTrue();
            assertThat(HistoryThread.await(thread.submit(HistoryLog::reach)))
                    .isEqualTo(new Reach(10_000, 0, Reach.Limit.OVERLOAD));
            assertThat(thread.gaps()).isOne();
            assertThat(thread.append(block(10_001))).isTrue();
        }
    }

    @Test
    void onlyBlocksThatGetShorterAreCompressed() throws MalformedBytesException {
        BlockCompressor compressor = new BlockCompressor();
        Bytes text = Bytes.wrap("/app/config=on;".repeat(20_000).getBytes(StandardCharsets.UTF_8));
        byte[] noise = new byte[65_536];
        new Random(1).nextBytes(noise);

        Bytes stored = compressor.compress(text);

        assertThat(stored.length()).isLessThan(text.length() / 10);
        assertThat(compressor.expand(stored, text.length())).isEqualTo(text);
        assertThat(compressor.compress(Bytes.wrap(noise)).array()).isSameAs(noise);
    }

    @Test
    void everyBlockOfABurstIsCompressed() {
        BlockCompressor compressor = new BlockCompressor();
        Bytes zeros = Bytes.wrap(new byte[65_536]);

        for (int block = 0; block < 1_000; block++) {
            assertThat(compressor.compress(zeros).length())
                    .as("block %d", block)
                    .isLessThan(1_000);
        }
    }
}
