package synod.feature.symptoms;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.server.state.LargestSubtrees;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;

final class TreeScanTest {
    private final Tree tree = new Tree();
    private long zxid;

    /** The number of steps of the last scan, and the most work in one of them. */
    private int steps;

    private long mostWork;

    private void execute(Request request) {
        assertThat(tree.execute(request, new Caller(1, List.of()), ++zxid, 0, new Changes()))
                .isNotInstanceOf(Reply.Failed.class);
    }

    private void create(String path, int bytes) {
        execute(new Request.Create(
                Paths.of(path), Bytes.wrap(new byte[bytes]), Acl.OPEN, CreateMode.PERSISTENT, false));
    }

    private void family(String parent, int children, int bytes) {
        create(parent, 0);
        for (int i = 0; i < children; i++) {
            create(parent + "/" + (1_000_000 + i), bytes);
        }
    }

    private TreeScan scan(long minListBytes, boolean sumsSizes) {
        TreeScan scan = new TreeScan(minListBytes, sumsSizes);
        steps = 0;
        for (boolean isDone = false; !isDone; steps++) {
            long before = tree.work().steps();
            isDone = scan.step(tree);
            mostWork = Math.max(mostWork, tree.work().steps() - before);
        }
        return scan;
    }

    private static List<String> paths(List<LargestSubtrees.Size> sizes) {
        return sizes.stream().map(size -> Paths.text(size.path())).toList();
    }

    @Test
    void manyEmptyZnodesOutweighOneLargeValue() {
        create("/app", 0);
        family("/app/queue", 3_000, 0);
        create("/app/logo", 40_000);
        // A path that begins like another one is not below it.
        family("/app-2", 300, 0);
        List<LargestSubtrees.Size> subtrees = scan(1 << 20, true).subtrees();
        assertThat(paths(subtrees)).containsExactly("/app/queue", "/app/logo", "/app-2");
        assertThat(subtrees.get(0).znodes()).isEqualTo(3_001);
        assertThat(subtrees.stream()
                        .mapToLong(LargestSubtrees.Size::memoryBytes)
                        .sum())
                .isBetween(tree.memoryBytes() * 99 / 100, tree.memoryBytes());
    }

    @Test
    void subtreeWithAVeryLongPathCountsForItsAncestor() {
        create("/app", 0);
        family("/app/" + "x".repeat(LargestSubtrees.MAX_PATH_BYTES), 10, 1_000);
        List<LargestSubtrees.Size> subtrees = scan(1 << 20, true).subtrees();
        assertThat(paths(subtrees)).startsWith("/app");
        assertThat(subtrees.get(0).znodes()).isEqualTo(12);
    }

    @Test
    void longListIsFoundAtAnyDepthWithoutAVisitOfItsChildren() {
        create("/a", 0);
        create("/a/b", 0);
        family("/a/b/long", 2_000, 0);
        family("/a/short", 1_000, 0);
        assertThat(scan(20_000, false).lists())
                .containsExactly(new TreeScan.LongList(Paths.of("/a/b/long"), 2_000, 22_000));
        assertThat(steps).isLessThan(10);
    }

    @Test
    void scanContinuesAfterItsZnodeIsDeleted() {
        family("/app", 1, 0);
        family("/other", 100, 0);
        for (int before = 1; before < 8; before++) {
            TreeScan scan = new TreeScan(1 << 20, true);
            for (int i = 0; i < before; i++) {
                scan.step(tree);
            }
            execute(new Request.Delete(Paths.of("/app/1000000"), -1));
            execute(new Request.Delete(Paths.of("/app"), -1));
            for (boolean isDone = false; !isDone; ) {
                isDone = scan.step(tree);
            }
            assertThat(scan.subtrees().get(0).znodes()).isEqualTo(101);
            family("/app", 1, 0);
        }
    }

    @Test
    void totalIncludesZnodesThatAreDeletedAfterTheirVisit() {
        family("/app", 2, 100_000);
        TreeScan scan = scan(1 << 20, true);
        execute(new Request.Delete(Paths.of("/app/1000000"), -1));

        assertThat(scan.subtrees().get(0).percentOf(scan.memoryBytes())).isEqualTo("100 %");
    }

    @Test
    @Tag("full")
    void eachStepIsShortAtAMillionZnodes() {
        family("/flat", 1_000_000, 0);
        TreeScan scan = scan(1 << 20, true);
        assertThat(paths(scan.subtrees())).containsExactly("/flat");
        assertThat(scan.lists()).hasSize(1);
        assertThat(mostWork).isLessThan(1_000);
    }
}
