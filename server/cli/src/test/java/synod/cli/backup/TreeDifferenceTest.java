package synod.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Txn;

final class TreeDifferenceTest {
    private static final Bytes PATH = Paths.of("/a");

    private static ZooKeeperState state(Txn... transactions) {
        Tree tree = new Tree();
        for (Txn txn : transactions) {
            tree.apply(txn, new Changes());
        }
        return new ZooKeeperState(tree, new Sessions(Sessions.ZOOKEEPER_SECRET), 0, 0);
    }

    /** Item 89. */
    @Test
    void differencesNameTheChangedFields() {
        Txn create = new Txn.Create(1, 1_000, PATH, null, Acl.OPEN, 0, -1, false);
        Txn set = new Txn.SetData(2, 2_000, PATH, Bytes.EMPTY, 1);
        List<TreeDifference> found = new ArrayList<>();

        TreeDifference.between(state(create), state(create, set), Paths.ROOT, found::add);

        assertThat(found)
                .containsExactly(new TreeDifference(
                        TreeDifference.Change.CHANGED, PATH, List.of("data", "mzxid", "mtime", "version")));
    }
}
