package synod.bench.load;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.ReplyEncoder;
import synod.wire.zookeeper.RequestEncoder;

/** Session of a load generator. Compares each reply with the oldest request that has no reply yet. */
public final class LoadConnection implements AutoCloseable {
    /** Receives each valid reply. */
    public interface Replies {
        /** Called for a reply. The latency starts when the request was sent, or when it was due. */
        void onReply(LoadConnection connection, long latencyNanos) throws IOException;
    }

    private static final Bytes ROOT = Bytes.wrap(new byte[] {'/'});
    private static final int MIN_BUFFER_BYTES = 1024;
    private static final int SESSION_MILLIS = 30_000;
    private static final long CONNECT_MILLIS = 5_000;

    /** Maximum number of outstanding requests. */
    public final int share;

    public final int number;

    private final InetSocketAddress server;
    private final SocketChannel channel;
    private final ReplyStream in;
    private final ByteBuffer out;

    /** The next request, until it is copied to {@link #out}. */
    private final ByteWriter request = new ByteWriter(MIN_BUFFER_BYTES);

    private final long[] sentNanos;
    private final int[] expectedLength;
    private final int mask;
    private int replyLength;
    private int lastSent;
    private int lastAnswered;

    private LoadConnection(int number, int share, int frameBytes, InetSocketAddress server, SocketChannel channel) {
        this.number = number;
        this.share = share;
        this.server = server;
        this.channel = channel;
        // At most this many requests or replies are in transit.
        int bytes = Math.max(MIN_BUFFER_BYTES, Math.multiplyExact(share, frameBytes));
        this.in = new ReplyStream(bytes);
        this.out = ByteBuffer.allocateDirect(bytes);
        // A power of two, so that the low bits of an xid are its index.
        int ring = Integer.highestOneBit(share * 2 - 1);
        this.sentNanos = new long[ring];
        this.expectedLength = new int[ring];
        this.mask = ring - 1;
    }

    /**
     * Connects and opens a session, in blocking mode.
     *
     * @param share maximum number of outstanding requests
     * @param frameBytes maximum length of a request or a reply
     */
    public static LoadConnection open(int number, int share, int frameBytes, InetSocketAddress server)
            throws IOException {
        LoadConnection connection = connect(number, share, frameBytes, server);
        connection.awaitSession();
        return connection;
    }

