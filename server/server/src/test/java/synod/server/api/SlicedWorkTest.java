package synod.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.util.concurrent.GlobalEventExecutor;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;
import synod.replica.Node;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.UnresolvedAcls;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Txn;

/** Tests the access of the HTTP API to the replica. */
class SlicedWorkTest {
    @Test
    void treeWithAPlaceholderIsStillLoading() {
        Tree tree = new Tree();
        Node node = (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(), new Class<?>[] {Node.class}, (proxy, method, arguments) -> tree);
        SlicedWork work = new SlicedWork(GlobalEventExecutor.INSTANCE, () -> node, 1);
        tree.apply(new Txn.SetAcl(1, 0, Paths.ROOT, UnresolvedAcls.PLACEHOLDER, 1), new Changes());
        assertThatThrownBy(work::node).isInstanceOf(ApiException.class).hasMessageContaining("loads its data");

        tree.apply(new Txn.SetAcl(2, 0, Paths.ROOT, Acl.OPEN, 2), new Changes());
        assertThat(work.node().tree()).isSameAs(tree);
    }
}
