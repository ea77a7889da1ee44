package synod.service.zookeeper.commands;

import synod.kernel.ByteReader;
import synod.kernel.MalformedBytesException;
import synod.kernel.Turn;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.wire.zookeeper.OpCode;

/** Ends a session, and deletes its ephemeral znodes. */
final class SessionClosing extends TreeTransaction {
    private int xid;
    private long attachment;
    private boolean isExpired;

    SessionClosing(ZooKeeperState state) {
        super(state, Cause.SESSION);
    }

    /** Ends a session at the request of its client. */
    void close(Turn turn, ByteReader in) throws MalformedBytesException {
        xid = in.readInt();
        isExpired = false;
        apply(turn, in);
    }

    /** Ends a silent session. Only the present leader has counted its time, so decisions of earlier ones are void. */
    void expire(Turn turn, ByteReader in) throws MalformedBytesException {
        if (in.readLong() == turn.leadership()) {
            xid = 0;
            isExpired = true;
            apply(turn, in);
        } else {
            in.skip(2 * Long.BYTES);
        }
    }

    private void apply(Turn turn, ByteReader in) throws MalformedBytesException {
        session = in.readLong();
        attachment = in.readLong();
        state.transaction(this, turn.timeMillis());
    }

    @Override
    boolean change(long zxid, long timeMillis, Changes changes) {
        Sessions sessions = state.sessions();
        if (!sessions.contains(session)) {
            state.results().onSessionUnknown(xid, OpCode.CLOSE_SESSION);
            return false;
        }
        // An expiry that was decided before the client came back over another connection is void.
        if (sessions.attachment(session) != attachment) {
            state.results().onSessionMoved();
            return false;
        }
        state.tree().closeSession(session, zxid, timeMillis, changes);
        sessions.close(session, zxid);
        return true;
    }

    @Override
    void report(long zxid, Changes changes) {
        state.results().onSessionClosed(xid, session, isExpired, zxid, changes);
    }
}
