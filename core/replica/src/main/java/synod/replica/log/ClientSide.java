package synod.replica.log;

import java.util.List;
import synod.kernel.Bytes;
import synod.tree.Identity;

/**
 * The part of a service that talks to the clients of one server. Its state is volatile, and it must not influence the
 * replicated state except through commands. All methods are called between the beginning and the end of a batch of inputs.
 */
public interface ClientSide extends ServerTask {
    /**
     * A client has connected.
     *
     * @param connection a number that is not used again; not 0
     * @param address a literal without a port
     * @param proved the identities that the client proved before its first request, such as a certificate
     */
    void onConnected(long connection, Bytes address, List<Identity> proved);

    /** The connection of a client was closed, or lost. */
    void onGone(long connection);

    /** A client has sent a request: a frame without its length. The array is given away. */
    void onRequest(long connection, Bytes request);
}
