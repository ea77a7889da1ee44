package synod.server.loop;

import synod.kernel.Bytes;
import synod.replica.log.CloseReason;
import synod.replica.log.ReplyBacklog;

/** Connections of clients, as the event loop uses them. Only the event loop calls these methods. */
public interface Clients {
    /**
     * Sends one or more complete frames with their length prefixes. This method copies the bytes. The connection sends
     * them with the next {@link #flush} at the latest. It does nothing if the connection is closed.
     */
    void reply(long connection, byte[] buffer, int offset, int length);

    /** See {@link synod.replica.log.ClientPort#resumeSending}. */
    default void resumeSending(long connection) {}

    /** Closes a connection after the replies of this turn, see {@link synod.replica.log.ClientPort#close}. */
    void close(long connection, CloseReason reason);

    /** Checks a login token on another thread. {@link ClientEvents#onSaslStep} reports the result. */
    void logIn(long connection, Bytes token);

    /** Stops or resumes reading a connection. */
    void setReading(long connection, boolean on);

    /** Returns the bytes that wait to be sent. A port that limits them itself need not report them. */
    default ReplyBacklog backlog() {
        return ReplyBacklog.NONE;
    }

    /** Closes every connection, because this node stops or reloads its data from disk. */
    void closeAll();

    /** Sends the replies of this turn, with one system call for each connection that has any. */
    void flush();

    /** Sends the replies so far, in the middle of a turn. */
    default void flushReplies() {}
}
