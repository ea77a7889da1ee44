package synod.cli.znodes;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.cli.client.ShellPaths;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;

/** Reads and sets the mark of {@link synod.service.zookeeper.access.InheritedAcls} in the ACLs of a client. */
final class AclMarks {
    static final AccessRule MARK = AccessRule.parse("synod:inherit:");

    private AclMarks() {}

    static List<AccessRule> with(List<AccessRule> acl, boolean isMarked) {
        return Stream.concat(acl.stream().filter(rule -> !rule.equals(MARK)), Stream.ofNullable(isMarked ? MARK : null))
                .toList();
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
