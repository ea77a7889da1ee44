package synod.service.locks.state;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.tree.Paths;

/**
 * The permissions that a server checks before it answers a read or submits a command. They are no part of the log, so they apply at
 * every feature level. {@link LockTable} checks the access lists again when it applies a command.
 *
 * <p>Two rights never follow from {@link AclNames#ANYONE}: to change the lists of the root, which all new nodes inherit, and to read
 * the files of the lists, which contain hashes of passwords.
 */
public final class LockRights {
    private LockRights() {}

    /** Returns true if a session has an identity of one of these schemes, or if there are none. */
    public static boolean hasLogin(LockSession session, List<Bytes> schemes) {
        for (Bytes scheme : schemes) {
            for (Bytes principal : session.principals()) {
                if (continuesWith(principal, scheme, ':')) {
                    return true;
                }
            }
        }
        return schemes.isEmpty();
    }

    /** Returns true if a session may read a node. */
    public static boolean mayRead(LockTable table, LockSession session, LockNode node) {
        AclNames acl = node.acl();
        if (!continuesWith(node.path(), AclNames.DIRECTORY, '/')) {
            return table.isListed(session, acl.read());
        }
        // A client reads a list before it changes it.
        return isNamed(table, session, acl.read())
                || (acl.read().equals(AclNames.ANYONE) && isNamed(table, session, acl.write()));
    }

    /**
     * Returns true if a list for the whole cell may show the path of a node to a session. If all clients may read the node, the
     * nearest directory with another list decides.
     */
    public static boolean maySee(LockTable table, LockSession session, LockNode node) {
        LockNode at = node;
        while (at != null && mayRead(table, session, at)) {
            if (!at.acl().read().equals(AclNames.ANYONE) || at.path().equals(Paths.ROOT)) {
                return true;
            }
            at = table.node(Paths.parent(at.path()));
        }
        return false;
    }

    /** Returns false if the master must refuse a command of a client, whatever the log would answer. */
    public static boolean maySubmit(LockTable table, LockCommand command) {
        LockCommand change = command instanceof LockCommand.Fenced fenced ? fenced.change() : command;
        if (!(change instanceof LockCommand.SetAcl set)) {
            return true;
        }
        LockNode node = table.node(set.instance());
        return node == null
                || !node.path().equals(Paths.ROOT)
                || isNamed(table, table.session(set.session()), node.acl().change());
    }

    private static boolean isNamed(LockTable table, @Nullable LockSession session, Bytes list) {
        return session != null && table.isListed(session, list.equals(AclNames.ANYONE) ? AclNames.SUPER : list);
    }

    private static boolean continuesWith(Bytes text, Bytes start, char separator) {
        return text.length() > start.length()
                && text.at(start.length()) == separator
                && text.slice(0, start.length()).equals(start);
    }
}
