package synod.service.zookeeper.restore;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Paths;

/**
 * The parts of a znode that a restore compares and brings back.
 *
 * @param lifetime in the format of {@link Lifetime}
 * @param sequence the number in the next sequential name below the znode
 */
public record SavedZnode(@Nullable Bytes data, List<Acl> acl, long lifetime, int sequence) {
    /** The approximate memory of a znode and of its step in a plan, without path and data. */
    public static final int OVERHEAD_BYTES = 300;

    /** Returns the znodes at and below a path, each parent before its children. They share their data with the tree. */
    public static Map<String, SavedZnode> subtree(Tree tree, Bytes root) {
        Map<String, SavedZnode> znodes = new LinkedHashMap<>();
        for (Bytes path : tree.rows().paths(root)) {
            ZnodeRow row = Objects.requireNonNull(tree.rows().find(path));
            znodes.put(Paths.text(path), new SavedZnode(row.data(), row.acl(), row.lifetime(), row.creates()));
        }
        return znodes;
    }

    /** Returns true if a session owns the znode. */
    public boolean isEphemeral() {
        return Lifetime.isSession(lifetime);
    }

    /** Returns the length of the data in bytes. */
    public int length() {
        return data == null ? 0 : data.length();
    }
}
