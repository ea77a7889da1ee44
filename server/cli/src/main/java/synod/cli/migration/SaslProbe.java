package synod.cli.migration;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import synod.client.Auth;
import synod.client.NotConnectedException;
import synod.client.Servers;
import synod.client.Transport;
import synod.client.internal.SaslMechanism;

/**
 * Finds out without a password if a server of Apache ZooKeeper offers SASL. It sends an empty first token. A server without SASL
 * answers with success and no token, DIGEST-MD5 with a challenge, and Kerberos with a refusal.
 *
 * <p>The probe must end its session, because one that expires later would stop the move.
 */
final class SaslProbe {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int MAX_FRAME_BYTES = 1 << 16;
    private static final int PASSWORD_BYTES = 16;
    private static final int AUTH_XID = -4;
    private static final int AUTH = 100;
    private static final int SASL = 102;
    private static final int CLOSE_SESSION = -11;

    private SaslProbe() {}

    /**
     * @param logins the operator's logins. A server may require one before it lets a client end its session
     * @throws NotConnectedException if the server opens no session
     */
    static boolean isOffered(Servers.Address server, Transport transport, List<Auth> logins) {
        if (logins.stream().anyMatch(login -> login.scheme().equals(SaslMechanism.SCHEME))) {
            // The command's own sessions would have failed at a server without SASL.
            return true;
        }
        try {
            ByteBuffer granted;
            try (Socket plain = new Socket(Proxy.NO_PROXY)) {
                Socket socket = open(plain, server, transport);
                granted = connect(socket, 0, new byte[PASSWORD_BYTES]);
                ByteBuffer reply = call(socket, frame(0).putInt(1).putInt(SASL).putInt(0));
                // The reply has the xid, the zxid, the error, and the length of the token.
                reply.position(Integer.BYTES + Long.BYTES);
                if (reply.getInt() == 0) {
                    closeSession(socket, logins);
                    return reply.getInt() > 0;
                }
            }
            // The refusal has closed only the connection. Its reply has the version, the timeout, the id and the
            // password.
            try (Socket plain = new Socket(Proxy.NO_PROXY)) {
                Socket socket = open(plain, server, transport);
                long session = granted.position(2 * Integer.BYTES).getLong();
                byte[] password = new byte[PASSWORD_BYTES];
                granted.position(granted.position() + Integer.BYTES).get(password);
                if (connect(socket, session, password).getInt(Integer.BYTES) > 0) {
                    closeSession(socket, logins);
                }
            }
            return true;
        } catch (IOException e) {
            throw new NotConnectedException(server + ": " + e);
        }
    }

    private static Socket open(Socket plain, Servers.Address server, Transport transport) throws IOException {
        plain.connect(new InetSocketAddress(server.host(), server.port()), TIMEOUT_MILLIS);
        plain.setSoTimeout(TIMEOUT_MILLIS);
        return transport.wrap(plain, server);
    }

    private static ByteBuffer connect(Socket socket, long session, byte[] password) throws IOException {
        ByteBuffer request =
                frame(0).putInt(0).putLong(0).putInt(TIMEOUT_MILLIS).putLong(session);
        return call(socket, request.putInt(password.length).put(password));
    }

    private static void closeSession(Socket socket, List<Auth> logins) throws IOException {
        for (Auth login : logins) {
            byte[] scheme = login.scheme().getBytes(StandardCharsets.UTF_8);
            byte[] secret = login.secret().getBytes(StandardCharsets.UTF_8);
            ByteBuffer request = frame(scheme.length + secret.length)
                    .putInt(AUTH_XID)
                    .putInt(AUTH)
                    .putInt(0);
            call(
                    socket,
                    request.putInt(scheme.length)
                            .put(scheme)
                            .putInt(secret.length)
                            .put(secret));
        }
        try {
            call(socket, frame(0).putInt(2).putInt(CLOSE_SESSION));
        } catch (EOFException e) {
            // A server can close the connection before its reply has left.
        }
    }

    /** Returns an empty frame with room for its length. */
    private static ByteBuffer frame(int textBytes) {
        return ByteBuffer.allocate(64 + textBytes).putInt(0);
    }

    private static ByteBuffer call(Socket socket, ByteBuffer frame) throws IOException {
        frame.putInt(0, frame.position() - Integer.BYTES);
        socket.getOutputStream().write(frame.array(), frame.arrayOffset(), frame.position());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int length = in.readInt();
        if (length < 2 * Integer.BYTES + Long.BYTES || length > MAX_FRAME_BYTES) {
            throw new IOException("the reply is not one of ZooKeeper");
        }
        // One more number, so that a reply without a token reads as one with an empty token.
        byte[] reply = new byte[length + Integer.BYTES];
        in.readFully(reply, 0, length);
        return ByteBuffer.wrap(reply);
    }
}
