package synod.replica.log;

import synod.kernel.Bytes;
import synod.kernel.Note;

/** The connections of a server's clients, as a service uses them. A gateway implements it. */
public interface ClientPort {
    /**
     * Writes whole frames to a client, length prefixes included. Only a long reply to a client of ClickHouse Keeper comes in pieces:
     * the first call has its header, and the other calls follow at once.
     *
     * @param buffer valid during the call only
     */
    void reply(long connection, byte[] buffer, int offset, int length);

    /** Sends the replies so far without waiting for the end of the turn. A port may ignore this. */
    default void flushReplies() {}

    /** Lets a socket take more of its backlog. A socket that was full waits for this call, or for the next reply. */
    default void resumeSending(long connection) {}

    /**
     * Closes a connection. The service has forgotten it already. A backlog is dropped, unless the reason
     * {@linkplain CloseReason#hasFinalReply has a final reply}. With {@link CloseReason#NOT_READING}, the replies of this turn are dropped too.
     */
    void close(long connection, CloseReason reason);

    /**
     * Checks a token with which a client logs in; the result arrives as an input of its own, unless the connection is gone
     * by then. A connection has never more than one unchecked token.
     */
    void logIn(long connection, Bytes token);

    /**
     * Stops or resumes reading from a connection. Frames that were read before may still arrive; their number is limited by
     * the size of one read.
     */
    void setReading(long connection, boolean on);

    /** Returns the bytes that wait to be sent. The object stays the same, and always shows the present state. */
    default ReplyBacklog backlog() {
        return ReplyBacklog.NONE;
    }

    /** Reports a fact to the operator. */
    void note(Note note);
}
