package synod.service.zookeeper.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import synod.journal.DiskFile;
import synod.service.zookeeper.tree.Tree;
import synod.tree.CreateMode;

/** Tests of the limits, the gaps and the restarts of a history. */
final class HistoryLogTest {
    private static final long HOUR = 3_600_000;

    private final RecordedTree server = new RecordedTree();

    private List<String> files() {
        return server.disk.list().stream()
                .filter(name -> name.startsWith("changes-"))
                .toList();
    }

    private String content() {
        StringBuilder all = new StringBuilder();
        for (String name : server.disk.list()) {
            try (DiskFile file = server.disk.open(name)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
                file.read(0, bytes);
                all.append(new String(bytes.array(), StandardCharsets.ISO_8859_1));
            }
        }
        return all.toString();
    }

    /** Returns the state after these creates, as a snapshot has it. */
    private static Tree stateAfter(String... paths) {
        RecordedTree twin = new RecordedTree();
        twin.create(paths);
        return twin.tree;
    }

    @Test
    void startCutsTheLogAtItsSnapshotAndTheReplayContinuesIt() {
        server.create("/a", "/b");
        server.recorder.checkpoint(server.zxid());
        server.create("/c", "/d");
        server.view();
        try (DiskFile file = server.disk.open(files().get(0))) {
            file.truncate(file.size() - 9);
        }

        server.load(stateAfter("/a", "/b"), RecordedTree.JOURNAL);
        server.create("/c");

        HistoryView view = server.view();
        assertThat(server.paths(view)).containsExactly("/c", "/b", "/a");
        assertThat(view.reach().zxid()).isZero();
        assertThat(view.reach().limit()).isEqualTo(Reach.Limit.START);
    }

    @Test
    void crashAfterTheLimitHasTakenTheLastCheckpointIsNoGap() {
        server.maxBytes = 64 << 10;
        server.load(new Tree(), RecordedTree.JOURNAL);
        server.create("/a");
        server.recorder.checkpoint(server.zxid());
        while (server.log.reach().zxid() == 0) {
            server.set("/a", "x".repeat(3_000));
        }
        // None of these files has had an fsync.
        files().forEach(server.disk::delete);

        server.load(stateAfter("/a"), RecordedTree.JOURNAL);

        assertThat(server.log.reach().limit()).isEqualTo(Reach.Limit.SIZE);
    }

    @Test
    void snapshotOfAnotherStateIsAGap() {
        for (Tree copied : List.of(stateAfter("/a", "/b", "/c"), stateAfter("/a", "/wrong"))) {
            server.load(new Tree(), RecordedTree.JOURNAL + copied.lastZxid());
            server.millis = new RecordedTree().millis;
            server.create("/a", "/b");
            server.recorder.checkpoint(server.zxid());
            long zxid = copied.lastZxid();

            server.load(copied, RecordedTree.JOURNAL + zxid);
            server.create("/later");

            HistoryView view = server.view();
            assertThat(server.paths(view)).containsExactly("/later");
            assertThat(view.reach()).isEqualTo(new Reach(zxid, server.millis - 1, Reach.Limit.COPY));
        }
    }

    @Test
    void anotherJournalDeletesTheHistory() {
        server.create("/a");
        server.recorder.checkpoint(server.zxid());

        server.load(stateAfter("/a"), RecordedTree.JOURNAL + 1);

        assertThat(files()).isEmpty();
        assertThat(server.view().reach().zxid()).isOne();
    }

    @Test
    void lostBlockIsAGap() {
        server.create("/a");
        server.view();
        server.create("/b");
        server.losesBlocks = true;
        server.view();
        server.losesBlocks = false;
        server.create("/c");

        HistoryView view = server.view();
        assertThat(server.paths(view)).containsExactly("/c");
        assertThat(view.reach().zxid()).isEqualTo(2);
        assertThat(view.reach().limit()).isEqualTo(Reach.Limit.OVERLOAD);
    }

    @Test
    void eachDamagedByteEndsTheHistoryThere() {
        int[] ends = new int[3];
        for (int i = 0; i < ends.length; i++) {
            server.create("/n" + i);
            server.view();
            ends[i] = (int) server.log.bytes();
        }
        for (int at = ends[0]; at < ends[1]; at++) {
            flip(at);
            HistoryView view = server.view();
            assertThat(server.paths(view)).as("byte %d", at).containsExactly("/n2");
            assertThat(view.reach().zxid()).isEqualTo(2);
            assertThat(view.reach().limit().isGap()).isTrue();
            flip(at);
        }
        assertThat(server.paths(server.view())).hasSize(3);
    }

    private void flip(int at) {
        try (DiskFile file = server.disk.open(files().get(0))) {
            ByteBuffer one = ByteBuffer.allocate(1);
            file.read(at, one);
            file.write(at, ByteBuffer.wrap(new byte[] {(byte) ~one.get(0)}));
        }
    }

    @Test
    void missingFileEndsTheHistoryThere() {
        for (String path : List.of("/a", "/b", "/c")) {
            server.create(path);
            server.millis += HOUR;
        }
        server.recorder.checkpoint(server.zxid());
        server.disk.delete(files().get(1));

        server.load(server.tree, RecordedTree.JOURNAL);

        HistoryView view = server.view();
        assertThat(server.paths(view)).containsExactly("/c");
        assertThat(view.reach().zxid()).isEqualTo(2);
        assertThat(view.reach().limit().isGap()).isTrue();
    }

