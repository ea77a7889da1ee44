package synod.server.gateway;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import synod.testkit.Cluster;

/** Simple client for tests: a blocking socket that sends and receives frames. */
public final class Wire implements AutoCloseable {
    private static final int PATIENCE_MILLIS = (int) Cluster.MAX_WAIT.toMillis();

    /** Short, because a server also closes a connection that is only silent for long. */
    private static final int CLOSE_MILLIS = 10_000;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    /** Connects to a port of this machine. */
    public Wire(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /** Uses a connected socket, and closes it at the end. */
    public Wire(Socket connected) throws IOException {
        socket = connected;
        socket.setSoTimeout(PATIENCE_MILLIS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(socket.getOutputStream());
    }

    /** Sends bytes without a length prefix. */
    public void send(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    /** Sends a frame: the length and the body. */
    public void frame(byte[] body) throws IOException {
        out.writeInt(body.length);
        out.write(body);
        out.flush();
    }

    /** Returns the body of the next frame. */
    public byte[] frame() throws IOException {
        byte[] body = new byte[in.readInt()];
        in.readFully(body);
        return body;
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
        } catch (java.net.SocketException e) {
            // A reset connection is closed too.
            return true;
        }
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
