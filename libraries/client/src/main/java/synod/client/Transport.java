package synod.client;

import java.io.IOException;
import java.net.Socket;

/** Protocol layer between a TCP socket and the client, for example TLS. */
public interface Transport {
    /** Sends the bytes unchanged. */
    Transport PLAIN = (connected, server) -> connected;

    /**
     * Returns the socket that the client uses. The method does the handshake, within the timeout of the socket. The client
     * closes both sockets.
     *
     * @throws IOException if one side does not accept the other
     */
    Socket wrap(Socket connected, Servers.Address server) throws IOException;
}
