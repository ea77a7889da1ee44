package synod.cli.backup;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeExport;
import synod.tree.Acl;
import synod.tree.Stat;

/** Visits the paths of all znodes of a tree, each parent before its children. The root has the empty path. */
public final class ZnodeVisit implements TreeExport.Sink {
    private final Consumer<Bytes> paths;

    private ZnodeVisit(Consumer<Bytes> paths) {
        this.paths = paths;
    }

    /** Visits all znodes. The tree must not change meanwhile. */
    public static void of(Tree tree, Consumer<Bytes> paths) {
        TreeExport.write(tree, new ZnodeVisit(paths));
    }

    @Override
    public void onAccessList(long number, List<Acl> list) {
        // The visitor reads it from the tree.
    }

    @Override
    public void onZnode(Bytes path, @Nullable Bytes data, long list, Stat stat, int creates, long lifetime) {
        paths.accept(path);
    }
}
