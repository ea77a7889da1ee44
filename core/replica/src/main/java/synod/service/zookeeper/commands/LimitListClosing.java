package synod.service.zookeeper.commands;

import java.util.List;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.LimitSecrets;
import synod.tree.Identity;
import synod.tree.Request;

/** Hides the secrets in the names of limits, right after the write that has exposed them. See {@link LimitSecrets}. */
final class LimitListClosing extends TreeTransaction {
    private static final Caller SERVER = new Caller(Caller.NO_SESSION, List.of(Identity.of("super", "")));

    private final Bytes list;

    /** @param author the session of that write, to which the history attributes this change too */
    LimitListClosing(ZooKeeperState state, Bytes list, long author) {
        super(state, Cause.WRITE);
        this.list = list;
        this.session = author;
    }

    @Override
    boolean change(long zxid, long timeMillis, Changes changes) {
        Request closing = LimitSecrets.closing(state.tree(), list);
        if (closing == null) {
            return false;
        }
        state.tree().execute(closing, SERVER, zxid, timeMillis, changes);
        return true;
    }

    @Override
    void report(long zxid, Changes changes) {
        // No client waits for this transaction, and a new ACL fires no watch.
    }
}
