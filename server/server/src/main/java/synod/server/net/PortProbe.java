package synod.server.net;

import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import synod.kernel.HostPort;

/** Binds ports until it is closed, to find out whether the server can have them. */
public final class PortProbe implements AutoCloseable {
    private final List<Closeable> bound = new ArrayList<>();

    /**
     * Binds a TCP port.
     *
     * @param place continues the words "cannot listen" in the message of a failure
     */
    public void bind(HostPort address, String place) throws IOException {
        InetSocketAddress resolved = Sockets.resolve(address);
        ServerSocket socket = new ServerSocket();
        bound.add(socket);
        try {
            socket.bind(resolved);
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen " + place + ": "
                            + (resolved.isUnresolved() ? "this name does not exist" : e.getMessage()),
                    e);
        }
    }

    /** Binds a port for TCP and for UDP, see {@link #bind}. */
    public void bindWithUdp(HostPort address, String place) throws IOException {
        bind(address, place);
        try {
            bound.add(new DatagramSocket(Sockets.resolve(address)));
        } catch (IOException e) {
            throw new IOException("cannot listen " + place + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : bound) {
            socket.close();
        }
    }
}
