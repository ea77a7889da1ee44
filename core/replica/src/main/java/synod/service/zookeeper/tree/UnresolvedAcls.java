package synod.service.zookeeper.tree;

import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Txn;

/**
 * The znodes of a ZooKeeper snapshot whose ACL only the log has. ZooKeeper writes its ACL table first and its znodes later, so a znode
 * can name an ACL that did not exist yet. It gets a placeholder until the transaction with that ACL arrives. A tree with a placeholder
 * must reach no client, because the superuser and {@code skipACL} ignore it.
 */
public final class UnresolvedAcls {
    /** Grants nothing. No client can set it, because its scheme does not exist. */
    public static final List<Acl> PLACEHOLDER = List.of(Acl.of(0, "unresolved", ""));

    private UnresolvedAcls() {}

    /** Returns true if a znode has the placeholder. It does not visit the znodes. */
    public static boolean areIn(Tree tree) {
        return tree.acls.contains(PLACEHOLDER);
    }

    /**
     * Takes the missing ACLs from a transaction that the snapshot contains already, and changes nothing else. An older ACL of the same
     * path does not count, because it may grant more.
     */
    public static void resolve(Tree tree, Txn txn) {
        Znode node = new Znode();
        if (txn instanceof Txn.Multi multi) {
            // A multi can create a path twice, and the last one stays.
            for (int i = multi.parts().size() - 1; i >= 0; i--) {
                resolve(tree, multi.parts().get(i));
            }
        } else if (txn instanceof Txn.Create create && find(tree, create.path(), node)) {
            if (node.czxid() == create.zxid() && node.aversion() == 0) {
                tree.applyPart(
                        new Txn.SetAcl(create.zxid(), create.timeMillis(), create.path(), create.acl(), 0),
                        new Changes());
            }
        } else if (txn instanceof Txn.SetAcl set && find(tree, set.path(), node) && isLast(set, node)) {
            tree.applyPart(set, new Changes());
        }
    }

    /** Returns true if a change would replace a placeholder by an ACL that is older than the missing one. */
    static boolean isOutdated(Tree tree, Txn.SetAcl set) {
        Znode node = new Znode();
        return find(tree, set.path(), node) && (set.zxid() < node.czxid() || set.aversion() < node.aversion());
    }

    private static boolean isLast(Txn.SetAcl set, Znode node) {
        return set.zxid() > node.czxid() && set.aversion() == node.aversion();
    }

    private static boolean find(Tree tree, Bytes path, Znode node) {
        return areIn(tree) && tree.find(path, node) && node.acl().equals(PLACEHOLDER);
    }

    /**
     * Checks a tree after the last transaction that its snapshot can contain.
     *
     * @throws MalformedBytesException if a placeholder is left; the message names its znode
     */
    public static void refuse(Tree tree) throws MalformedBytesException {
        if (areIn(tree)) {
            throw new MalformedBytesException("the znode " + firstIn(tree)
                    + " has an unknown ACL, which is neither in the snapshot nor in the transactions after it");
        }
    }

    /** Returns the path of the first znode with the placeholder, for a message; empty if there is none. */
    public static String firstIn(Tree tree) {
        Znode node = new Znode();
        for (Bytes path = Paths.ROOT; path != null; path = tree.rows().next(path, true)) {
            if (find(tree, path, node)) {
                return Znode.text(path);
            }
        }
        return "";
    }
}
