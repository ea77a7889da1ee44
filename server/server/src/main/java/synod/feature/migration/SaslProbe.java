package synod.feature.migration;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import synod.client.NotConnectedException;
import synod.client.Servers;
import synod.client.Transport;

/**
 * Finds out without a password if a server of Apache ZooKeeper offers SASL. It sends an empty first token. A server without SASL
 * answers with success and no token, DIGEST-MD5 with a challenge, and Kerberos with a refusal.
 */
final class SaslProbe {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int MAX_FRAME_BYTES = 1 << 16;
    private static final int PASSWORD_BYTES = 16;
    private static final int SASL = 102;
    private static final int CLOSE_SESSION = -11;

    private SaslProbe() {}

    /** @throws NotConnectedException if the server opens no session */
    static boolean isOffered(Servers.Address server, Transport transport) {
        try (Socket plain = new Socket()) {
            plain.connect(new InetSocketAddress(server.host(), server.port()), TIMEOUT_MILLIS);
            plain.setSoTimeout(TIMEOUT_MILLIS);
            Socket socket = transport.wrap(plain, server);
            ByteBuffer connect =
                    frame().putInt(0).putLong(0).putInt(TIMEOUT_MILLIS).putLong(0);
            call(socket, connect.putInt(PASSWORD_BYTES).put(new byte[PASSWORD_BYTES]));
            return logIn(socket);
        } catch (IOException e) {
            throw new NotConnectedException(server + ": " + e);
        }
    }

    private static boolean logIn(Socket socket) throws IOException {
        ByteBuffer reply = call(socket, frame().putInt(1).putInt(SASL).putInt(0));
        // The reply has the xid, the zxid, the error, and the length of the token.
        reply.position(Integer.BYTES + Long.BYTES);
        if (reply.getInt() != 0) {
            // The server has ended the session.
            return true;
        }
        boolean hasChallenge = reply.getInt() > 0;
        try {
            call(socket, frame().putInt(2).putInt(CLOSE_SESSION));
        } catch (EOFException e) {
            // A server that requires a login ends the session by itself.
        }
        return hasChallenge;
    }

    /** Returns an empty frame with room for its length. */
    private static ByteBuffer frame() {
        return ByteBuffer.allocate(64).putInt(0);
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
