package synod.service.zookeeper.commands;

import java.util.List;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.history.HistoryRecorder;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.LimitSecrets;
import synod.tree.Identity;
import synod.tree.Request;

/** Hides a secret in the name of a limit, by a new ACL. See {@link LimitSecrets}. */
final class LimitClosing extends TreeTransaction {
    private static final Caller SERVER = new Caller(Caller.NO_SESSION, List.of(Identity.of("super", "")));

    private final Request.SetAcl closing;

    private LimitClosing(ZooKeeperState state, Request.SetAcl closing, long author) {
        super(state, Cause.WRITE);
        this.closing = closing;
        this.session = author;
    }

    /**
     * Closes all names right after the write that has exposed one.
     *
     * @param author the session of that write, to which the history attributes these changes too
     */
    static void afterWrite(ZooKeeperState state, long author, long timeMillis) {
        for (Request.SetAcl closing : LimitSecrets.closings(state.tree())) {
            state.transaction(new LimitClosing(state, closing, author), timeMillis);
        }
    }

    /** Closes the names that were written under older rules. The history attributes these changes to no client. */
    static void ofEarlierLevels(ZooKeeperState state, long timeMillis) {
        for (Request.SetAcl closing : LimitSecrets.closings(state.tree())) {
            HistoryRecorder recorder = state.recorder();
            if (recorder != null) {
                recorder.onRequest(closing, List.of());
            }
            state.transaction(new LimitClosing(state, closing, Caller.NO_SESSION), timeMillis);
        }
    }

    @Override
    boolean change(long zxid, long timeMillis, Changes changes) {
        if (state.shipping().refuses(closing)) {
            // Only the source of a mirrored subtree may change it.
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
