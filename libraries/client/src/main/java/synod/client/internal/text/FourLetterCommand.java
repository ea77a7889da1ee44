package synod.client.internal.text;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import synod.client.Servers;
import synod.client.Transport;

/** Sends four-letter commands, which need no session. */
public final class FourLetterCommand {
    private static final int MAX_BYTES = 1 << 20;

    private FourLetterCommand() {}

    /**
     * Sends a command and waits for the reply.
     *
     * @param transport TLS or plain TCP
     * @param word name of the command, for example {@code srvr}
     * @param timeoutMillis maximum wait for the connection, and for each part of the reply
     * @return the reply, never empty
     * @throws IOException if there is no reply; the message is for the user
     */
    public static String send(Servers.Address server, Transport transport, String word, int timeoutMillis)
            throws IOException {
        return send(server, transport, word.getBytes(StandardCharsets.US_ASCII), timeoutMillis);
    }

    /** Sends a command with a number as its argument. */
    public static String send(Servers.Address server, Transport transport, String word, long number, int timeoutMillis)
            throws IOException {
        byte[] request = ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                .put(word.getBytes(StandardCharsets.US_ASCII))
                .putLong(number)
                .array();
        return send(server, transport, request, timeoutMillis);
    }

    private static String send(Servers.Address server, Transport transport, byte[] request, int timeoutMillis)
            throws IOException {
        InetSocketAddress address = new InetSocketAddress(server.host(), server.port());
        if (address.isUnresolved()) {
            throw new IOException("cannot resolve the host name " + server.host());
        }
        try (Socket plain = new Socket(Proxy.NO_PROXY)) {
            plain.connect(address, timeoutMillis);
            plain.setSoTimeout(timeoutMillis);
            Socket socket = transport.wrap(plain, server);
            socket.getOutputStream().write(request);
            String reply = new String(socket.getInputStream().readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
            if (reply.isBlank()) {
                throw new EOFException("closed the connection without a reply");
            }
            return reply;
        } catch (ConnectException e) {
            throw new IOException("no server listens there (" + e.getMessage() + ")", e);
        } catch (SocketTimeoutException e) {
            throw new IOException("no reply within " + timeoutMillis + " ms", e);
        }
    }
}
