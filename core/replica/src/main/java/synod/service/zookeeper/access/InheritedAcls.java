package synod.service.zookeeper.access;

import java.util.ArrayList;
import java.util.List;
import synod.tree.Acl;

/**
 * The mark of a subtree whose znodes inherit their ACLs: below it, a create that asks for {@link Acl#OPEN} gets the ACL of its parent.
 *
 * <p>The mark is the last entry in the ACL of the subtree's root, and grants nothing. So a change needs the permission admin, and
 * whatever copies or restores ACLs keeps it. ZooKeeper and the feature levels below the seventh refuse its scheme, and ignore the marks that
 * a mirror has copied or a switch to ZAB has left.
 */
public final class InheritedAcls {
    public static final Acl MARK = Acl.of(0, "synod", "inherit");

    /** Asks for the open ACL without inheritance. Every server, also ZooKeeper, removes the duplicate. */
    public static final List<Acl> EXACTLY_OPEN = List.of(Acl.OPEN.get(0), Acl.OPEN.get(0));

    private InheritedAcls() {}

    /** Returns true if a stored ACL has the mark. */
    public static boolean isMarked(List<Acl> acl) {
        return acl.size() > 1 && acl.get(acl.size() - 1).equals(MARK);
    }

    /** Returns a stored ACL without its mark, as a view, because each create of a long multi can ask for it. */
    public static List<Acl> unmarked(List<Acl> acl) {
        return isMarked(acl) ? acl.subList(0, acl.size() - 1) : acl;
    }

    /** Returns an ACL in the order in which a server stores it, so that the two can be compared. */
    public static List<Acl> withMarkLast(List<Acl> acl) {
        return acl.contains(MARK)
                ? marked(acl.stream().filter(entry -> !entry.equals(MARK)).toList())
                : acl;
    }

    /** Returns an ACL with the mark at its end. */
    public static List<Acl> marked(List<Acl> acl) {
        List<Acl> marked = new ArrayList<>(unmarked(acl));
        marked.add(MARK);
        return List.copyOf(marked);
    }
}
