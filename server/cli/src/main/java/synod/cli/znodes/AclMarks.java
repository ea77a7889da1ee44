package synod.cli.znodes;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.cli.client.ShellPaths;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.ClientIdentity;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.service.zookeeper.access.AccessControl;
import synod.tree.Acl;
import synod.tree.Identity;

/** Reads and sets the mark of {@link synod.service.zookeeper.access.InheritedAcls} in the ACLs of a client. */
final class AclMarks {
    static final AccessRule MARK = AccessRule.parse("synod:inherit:");

    private AclMarks() {}

    static List<AccessRule> with(List<AccessRule> acl, boolean isMarked) {
        return Stream.concat(acl.stream().filter(rule -> !rule.equals(MARK)), Stream.ofNullable(isMarked ? MARK : null))
                .toList();
    }

    /** Returns true if a refused ACL has the mark, and no other entry explains the refusal. */
    static boolean isOnlyDoubt(Client client, List<AccessRule> acl) throws InterruptedException {
        if (!acl.contains(MARK)) {
            return false;
        }
        List<Acl> entries = acl.stream()
                .map(rule -> Acl.of(rule.permissions(), rule.scheme(), rule.id()))
                .toList();
        List<ClientIdentity> known = List.of();
        try {
            known = AccessControl.countAuth(entries) == 0 ? known : client.call(Call.whoAmI());
        } catch (ServerErrorException e) {
            // Only an old ZooKeeper lacks this request.
            return true;
        }
        List<Identity> identities = known.stream()
                .map(each -> Identity.of(each.scheme(), each.user()))
                .toList();
        return AccessControl.fix(entries, identities) != null;
    }

    /** Returns the nearest ancestor whose mark the session can see; null if there is none. */
    static @Nullable String above(Client client, String path) throws InterruptedException {
        String ancestor = path;
        while (!ancestor.equals("/")) {
            ancestor = ShellPaths.parent(ancestor);
            if (isOn(client, ancestor)) {
                return ancestor;
            }
        }
        return null;
    }

    /** Returns false also for a znode that is missing, or on which the session has neither the permission read nor admin. */
    static boolean isOn(Client client, String path) throws InterruptedException {
        try {
            return client.call(Call.acl(path)).acl().contains(MARK);
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.NO_NODE && e.code() != ServerError.NO_AUTH) {
                throw e;
            }
            return false;
        }
    }
}
