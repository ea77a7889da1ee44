package synod.it.differential;

import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.apache.jute.Record;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/** Action of a session in one step. */
sealed interface Action {
    /**
     * A request whose reply the session waits for.
     *
     * @param xid the xid, or null for the next one
     * @param type the operation
     * @param body returns the records of the body for the zxid that the scene marked last
     */
    record Request(@Nullable Integer xid, int type, LongFunction<List<Record>> body) implements Action {}

    /**
     * A frame with any bytes. The session waits for a reply or for the end of the connection.
     *
     * @param type the operation whose reply format is used to decode a successful reply
     */
    record RawFrame(int type, Bytes frame) implements Action {}

    /** Requests that are sent together, and their replies. */
    record Pipeline(List<Request> requests) implements Action {}

    /**
     * The first frame of a new connection.
     *
     * @param server the index of the server; 0 is the leader. A standalone cluster has only one
     * @param mode the treatment of the old and the new connection
     * @param frame returns the frame for the identity of the session
     */
    record Connect(int server, ConnectMode mode, Function<Identity, Bytes> frame) implements Action {}

    /** Treatment of two connections of one session. */
    enum ConnectMode {
        /** Closes the old connection first. The session then uses the new one. */
        AFTER_BREAK,
        /** Keeps the old connection open, and waits until the server closes it. */
        WHILE_OPEN,
        /** Compares only the first reply on the new connection. The session continues on the old one. */
        PROBE
    }

    /** Closes the connection without a request to close the session. */
    record Disconnect() implements Action {}

    /** Waits until the session has received this many events. */
    record AwaitEvents(int events) implements Action {}

    /** Stores the zxid of the last reply to the session. */
    record MarkZxid() implements Action {}

    /** Id, password and last zxid of a session. */
    record Identity(long id, Bytes password, long zxid) {}
}