    @Test
    void keptTimeIsAnUpperBoundAlsoOnAnIdleServer() {
        server.create("/secret", "gold", CreateMode.PERSISTENT);
        server.delete("/secret");
        server.millis += 2 * HOUR;
        server.create("/later");
        server.millis += 21 * HOUR;
        assertThat(server.paths(server.view())).hasSize(3);
        assertThat(content()).contains("gold");

        server.millis += HOUR + 10;
        HistoryView view = server.view();
        assertThat(server.paths(view)).containsExactly("/later");
        assertThat(view.reach()).isEqualTo(new Reach(2, server.millis - RecordedTree.KEEP_MILLIS, Reach.Limit.AGE));
        server.log.prune(Long.MAX_VALUE, server.millis);
        assertThat(content()).doesNotContain("gold").contains("/later");

        server.log.prune(Long.MAX_VALUE, server.millis + 2 * HOUR);
        assertThat(files()).isEmpty();
    }

    @Test
    void replayAfterAPurgeDoesNotRecordThePurgedChanges() {
        server.create("/secret", "gold", CreateMode.PERSISTENT);
        server.delete("/secret");
        server.view();
        server.recorder.dropUpTo(server.zxid());
        server.log.restart(new Reach(server.zxid(), server.millis, Reach.Limit.PURGE));

        server.load(new Tree(), RecordedTree.JOURNAL);
        server.create("/secret", "gold", CreateMode.PERSISTENT);
        server.delete("/secret");
        server.create("/later");

        HistoryView view = server.view();
        assertThat(server.paths(view)).containsExactly("/later");
        assertThat(view.reach().limit()).isEqualTo(Reach.Limit.PURGE);
        assertThat(content()).doesNotContain("gold");
    }

    @Test
    void historyShrinksToItsLimitAndKeepsItsReachOverARestart() {
        server.maxBytes = 32 << 10;
        server.load(new Tree(), RecordedTree.JOURNAL);
        IntStream.range(0, 2_000).forEach(i -> server.create("/n" + i));
        server.recorder.checkpoint(server.zxid());
        HistoryView view = server.view();
        assertThat(server.log.bytes()).isBetween(28L << 10, 32L << 10);
        assertThat(server.paths(view)).hasSize((int) (2_000 - view.reach().zxid()));
        assertThat(view.reach().limit()).isEqualTo(Reach.Limit.SIZE);

        server.load(server.tree, RecordedTree.JOURNAL);
        assertThat(server.view().reach()).isEqualTo(view.reach());

        server.log.prune(0, server.millis);
        assertThat(files()).isEmpty();
        assertThat(server.paths(view)).isEmpty();
        assertThat(view.reach().zxid()).isEqualTo(2_000);
    }

    @Test
    void filesThatLoseTheirRoomDuringARequestAreNoGap() {
        server.maxBytes = 32 << 10;
        server.load(new Tree(), RecordedTree.JOURNAL);
        IntStream.range(0, 2_000).forEach(i -> server.create("/n" + i));
        HistoryView view = server.view();
        List<String> before = files();

        IntStream.range(0, 500).forEach(i -> server.create("/later" + i));

        assertThat(files()).doesNotContainAnyElementsOf(before.subList(0, 3));
        assertThat(server.paths(view)).isNotEmpty().hasSize((int)
                (2_000 - view.reach().zxid()));
        assertThat(view.reach().limit()).isEqualTo(Reach.Limit.SIZE);
    }

    /** Writes until the newest file overwrites the first one, whose end has a deleted secret. */
    private void overwriteSecret() {
        server.maxBytes = 64 << 10;
        server.load(new Tree(), RecordedTree.JOURNAL);
        server.create("/n", "x".repeat(3_000), CreateMode.PERSISTENT);
        server.set("/n", "");
        server.create("/secret", "gold".repeat(500), CreateMode.PERSISTENT);
        server.delete("/secret");
        server.millis += 60_000;
        for (int i = 0; server.log.reach().zxid() == 0; i++) {
            server.create("/n" + i);
        }
        assertThat(content()).contains("gold");
    }

    @Test
    void atTheLimitTheOldestFileIsOverwrittenAndAStartIgnoresItsOldContent() {
        overwriteSecret();
        server.recorder.checkpoint(server.zxid());
        List<String> paths = server.paths(server.view());
        assertThat(paths).doesNotContain("/secret").hasSize((int)
                (server.zxid() - server.log.reach().zxid()));
        assertThat(server.log.bytes()).isLessThanOrEqualTo(server.maxBytes);

        server.load(server.tree, RecordedTree.JOURNAL);

        assertThat(server.paths(server.view())).isEqualTo(paths);
        assertThat(content()).doesNotContain("gold");
    }

    @Test
    void aBlockOverwritesTheOldContentUpToTheEndOfItsPage() {
        overwriteSecret();
        server.log.flush();

        String newest = files().get(files().size() - 1);
        try (DiskFile file = server.disk.open(newest)) {
            ByteBuffer endOfPage = ByteBuffer.allocate(1_000);
            file.read(4_096 - endOfPage.capacity(), endOfPage);
            assertThat(endOfPage.array()).containsOnly(0);
            assertThat(file.size()).isGreaterThan(4_096);
        }
    }

    @Test
    void oldContentOfAnOverwrittenFileExpiresInItsOwnTime() {
        overwriteSecret();

        server.log.prune(server.maxBytes, server.millis + RecordedTree.KEEP_MILLIS - 30_000);

        assertThat(content()).doesNotContain("gold").contains("/n100");
    }

    @Test
    void timeNamesTheLastChangeUpToIt() {
        long start = server.millis;
        IntStream.range(0, 100).forEach(i -> server.create("/n" + i));
        HistoryView view = server.view();

        for (int i = 0; i <= 100; i++) {
            assertThat(view.zxidAt(start + i)).isEqualTo(i);
        }
        assertThat(view.zxidAt(start + HOUR)).isEqualTo(100);
        assertThat(view.zxidAt(start - 1)).isNegative();
    }
}
