package synod.server.net;

import io.netty.util.NetUtil;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.server.process.OutageException;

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
            OutageException outage = outage(address.host(), resolved);
            throw new IOException(
                    "cannot listen " + place + ": "
                            + (resolved.isUnresolved() ? "this name does not exist" : e.getMessage()),
                    outage == null ? e : outage);
        }
    }

    /**
     * Returns the problem of a host name that does not lead to this machine, or null. The name of a new pod or virtual machine is often
     * missing at first, or has the address of its predecessor.
     */
    private static @Nullable OutageException outage(String name, InetSocketAddress resolved) {
        InetAddress address = resolved.getAddress();
        boolean isNumeric = NetUtil.isValidIpV4Address(name) || NetUtil.isValidIpV6Address(name);
        if (name.isEmpty() || isNumeric || (address != null && isOwn(address))) {
            return null;
        }
        String problem = address == null
                ? "the name does not exist yet. Create"
                : "the name has the address " + address.getHostAddress() + ", which this machine does not have. Update";
        return new OutageException(
                "the name " + name,
                "this server listens there, and " + problem
                        + " its DNS record, or correct the configuration and restart the server",
                false,
                () -> outage(name, new InetSocketAddress(name, 0)));
    }

    /** Java has one exception for a port in use and for a foreign address. Any free port tells them apart. */
    private static boolean isOwn(InetAddress address) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(address, 0));
            return true;
        } catch (IOException e) {
            return false;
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
