package synod.testkit;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A blocking connection that sends and receives raw bytes and frames. It sends no pings and does not reconnect. */
public class Wire implements AutoCloseable {
    private static final int SILENCE_MILLIS = (int) Cluster.MAX_WAIT.toMillis();

    /** Short, because a server also closes a connection that is only silent for long. */
    private static final int CLOSE_MILLIS = 10_000;

    private final Socket socket;
    private final DataInputStream in;

    /** Connects to a port of this machine. */
    public Wire(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /** Uses a connected socket, and closes it at the end. */
    public Wire(Socket connected) throws IOException {
        this(connected, SILENCE_MILLIS);
    }

    /** @param silenceMillis a read fails if the server sends nothing for this time */
    protected Wire(Socket connected, int silenceMillis) throws IOException {
        socket = connected;
        socket.setSoTimeout(silenceMillis);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /** Returns the body of a request for a new session. */
    public static byte[] greeting(int timeoutMillis) {
        // The version, the last zxid and the session id are 0, and the password has 16 zeros.
        return ByteBuffer.allocate(45).putInt(12, timeoutMillis).putInt(24, 16).array();
    }

    /** Opens a session, and returns its id. */
    public long openSession(int timeoutMillis) throws IOException {
        sendFrame(greeting(timeoutMillis));
        return ByteBuffer.wrap(receiveFrame()).getLong(8);
    }

    /** Sends bytes without a length prefix. */
    public void sendRaw(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Sends a frame: the length and the body. */
    public void sendFrame(byte[] body) throws IOException {
        sendRaw(ByteBuffer.allocate(Integer.BYTES + body.length)
                .putInt(body.length)
                .put(body)
                .array());
    }

    /** Returns the body of the next frame. */
    public byte[] receiveFrame() throws IOException {
        return read(in.readInt());
    }

    /** Returns the next bytes, which have no length prefix. */
    public byte[] read(int count) throws IOException {
        byte[] bytes = new byte[count];
        in.readFully(bytes);
        return bytes;
    }

    /** Returns all text until the server closes the connection. */
    public String rest() throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Returns true if the server closes the connection without sending another byte. */
    public boolean isClosedByServer() throws IOException {
        try {
            socket.setSoTimeout(CLOSE_MILLIS);
            return in.read() < 0;
        } catch (SocketException e) {
            // A reset connection is closed too.
            return true;
        }
    }

    /** Waits until the server closes the connection. Returns the number of bytes that arrived before that. */
    public int bytesUntilClosed() throws IOException {
        int bytes = 0;
        try {
            while (in.read() >= 0) {
                bytes++;
            }
        } catch (SocketException e) {
            // The socket is reset if the server had unread bytes.
            return bytes;
        }
        return bytes;
    }

    /** Returns the local port. */
    public int localPort() {
        return socket.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
