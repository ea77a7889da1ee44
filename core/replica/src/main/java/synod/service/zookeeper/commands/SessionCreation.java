package synod.service.zookeeper.commands;

import synod.kernel.Turn;
import synod.service.zookeeper.session.PasswordHash;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;

/** Creates a session with a new id. */
final class SessionCreation extends TreeTransaction {
    private int timeoutMillis;
    private int range;
    private PasswordHash hash = PasswordHash.NONE;

    SessionCreation(ZooKeeperState state) {
        super(state, Cause.SESSION);
    }

    void apply(Turn turn, int wantedMillis, int idRange, PasswordHash password) {
        timeoutMillis = wantedMillis;
        range = idRange;
        hash = password;
        state.transaction(this, turn.timeMillis());
    }

    @Override
    boolean change(long zxid, long timeMillis, Changes changes) {
        if (!state.memory().admitsSessions()) {
            state.results().onSessionsFull();
            return false;
        }
        Sessions sessions = state.sessions();
        long attachment = state.nextAttachment();
        if (state.isMigrating()) {
            session = sessions.createPortable(
                    timeoutMillis, attachment, zxid, range, state.isReturning() ? PasswordHash.NONE : hash);
        } else if (hash.isNone()) {
            session = sessions.create(timeoutMillis, attachment, zxid);
        } else {
            session = sessions.create(timeoutMillis, attachment, zxid, range, hash);
        }
        return true;
    }

    @Override
    void report(long zxid, Changes changes) {
        state.results().onSessionCreated(session, timeoutMillis, state.attachments());
    }
}
