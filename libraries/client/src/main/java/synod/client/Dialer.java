package synod.client;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import synod.wire.zookeeper.ConnectRequest;

/** Finds a server that answers a request for a session. Only the reading thread uses it. */
final class Dialer {
    private static final int CONNECT_MILLIS = 5_000;

    private final ClientSettings settings;
    private final Connection.Listener listener;
    private final BooleanSupplier isClosed;
    private int nextServer;

    Dialer(ClientSettings settings, Connection.Listener listener, BooleanSupplier isClosed) {
        this.settings = settings;
        this.listener = listener;
        this.isClosed = isClosed;
    }

    /** Tries each server once, starting after the last one. */
    @Nullable
    Connection open(ConnectRequest request, Attempts attempts) {
        List<Servers.Address> all = settings.servers().all();
        for (int i = 0; i < all.size() && !isClosed.getAsBoolean(); i++) {
            Servers.Address server = all.get(Math.floorMod(nextServer++, all.size()));
            try {
                for (InetAddress address : InetAddress.getAllByName(server.host())) {
                    Connection opened = open(server, address, request, attempts);
                    if (opened != null) {
                        return opened;
                    }
                }
            } catch (UnknownHostException e) {
                attempts.add(server.toString(), "cannot resolve the host name", true);
            }
        }
        return null;
    }

    private @Nullable Connection open(
            Servers.Address server, InetAddress address, ConnectRequest request, Attempts attempts) {
        Socket socket = new Socket(Proxy.NO_PROXY);
        int timeoutMillis = settings.sessionMillis();
        boolean isConnected = false;
        try {
            socket.connect(new InetSocketAddress(address, server.port()), Math.min(CONNECT_MILLIS, timeoutMillis));
            isConnected = true;
            socket.setSoTimeout(timeoutMillis);
            Connection opened =
                    new Connection(server, socket, settings.transport().wrap(socket, server), listener);
            opened.connect(request, timeoutMillis);
            return opened;
        } catch (EOFException e) {
            String reason =
                    "closes connections at once, for example because it has no quorum, expects TLS, or is not a client port";
            attempts.add(server.toString(), reason, false);
        } catch (ConnectException e) {
            attempts.add(server.toString(), "no server listens there (" + e.getMessage() + ")", true);
        } catch (SocketTimeoutException e) {
            attempts.add(server.toString(), isConnected ? "does not reply" : "cannot be reached", false);
        } catch (SSLException e) {
            attempts.add(server.toString(), "TLS handshake failed: " + Connection.reason(e), true);
            attempts.hasTlsFailed = true;
        } catch (IOException e) {
            attempts.add(server.toString(), Connection.reason(e), !isConnected);
        } catch (RuntimeException e) {
            // The transport is code of the application, and may work the next time.
            attempts.add(server.toString(), e.toString(), true);
        }
        try {
            socket.close();
        } catch (IOException e) {
            attempts.add(server.toString(), Connection.reason(e), false);
        }
        return null;
    }

    /** Failed attempts to connect, with their reasons. */
    static final class Attempts {
        private final List<String> lines = new ArrayList<>();
        private boolean areAllPermanent = true;
        private boolean hasTlsFailed;

        void add(String server, String reason, boolean isPermanent) {
            lines.add("  " + server + ": " + reason);
            areAllPermanent &= isPermanent;
        }

        /** Returns true if it is useless to try again. */
        boolean areAllPermanent() {
            return areAllPermanent;
        }

        String message(Servers servers) {
            String rest = areAllPermanent
                    ? "Start a server with: synod server    or choose another one with: --server HOST:PORT"
                    : "Check the servers with: synod status " + servers;
            String tls =
                    "Check that this is the secureClientPort. Name the issuer of the server with --tls-trust, and your certificate with --tls-key";
            return "no connection\n" + String.join("\n", lines) + "\n" + (hasTlsFailed ? tls : rest);
        }
    }
}