    /** Connects and requests a session. The caller must call {@link #awaitSession} next. */
    static LoadConnection connect(int number, int share, int frameBytes, InetSocketAddress server) throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            channel.socket().connect(server, (int) CONNECT_MILLIS);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            LoadConnection connection = new LoadConnection(number, share, frameBytes, server, channel);
            RequestEncoder.connect(connection.request, newSession(SESSION_MILLIS));
            connection.writeAll();
            return connection;
        } catch (IOException e) {
            channel.close();
            throw new IOException("no session at " + server + ": " + e.getMessage(), e);
        }
    }

    /** Waits for the new session. Closes the connection if the server refuses it. */
    void awaitSession() throws IOException {
        try {
            ConnectReply reply = in.nextConnect();
            while (reply == null) {
                in.fill(channel);
                reply = in.nextConnect();
            }
            if (!reply.isGranted()) {
                throw new IOException("the server refused a new session");
            }
        } catch (IOException e) {
            channel.close();
            throw new IOException("no session at " + server + ": " + e.getMessage(), e);
        }
    }

    /** Returns the socket, for a selector. */
    public SocketChannel channel() {
        return channel;
    }

    /** Returns a request for a new session. */
    public static ConnectRequest newSession(int timeoutMillis) {
        return new ConnectRequest(
                0, 0, timeoutMillis, 0, Bytes.wrap(new byte[ReplyEncoder.PASSWORD_LENGTH]), false, true);
    }

    /** Prepares a request to create a persistent znode that is open to everyone. {@link #sent} or {@link #post} sends it. */
    public void create(Bytes path, Bytes data) {
        Request create = new Request.Create(path, data, Acl.OPEN, CreateMode.PERSISTENT, false);
        prepare(new ClientRequest.Write(create), ReplyLength.of(OpCode.CREATE, path.length(), 0));
    }

    /** Prepares a multi that consists of these creates. None of them may be sequential. */
    public void createAll(List<Request.Create> creates) {
        int length = ReplyLength.EMPTY_MULTI;
        for (Request.Create each : creates) {
            length += ReplyLength.ofPart(OpCode.CREATE, each.path().length(), 0);
        }
        prepare(new ClientRequest.Write(new Request.Multi(List.copyOf(creates))), length);
    }

    /** Prepares a request to replace the data of a znode. */
    public void setData(Bytes path, Bytes data) {
        RequestEncoder.writeSetData(request, lastSent + 1, path, data);
        replyLength = ReplyLength.of(OpCode.SET_DATA, path.length(), data.length());
    }

    /** Prepares a request to replace the data of a znode, with a number in place of the first eight bytes. */
    public void setData(Bytes path, Bytes data, long number) {
        setData(path, data);
        // The data is followed by the version.
        request.setLong(request.length() - Integer.BYTES - data.length(), number);
    }

    /**
     * Prepares a request to read a znode.
     *
     * @param dataLength expected number of bytes of its data
     */
    public void getData(Bytes path, int dataLength) {
        RequestEncoder.writeGetData(request, lastSent + 1, path, false);
        replyLength = ReplyLength.of(OpCode.GET_DATA, path.length(), dataLength);
    }

    /** Prepares a request that brings the connected server up to date with the leader. */
    public void sync() {
        prepare(new ClientRequest.Sync(ROOT), ReplyLength.of(OpCode.SYNC, ROOT.length(), 0));
    }

    /** Prepares a request to end the session. The server replies and closes the connection. */
    public void closeSession() {
        prepare(new ClientRequest.CloseSession(), ReplyLength.HEADER);
    }

    /** Prepares any request, whose reply must have this length. */
    void prepare(ClientRequest next, int length) {
        RequestEncoder.encode(request, lastSent + 1, next);
        replyLength = length;
    }

    /** Adds the prepared request to those that {@link #flush} writes. */
    public void sent(long now) {
        moveRequest();
        lastSent++;
        sentNanos[lastSent & mask] = now;
        expectedLength[lastSent & mask] = replyLength;
    }

    private void moveRequest() {
        out.put(request.array(), 0, request.length());
        request.reset();
    }

    /** Returns the number of outstanding requests. */
    public int outstanding() {
        return lastSent - lastAnswered;
    }

    /** Writes as much as the socket accepts. Returns true if nothing remains. */
    public boolean flush() throws IOException {
        out.flip();
        channel.write(out);
        boolean isDone = !out.hasRemaining();
        out.compact();
        return isDone;
    }

    /** Reads the available bytes and passes on every complete reply. */
    public void read(Replies replies) throws IOException {
        try {
            in.fill(channel);
        } catch (EOFException e) {
            throw new EOFException(server + " closed a connection with " + outstanding() + " requests outstanding");
        }
        long now = System.nanoTime();
        for (ReplyDecoder reply = in.next(); reply != null; reply = in.next()) {
            replies.onReply(this, now - check(reply.xid(), reply.error(), in.length()));
        }
    }

    /** Sends the prepared request and waits for its reply, in blocking mode. Returns the error code. */
    public int exchange() throws IOException {
        post();
        return collect();
    }

    /** Sends the prepared request, in blocking mode. The caller must call {@link #collect} next. */
    public void post() throws IOException {
        lastSent++;
        writeAll();
    }

    /** Waits for the reply to a posted request. Returns the error code. */
    public int collect() throws IOException {
        lastAnswered = lastSent;
        ReplyDecoder reply = in.next();
        while (reply == null) {
            in.fill(channel);
            reply = in.next();
        }
        if (reply.xid() != lastSent) {
            throw new IOException(server + " answered xid " + reply.xid() + " instead of " + lastSent);
        }
        return reply.error();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private long check(int xid, int error, int length) throws IOException {
        int due = lastAnswered + 1;
        if (xid != due || outstanding() == 0) {
            throw new IOException(server + " answered xid " + xid + " instead of " + due);
        }
        if (error != 0) {
            throw new IOException(server + " answered xid " + xid + " with error " + error);
        }
        if (length != expectedLength[xid & mask]) {
            throw new IOException(server + " answered xid " + xid + " with " + length + " bytes instead of "
                    + expectedLength[xid & mask]);
        }
        lastAnswered = xid;
        return sentNanos[xid & mask];
    }

    private void writeAll() throws IOException {
        moveRequest();
        out.flip();
        while (out.hasRemaining()) {
            channel.write(out);
        }
        out.clear();
    }
}
