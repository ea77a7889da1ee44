package synod.service.zookeeper.commands;

import synod.kernel.Turn;
import synod.service.zookeeper.session.PasswordHash;
import synod.service.zookeeper.tree.Changes;

/** Makes a local session one of the ensemble, with the same id. */
final class SessionUpgrade extends TreeTransaction {
    private int timeoutMillis;
    private PasswordHash hash = PasswordHash.NONE;

    SessionUpgrade(ZooKeeperState state) {
        super(state, Cause.SESSION);
    }

    void apply(Turn turn, long id, int wantedMillis, PasswordHash password) {
        session = id;
        timeoutMillis = wantedMillis;
        hash = password;
        state.transaction(this, turn.timeMillis());
    }

    @Override
    boolean change(long zxid, long timeMillis, Changes changes) {
        if (!state.memory().admitsSessions()) {
            state.results().onSessionsFull();
            state.results().onUpgradeRefused(session);
            return false;
        }
        if (!state.sessions().adopt(session, timeoutMillis, state.attachments() + 1, zxid, hash)) {
            state.results().onUpgradeRefused(session);
            return false;
        }
        state.nextAttachment();
        return true;
    }

    @Override
    void report(long zxid, Changes changes) {
        state.results().onSessionUpgraded(session, timeoutMillis, state.attachments());
    }
}
