package synod.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Txn;

final class TreeSummaryTest {
    @TempDir
    Path folder;

    private static void create(Tree tree, long zxid, String path, @Nullable String data, List<Acl> acl) {
        Bytes bytes = data == null ? null : Bytes.wrap(data.getBytes(UTF_8));
        tree.apply(new Txn.Create(zxid, 1, Paths.of(path), bytes, acl, 0, -1, false), new Changes());
    }

    /** Two disks can have different writes with the same zxid. */
    @Test
    void findsEachDifferenceAlsoIfTheStatsAreEqual() throws IOException {
        Tree before = new Tree();
        Tree after = new Tree();
        for (Tree tree : List.of(before, after)) {
            boolean isBefore = tree == before;
            create(tree, 1, "/same", "x", Acl.READ_ONLY);
            create(tree, 2, "/data", isBefore ? "a" : "b", Acl.OPEN);
            create(tree, 3, "/null", isBefore ? null : "", Acl.OPEN);
            create(tree, 4, "/acl", "", List.of(Acl.of(Acl.ALL, "ip", isBefore ? "127.0.0.1" : "127.0.0.2")));
            create(tree, 5, isBefore ? "/gone" : "/new", "", Acl.OPEN);
            create(tree, isBefore ? 6 : 7, "/later", "", Acl.OPEN);
        }
        List<String> found = new ArrayList<>();
        try (TreeSummary summary = TreeSummary.of(before, folder)) {
            summary.compare(before, each -> found.add("the same tree has " + each));
            summary.compare(after, each -> found.add(each.change() + " " + Paths.text(each.path()) + each.fields()));
        }
        assertThat(found)
                .containsExactlyInAnyOrder(
                        "CHANGED [pzxid]",
                        "CHANGED /data[data]",
                        "CHANGED /null[data]",
                        "CHANGED /acl[acl]",
                        "CHANGED /later[czxid, mzxid, pzxid]",
                        "DELETED /gone[]",
                        "CREATED /new[]");
        assertThat(folder).isEmptyDirectory();
    }
}
