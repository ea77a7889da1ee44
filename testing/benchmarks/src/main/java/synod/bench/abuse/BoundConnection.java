package synod.bench.abuse;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import synod.bench.load.LoadConnection;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.RequestEncoder;

/** A blocking connection from a chosen loopback address. Another thread may close it, which ends every wait. */
final class BoundConnection implements AutoCloseable {
    private static final int CONNECT_MILLIS = 5_000;
    private static final int BUFFER_BYTES = 512;
    private static final int REPLY_HEADER_BYTES = 16;
    private static final int EVENT_XID = -1;
    private static final int PING_XID = -2;

    private final Socket socket = new Socket();
    private final ByteWriter out = new ByteWriter(BUFFER_BYTES);
    private DataInputStream in = new DataInputStream(DataInputStream.nullInputStream());
    private int xid;

    /** Returns the address 127.0.0.{@code number}. */
    static InetAddress loopback(int number) {
        try {
            return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) number});
        } catch (UnknownHostException e) {
            throw new IllegalStateException("four bytes are an address", e);
        }
    }

    static ClientRequest create(String path, int bytes, CreateMode mode) {
        return create(path, Bytes.wrap(new byte[bytes]), mode);
    }

    static ClientRequest create(String path, Bytes data, CreateMode mode) {
        return new ClientRequest.Write(new Request.Create(Paths.of(path), data, Acl.OPEN, mode, false));
    }

    static ClientRequest set(String path, int bytes) {
        Bytes data = Bytes.wrap(new byte[bytes]);
        return new ClientRequest.Write(new Request.SetData(Paths.of(path), data, RequestEncoder.ANY_VERSION));
    }

    static ClientRequest delete(String path) {
        return new ClientRequest.Write(new Request.Delete(Paths.of(path), RequestEncoder.ANY_VERSION));
    }

    static ClientRequest.GetData get(String path) {
        return new ClientRequest.GetData(Paths.of(path), false);
    }

    /** @param silenceMillis a read fails if the server sends nothing for this time */
    void connect(InetAddress from, InetSocketAddress server, int silenceMillis) throws IOException {
        socket.bind(new InetSocketAddress(from, 0));
        socket.connect(server, CONNECT_MILLIS);
        socket.setSoTimeout(silenceMillis);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
    }

    /** Opens a session. */
    ConnectReply openSession(int timeoutMillis) throws IOException {
        ConnectReply reply = greet(LoadConnection.newSession(timeoutMillis));
        if (!reply.isGranted()) {
            throw new IOException("the server granted no session");
        }
        return reply;
    }

    /** Continues a session. Returns false if it has expired. */
    boolean resume(ConnectReply session) throws IOException {
        return greet(new ConnectRequest(
                        0, 0, session.timeoutMillis(), session.sessionId(), session.password(), false, true))
                .isGranted();
    }

    private ConnectReply greet(ConnectRequest request) throws IOException {
        // The word of Synod's client gives the exact error codes. No request is marked as refusable.
        RequestEncoder.connect(out, request.withRefusals());
        flush();
        try {
            return ConnectReply.decode(Bytes.wrap(in.readNBytes(in.readInt())));
        } catch (MalformedBytesException e) {
            throw new IOException("cannot read the reply to a connect request: " + e.getMessage(), e);
        }
    }

    /** Sends a request several times without waiting for a reply. */
    void send(ClientRequest request, int times) throws IOException {
        for (int i = 0; i < times; i++) {
            add(request);
            if (out.length() > Short.MAX_VALUE) {
                flush();
            }
        }
        flush();
    }

    /** Adds a request to those that {@link #flush} sends. */
    void add(ClientRequest request) {
        RequestEncoder.encode(out, request.kind() == ClientRequest.Kind.PING ? PING_XID : ++xid, request);
    }

    void flush() throws IOException {
        write(out.array(), out.length());
        out.reset();
    }

    void write(byte[] bytes, int length) throws IOException {
        socket.getOutputStream().write(bytes, 0, length);
    }

    /** Reads a line of text. */
    String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (byte next = in.readByte(); next != '\n'; next = in.readByte()) {
            line.append((char) next);
        }
        return line.toString();
    }

    /** Reads this many replies, and skips events and pings. Returns the error code of the last one. */
    int receive(int replies) throws IOException {
        int error = 0;
        for (int left = replies; left > 0; ) {
            int length = in.readInt();
            int replyXid = in.readInt();
            in.skipNBytes(Long.BYTES);
            error = in.readInt();
            in.skipNBytes(length - REPLY_HEADER_BYTES);
            left -= replyXid == EVENT_XID || replyXid == PING_XID ? 0 : 1;
        }
        return error;
    }

    /** Reads the next reply, which must not be an event. Returns its error code, or that of the first part of a failed multi. */
    int receiveNext() throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        ByteBuffer reply = ByteBuffer.wrap(bytes);
        int error = reply.getInt(REPLY_HEADER_BYTES - Integer.BYTES);
        // A part begins with its type, which is -1 for an error, a flag and its code.
        boolean isFailedMulti = bytes.length > REPLY_HEADER_BYTES && reply.getInt(REPLY_HEADER_BYTES) == -1;
        return isFailedMulti ? reply.getInt(REPLY_HEADER_BYTES + Integer.BYTES + 1) : error;
    }

    /** Sends a request, and returns the error code of its reply. */
    int call(ClientRequest request) throws IOException {
        send(request, 1);
        return receive(1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
