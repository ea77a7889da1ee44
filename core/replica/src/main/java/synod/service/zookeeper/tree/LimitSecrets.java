package synod.service.zookeeper.tree;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.access.ClientNames;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Request;

/**
 * The name of a limit can contain a secret: the unsalted hash of a password, or the path of a znode that not everyone may list. From the
 * seventh feature level on, two ACLs keep such a name from {@code world:anyone}: that of the limit, which covers watch events, and that of
 * its parent, which covers listings.
 */
public final class LimitSecrets {
    /** The parents of the limits that have such names. */
    public static final List<Bytes> LISTS = List.of(LimitPaths.PRINCIPALS, LimitPaths.SUBTREES);

    private LimitSecrets() {}

    /** Returns the ACL to store for a znode. */
    static List<Acl> storedAcl(Tree tree, Bytes path, List<Acl> acl, Caller caller) {
        boolean isSecret =
                caller.featureLevel() >= FeatureLevel.SEVENTH && LimitPaths.contains(path) && isSecret(tree, path);
        return isSecret ? withoutPublicReads(acl) : acl;
    }

    /** Returns the write that keeps everyone from reading one of the {@link #LISTS}; null if it has no secret, or is closed already. */
    public static Request.@Nullable SetAcl closing(Tree tree, Bytes list) {
        Znode parent = new Znode();
        if (!tree.find(list, parent) || !isPublic(parent.acl())) {
            return null;
        }
        Request.SetAcl closing = new Request.SetAcl(list, withoutPublicReads(parent.acl()), -1);
        return children(list, parent).stream().anyMatch(limit -> isSecret(tree, limit)) ? closing : null;
    }

    /** Returns true if every client can learn a name with a hash, from a listing or from a watch event. */
    public static boolean publishesHash(Tree tree) {
        Znode znode = new Znode();
        if (!tree.find(LimitPaths.PRINCIPALS, znode)) {
            return false;
        }
        boolean isListed = isPublic(znode.acl());
        return children(LimitPaths.PRINCIPALS, znode).stream()
                .filter(LimitSecrets::hasHash)
                .anyMatch(limit -> isListed || (tree.find(limit, znode) && isPublic(znode.acl())));
    }

    private static List<Bytes> children(Bytes path, Znode znode) {
        List<Bytes> children = new ArrayList<>();
        znode.children((array, offset, length) -> children.add(
                Paths.of(Paths.text(path) + "/" + new String(array, offset, length, StandardCharsets.UTF_8))));
        return children;
    }

    private static boolean isSecret(Tree tree, Bytes limit) {
        Bytes subtree = LimitPaths.subtree(limit);
        return subtree == null
                ? hasHash(limit)
                : tree.rows().firstMatch(Paths.ROOT, Paths.parent(subtree), acl -> !isPublic(acl)) != null;
    }

    private static boolean hasHash(Bytes limit) {
        String name = Paths.text(limit).replaceFirst(".*/", "");
        return Paths.parent(limit).equals(LimitPaths.PRINCIPALS)
                && !ClientNames.withoutHash(name).equals(name);
    }

    private static boolean isPublic(List<Acl> acl) {
        return AccessControl.allows(acl, Acl.READ, List.of());
    }

    /** The other permissions can stay, because only the super user may change a limit anyway. */
    private static List<Acl> withoutPublicReads(List<Acl> acl) {
        return acl.stream()
                .map(entry -> isPublic(List.of(entry))
                        ? new Acl(entry.perms() & ~Acl.READ, entry.scheme(), entry.id())
                        : entry)
                .distinct()
                .toList();
    }
}
