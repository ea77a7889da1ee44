package synod.server.loop;

import java.util.List;
import synod.kernel.Bytes;
import synod.service.zookeeper.SaslStep;
import synod.tree.Identity;

/** Events on the connections of clients. The event loop calls these methods. Each call opens a turn if none is open. */
public interface ClientEvents {
    /**
     * Reports a new connection.
     *
     * @param address the remote IP address as a literal
     * @param proved the identities that the client has proved with its certificate, before its first byte
     */
    void onClientConnected(long connection, Bytes address, List<Identity> proved);

    /** Reports one frame without its length prefix. The receiver owns the array. */
    void onClientFrame(long connection, Bytes frame);

    /** Reports a frame that has waited too long. If it is an operation, the replica refuses it when its turn comes. */
    void onLateClientFrame(long connection, Bytes frame);

    /** Reports the result of a login step that {@link Clients#logIn} has started. */
    void onSaslStep(long connection, SaslStep step);

    /** Reports that a connection takes bytes again. This may be called while the replica writes to another connection. */
    void onClientWritable(long connection);

    /** Reports that a full socket has room again. It waits for {@link Clients#resumeSending}. This may be called at any time too. */
    void onClientDraining(long connection);

    /** Reports that a connection is closed, by the client or by this server. */
    void onClientGone(long connection);

    /** Returns true if this server serves clients now. */
    boolean isServing();

    /** Returns true if this server serves only clients that accept a read-only server. */
    boolean isReadOnly();

    /** Returns the time of the current turn, in monotonic nanoseconds. */
    long now();

    /** Returns the time of the current turn, in milliseconds since 1970. */
    long wallMillis();
}
