package synod.cli.znodes;

import java.util.ArrayList;
import java.util.List;
import synod.cli.client.VerbContext;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.ServerError;
import synod.client.ServerErrorException;

/** The descendants of a znode that have the open ACL. */
final class OpenZnodes {
    private static final int MAX_LISTED = 1_000;

    private final List<String> listed = new ArrayList<>();
    private long total;
    private int unreadable;

    OpenZnodes(VerbContext context, String root) throws InterruptedException {
        Pipeline<String, Call.AccessList> acls = new Pipeline<>(context.client(), (path, list, refused) -> {
            if (list != null && AclMarks.with(list.acl(), false).equals(AccessRule.OPEN)) {
                if (total++ < MAX_LISTED) {
                    listed.add(path);
                }
            } else if (refused != null && !isSkipped(refused)) {
                throw refused;
            }
        });
        TreeWalk walk = new TreeWalk(context.client(), new Progress(context, "znodes"), TreeWalk.Order.BY_NAME);
        try {
            walk.run(root, znode -> {
                if (znode.depth() > 0 && znode.refusal() == null) {
                    acls.send(znode.path(), Call.acl(znode.path()));
                }
            });
            unreadable = walk.unreadable();
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.NO_AUTH) {
                throw e;
            }
            unreadable = 1;
        }
        acls.finish();
    }

    /** A znode that was deleted or closed since its visit is not open. */
    private static boolean isSkipped(ServerErrorException refused) {
        return refused.code() == ServerError.NO_NODE || refused.code() == ServerError.NO_AUTH;
    }

    /** Returns the first ones. */
    List<String> listed() {
        return listed;
    }

    long total() {
        return total;
    }

    /** Returns the number of znodes whose children the session may not list. */
    int unreadable() {
        return unreadable;
    }
}
