package synod.service.mirror.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/** A mirror of some subtrees, whose ancestors also have local children. */
final class MirroredTreeTest {
    private static final List<String> MIRRORED = List.of("/a/x", "/a/x/1", "/a/y", "/a/y/1", "/b", "/b/1");

    private final Tree tree = new Tree();
    private final MirroredTree mirror = new MirroredTree(
            tree,
            MirrorConfig.of(
                    "site",
                    List.of("a:1"),
                    PathFilter.part(List.of("/b", "/a/y", "/a/y/1", "/a/missing/deep", "/a/x"), List.of(), true)));

    @Test
    void aScanSkipsLocalZnodesWithoutVisitingThem() {
        create("/a");
        MIRRORED.forEach(this::create);
        long alone = stepsOfScan();
        for (int i = 0; i < 1_000; i++) {
            Stream.of("/local" + i, "/a/local" + i).forEach(this::create);
        }
        assertThat(stepsOfScan()).isLessThan(2 * alone);
    }

    private long stepsOfScan() {
        long before = tree.work().steps();
        List<Bytes> found = mirror.scan(PathRange.of(Paths.ROOT)).stream()
                .map(ZnodeRow::path)
                .toList();
        assertThat(found)
                .isEqualTo(
                        MIRRORED.stream().map(Paths::of).sorted(Paths::compare).toList());
        return tree.work().steps() - before;
    }

    private void create(String path) {
        tree.rows().put(ZnodeRow.of(ZnodeRow.Kind.CREATE, Paths.of(path)), new Changes());
    }
}
