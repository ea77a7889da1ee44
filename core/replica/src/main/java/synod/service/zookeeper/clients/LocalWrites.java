package synod.service.zookeeper.clients;

import synod.kernel.ByteWriter;
import synod.replica.log.Withdrawal;
import synod.service.zookeeper.commands.RequestWriter;
import synod.service.zookeeper.session.PasswordHash;
import synod.service.zookeeper.session.RefusedSessions;

/**
 * The writes of a local session on one connection. The log does not know when such a session ends, so a write that its server repeats
 * could land at any later time. Once the connection is closed, the server asks the log to refuse the session instead, which makes
 * the writes so far void. A client that returns to this server keeps its session.
 */
record LocalWrites(ClientState connection, PasswordHash password) implements Withdrawal {
    /** No session has this attachment, so the command cannot move one that was upgraded. */
    private static final long NO_ATTACHMENT = -1;

    /** Returns the name of the session in the table of refused ones. */
    long tag() {
        return RefusedSessions.tagOf(connection.session, password);
    }

    @Override
    public boolean isWanted() {
        return connection.gone;
    }

    @Override
    public void writeReplacement(ByteWriter out) {
        RequestWriter.moveSession(out, connection.session, connection.timeoutMillis, password, NO_ATTACHMENT);
    }
}
