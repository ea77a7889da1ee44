package synod.bench.load;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.RequestEncoder;

/**
 * A blocking connection with Synod's codec. It skips the bodies of replies, so that large ones cost the benchmark no memory. Another
 * thread may close it, which ends every wait, also that for the connection.
 */
public final class BlockingClient implements AutoCloseable {
    private static final int CONNECT_MILLIS = 5_000;
    private static final int REPLY_MILLIS = 1_000;
    private static final int SESSION_MILLIS = 30_000;
    private static final int BUFFER_BYTES = 512;
    private static final int REPLY_HEADER_BYTES = 16;
    private static final int EVENT_XID = -1;
    private static final int PING_XID = -2;

    private final Socket socket = new Socket();
    private final ByteWriter out = new ByteWriter(BUFFER_BYTES);
    private DataInputStream in = new DataInputStream(DataInputStream.nullInputStream());
    private final boolean wantsExactErrors;
    private int xid;
    private int replyXid;
    private long lastZxid;

    /** Creates a client that a server treats like ZooKeeper's. */
    public BlockingClient() {
        this(false);
    }

    private BlockingClient(boolean wantsExactErrors) {
        this.wantsExactErrors = wantsExactErrors;
    }

    /** Creates a client that gets Synod's exact error codes. It marks no request as refusable. */
    public static BlockingClient withExactErrors() {
        return new BlockingClient(true);
    }

    /** Connects and opens a session. The client waits at most a second for each step and each reply. */
    public static BlockingClient open(InetSocketAddress server) throws IOException {
        BlockingClient client = new BlockingClient();
        try {
            client.connect(server, REPLY_MILLIS);
            client.openSession(SESSION_MILLIS);
            return client;
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    /** Returns the address 127.0.0.{@code number}. */
    public static InetAddress loopback(int number) {
        try {
            return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) number});
        } catch (UnknownHostException e) {
            throw new IllegalStateException("four bytes are an address", e);
        }
    }

    /** Connects from a chosen address, so that the server sees another client. */
    public void connect(InetAddress from, InetSocketAddress server, int silenceMillis) throws IOException {
        socket.bind(new InetSocketAddress(from, 0));
        connect(server, CONNECT_MILLIS);
        limitSilence(silenceMillis);
    }

    /** Connects. The timeout applies to later reads too. */
    public void connect(InetSocketAddress server, int timeoutMillis) throws IOException {
        socket.connect(server, timeoutMillis);
        if (socket.getLocalSocketAddress().equals(socket.getRemoteSocketAddress())) {
            throw new IOException("no server listens, and the kernel connected the socket to itself");
        }
        limitSilence(timeoutMillis);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
    }

    /** Lets a read fail if the server sends nothing for this time. */
    public void limitSilence(int millis) throws IOException {
        socket.setSoTimeout(millis);
    }

    /** Opens a session. */
    public ConnectReply openSession(int timeoutMillis) throws IOException {
        ConnectReply reply = greet(LoadConnection.newSession(timeoutMillis));
        if (!reply.isGranted()) {
            throw new IOException("the server granted no session");
        }
        return reply;
    }

    /** Continues a session. Returns false if it has expired. */
    public boolean resume(ConnectReply session) throws IOException {
        return greet(new ConnectRequest(
                        0, 0, session.timeoutMillis(), session.sessionId(), session.password(), false, true))
                .isGranted();
    }

    /** Sends a connect request, and returns the reply, which can be a refusal. */
    public ConnectReply greet(ConnectRequest request) throws IOException {
        RequestEncoder.connect(out, wantsExactErrors ? request.withRefusals() : request);
        flush();
        try {
            return ConnectReply.decode(Bytes.wrap(in.readNBytes(in.readInt())));
        } catch (MalformedBytesException e) {
            throw new IOException("cannot read the reply to a connect request: " + e.getMessage(), e);
        }
    }

    /** Sends a request several times without waiting for a reply. */
    public void send(ClientRequest request, int times) throws IOException {
        for (int i = 0; i < times; i++) {
            add(request);
            if (out.length() > Short.MAX_VALUE) {
                flush();
            }
        }
        flush();
    }

    /** Adds a request to those that {@link #flush} sends. */
    public void add(ClientRequest request) {
        RequestEncoder.encode(out, request instanceof ClientRequest.Ping ? PING_XID : ++xid, request);
    }

    public void flush() throws IOException {
        write(out.array(), out.length());
        out.reset();
    }

    public void write(byte[] bytes, int length) throws IOException {
        socket.getOutputStream().write(bytes, 0, length);
    }

    /** Reads a line of text. */
    public String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (byte next = in.readByte(); next != '\n'; next = in.readByte()) {
            line.append((char) next);
        }
        return line.toString();
    }

    /** Reads this many replies, and skips events and pings. Returns the error code of the last one. */
    public int receive(int replies) throws IOException {
        int error = 0;
        for (int left = replies; left > 0; ) {
            int length = in.readInt();
            replyXid = in.readInt();
            lastZxid = in.readLong();
            error = in.readInt();
            in.skipNBytes(length - REPLY_HEADER_BYTES);
            left -= replyXid == EVENT_XID || replyXid == PING_XID ? 0 : 1;
        }
        return error;
    }

    /** Reads the next frame, which must be a watch event. */
    public void receiveEvent() throws IOException {
        int length = in.readInt();
        if (in.readInt() != EVENT_XID) {
            throw new IOException("the server sent a reply instead of an event");
        }
        in.skipNBytes(length - Integer.BYTES);
    }

    /** Reads the next reply, which must not be an event. Returns its error code, or that of the first part of a failed multi. */
    public int receiveNext() throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        ByteBuffer reply = ByteBuffer.wrap(bytes);
        int error = reply.getInt(REPLY_HEADER_BYTES - Integer.BYTES);
        // A part begins with its type, which is -1 for an error, a flag and its code.
        boolean isFailedMulti = bytes.length > REPLY_HEADER_BYTES && reply.getInt(REPLY_HEADER_BYTES) == -1;
        return isFailedMulti ? reply.getInt(REPLY_HEADER_BYTES + Integer.BYTES + 1) : error;
    }

    /** Sends a request, and returns the error code of its reply. */
    public int call(ClientRequest request) throws IOException {
        send(request, 1);
        int error = receive(1);
        // The reply to an authentication has a fixed, negative xid.
        if (replyXid >= 0 && replyXid != xid) {
            throw new IOException("the server answered xid " + replyXid + " instead of " + xid);
        }
        return error;
    }

    /** Writes a znode, and returns the error code. */
    public int setData(Bytes path, Bytes data) throws IOException {
        return call(new ClientRequest.Write(new Request.SetData(path, data, RequestEncoder.ANY_VERSION)));
    }

    /** Returns the zxid in the reply to the last {@link #call}. */
    public long lastZxid() {
        return lastZxid;
    }

    /** Closes the connection but not the session, which expires later. */
    @Override
    public void close() throws IOException {
        socket.close();
    }
}
