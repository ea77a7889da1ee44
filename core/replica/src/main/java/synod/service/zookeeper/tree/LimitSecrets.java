package synod.service.zookeeper.tree;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
    private static final List<Bytes> LISTS = List.of(LimitPaths.PRINCIPALS, LimitPaths.SUBTREES);

    private LimitSecrets() {}

    /** Returns the ACL to store for a znode. */
    static List<Acl> storedAcl(Tree tree, Bytes path, List<Acl> acl, Caller caller) {
        boolean isSecret =
                caller.featureLevel() >= FeatureLevel.SEVENTH && LimitPaths.contains(path) && isSecret(tree, path);
        return isSecret ? withoutPublicReads(acl) : acl;
    }

    /** Returns the writes that close each limit with a secret name, and its parent, unless they are closed already. */
    public static List<Request.SetAcl> closings(Tree tree) {
        List<Bytes> secrets = new ArrayList<>();
        Znode znode = new Znode();
        for (Bytes list : LISTS) {
            List<Bytes> limits = tree.find(list, znode) ? children(list, znode) : List.of();
            List<Bytes> found =
                    limits.stream().filter(limit -> isSecret(tree, limit)).toList();
            secrets.addAll(found);
            if (!found.isEmpty()) {
                secrets.add(list);
            }
        }
        // The order of children can differ between servers.
        secrets.sort(Comparator.comparing(Paths::text));
        List<Request.SetAcl> closings = new ArrayList<>();
        for (Bytes path : secrets) {
            if (tree.find(path, znode) && isPublic(znode.acl())) {
                closings.add(new Request.SetAcl(path, withoutPublicReads(znode.acl()), -1));
            }
        }
        return closings;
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
