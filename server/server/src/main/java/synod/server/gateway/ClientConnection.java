package synod.server.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.replica.log.CloseReason;
import synod.replica.port.LimitedConnection;
import synod.server.gateway.keeper.CompressedBlocks;
import synod.server.gateway.keeper.KeeperFraming;
import synod.server.gateway.stats.ConnectedSession;
import synod.server.gateway.stats.ConnectionStats;
import synod.server.gateway.stats.RequestClass;
import synod.server.net.FrameCutter;
import synod.server.net.MalformedFrameException;
import synod.server.net.ProxyHeader;
import synod.service.zookeeper.access.ClientNames;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.wire.zookeeper.KeeperFlag;
import synod.wire.zookeeper.Xid;

/**
 * Connection of one client. For the event loop only.
 *
 * <p>Most connections are idle most of the time. Therefore a connection borrows buffers and queues from the gateway
 * only while it reads, processes or answers a request.
 */
final class ClientConnection extends LimitedConnection implements FrameCutter.Sink, SlowRequests.Client {
    /** The minimum length of a frame: a request header without a body. */
    private static final int MIN_FRAME_BYTES = 8;

    /** Longer replies get their own buffer. */
    private static final int MAX_PENDING_BYTES = 32 * 1024;

    /** Long replies are sent in pieces, whose memory is free as soon as each has left. */
    private static final int PIECE_BYTES = 128 * 1024;

    private static final int NOTIFICATION_XID = -1;

    private static final int PAUSED_FOR_OUTPUT = 1;
    private static final int PAUSED_FOR_MEMORY = 2;
    private static final int PAUSED_BY_REPLICA = 4;
    private static final int PAUSED_FOREVER = 8;

    /** Complete compressed blocks wait for the end of another pause. They come before the bytes in the socket. */
    private static final int PAUSED_FOR_BLOCKS = 16;

    /** Phases of a connection. */
    enum Phase {
        /** The first four bytes have not arrived. They decide if the client sends a four-letter command or frames. */
        NEW,
        /** The client has sent a four-letter command and must send its argument. */
        ARGUMENT,
        /** The replica processes the connect request. */
        CONNECTING,
        /** The client has a session. */
        OPEN,
        /** Further bytes are ignored. The connection closes after its replies have been sent. */
        CLOSING
    }

    private static final int FIRST_BYTES = 4;

    private final ClientGateway gateway;
    private final ClientSocket socket;
    private final long number;
    private final ClientAddress clientAddress;
    private final int port;
    private final ConnectionStats stats;
    /** Holds the start of an incomplete frame; null between frames. */
    private @Nullable FrameCutter cutter;

    private @Nullable ByteBuf pending;
    /** The identities from the client's certificate. */
    private List<Identity> identities = List.of();

    /** See {@link FourLetterData#loginOf}. */
    private @Nullable String login;

    private Phase phase = Phase.NEW;
    /** The first bytes, until they show a command with its argument, or the kind of frames; then null. */
    private @Nullable ByteBuf opening = Unpooled.buffer(FIRST_BYTES + Integer.BYTES);

    /** Null unless the client has chosen options of ClickHouse Keeper. */
    private @Nullable KeeperFraming framing;

    private int unsentBytes;
    private long sentBytes;

    private byte pauses;
    private boolean isKnown;
    private boolean isFlushPending;
    private boolean isAboveMark;

    /** Set when the replica closes the connection. */
    private @Nullable CloseReason closeReason;

    /** True if the client has asked for the features of ClickHouse Keeper. Its requests and replies can then be longer. */
    private boolean isKeeperClient;

    /** The missing bytes of a reply that the replica writes in pieces. */
    private int replyBytesLeft;

    /** Creates the socket of a connection. */
    interface SocketFactory<L extends ClientSocket> {
        L create(ClientConnection connection);
    }

    ClientConnection(
            ClientGateway gateway, SocketFactory<?> sockets, long number, ClientAddress clientAddress, int port) {
        super(clientAddress.memory());
        this.gateway = gateway;
        this.number = number;
        this.clientAddress = clientAddress;
        this.port = port;
        this.stats = new ConnectionStats(gateway.wallMillis());
        this.socket = sockets.create(this);
    }

    @Override
    public long number() {
        return number;
    }

    ClientSocket socket() {
        return socket;
    }

    ClientAddress clientAddress() {
        return clientAddress;
    }

    InetAddress address() {
        return clientAddress.address();
    }

    @Override
    public ConnectionStats stats() {
        return stats;
    }

    /** Returns true if the replica knows this connection. */
    boolean isKnown() {
        return isKnown;
    }

    @Override
    public boolean isSessionless() {
        return phase != Phase.OPEN && phase != Phase.CLOSING;
    }

    @Override
    public long timeoutMillis() {
        return stats.timeoutMillis();
    }

    @Override
    public int outstanding() {
        return stats.outstanding();
    }

    @Override
    public long outstandingBytesAbove(int threshold) {
        return stats.outstandingBytesAbove(threshold);
    }

    /** Sets the identities from the client's certificate, before its first byte. */
    void onProved(List<Identity> proved) {
        identities = proved;
    }

    /** Processes received bytes. The caller releases the buffer. */
    void onBytes(ByteBuf in) {
        try {
            read(in);
        } catch (MalformedFrameException e) {
            gateway.onMalformed(this, e);
            closeNow();
        }
    }

    private void read(ByteBuf in) throws MalformedFrameException {
        if (phase == Phase.CLOSING) {
            return;
        }
        if (opening != null && !open(opening, in)) {
            return;
        }
        KeeperFraming keeper = framing;
        CompressedBlocks blocks = keeper == null ? null : keeper.blocks();
        if (keeper != null && blocks != null) {
            blocks.add(in);
            readBlocks(keeper, blocks);
            return;
        }
        cut(keeper == null ? in : keeper.toServer(in));
        if (phase != Phase.CLOSING) {
            FrameCutter mine = cutter;
            gateway.requests()
                    .onRead(this, mine == null ? 0 : mine.pendingLength(), mine == null ? 0 : mine.pendingBytes());
        }
    }

    /** Decompresses the complete blocks. One read can have hundreds of times its length, so each block counts as a read of its own. */
    private void readBlocks(KeeperFraming keeper, CompressedBlocks blocks) throws MalformedFrameException {
        while (phase != Phase.CLOSING) {
            int filled = cutter == null ? 0 : cutter.pendingBytes();
            int length = Math.max(cutter == null ? 0 : cutter.pendingLength(), filled + blocks.nextBytes());
            gateway.requests().onBlock(this, length, filled + blocks.arrivedBytes(), blocks.otherBytes());
            if (!blocks.isComplete()) {
                resume(PAUSED_FOR_BLOCKS);
                return;
            }
            if ((pauses & ~PAUSED_FOR_BLOCKS) != 0) {
                pause(PAUSED_FOR_BLOCKS);
                return;
            }
            cut(keeper.toServer(blocks.take()));
        }
    }

    private void continueWithBlocks() {
        try {
            onBytes(Unpooled.EMPTY_BUFFER);
        } catch (Throwable e) {
            onFailure(e);
        }
    }

    /** Returns the maximum length of the next read. */
    int readBytes() {
        return gateway.requests().readBytes(this);
    }

    /** Waits for the argument of a four-letter command, which has eight bytes. */
    void awaitArgument() {
        phase = Phase.ARGUMENT;
    }

    /** Reads the first bytes until they show what the client speaks. Returns true if frames follow. */
    private boolean open(ByteBuf start, ByteBuf in) throws MalformedFrameException {
        if (!fill(start, in, FIRST_BYTES)) {
            return false;
        }
        int first = start.getInt(0);
        if (ProxyHeader.beginsWith(first)) {
            throw new MalformedFrameException(ProxyHeader.REASON, false);
        }
        if (phase == Phase.ARGUMENT || gateway.answerCommand(this, first)) {
            if (phase == Phase.ARGUMENT && fill(start, in, FIRST_BYTES + Long.BYTES)) {
                gateway.answerArgument(this, first, start.getLong(FIRST_BYTES));
            }
            return false;
        }
        if (first == KeeperFraming.HANDSHAKE_LENGTH) {
            if (!fill(start, in, FIRST_BYTES + Integer.BYTES)) {
                return false;
            }
            int version = start.getInt(FIRST_BYTES);
            if (KeeperFraming.hasOptions(version)) {
                if (!fill(start, in, KeeperFraming.handshakeBytes(version))) {
                    return false;
                }
                framing = new KeeperFraming(start, gateway.settings().maxBatchBytes());
            }
        }
        opening = null;
        cut(framing == null ? start : KeeperFraming.withoutOptions(start));
        return true;
    }

    /** Moves bytes until {@code start} has this length. Returns false if too few have arrived. */
    private static boolean fill(ByteBuf start, ByteBuf in, int length) {
        start.writeBytes(in, Math.min(Math.max(0, length - start.writerIndex()), in.readableBytes()));
        return start.writerIndex() >= length;
    }

    private void cut(ByteBuf in) throws MalformedFrameException {
        countRead(in.readableBytes());
        if (isPausedForOutput()) {
            pause(PAUSED_FOR_OUTPUT);
        }
        FrameCutter mine = cutter == null ? gateway.lendCutter(MIN_FRAME_BYTES) : cutter;
        GatewaySettings settings = gateway.settings();
        mine.setMaxBodyBytes(isKeeperClient ? settings.maxBatchBytes() : settings.maxFrameBytes());
        mine.accept(in, this);
        if (mine.isBetweenFrames()) {
            cutter = null;
            gateway.takeBack(mine);
        } else {
            cutter = mine;
        }
    }

    @Override
    public boolean onFrame(int checksum, Bytes body) {
        if (phase == Phase.CLOSING) {
            return false;
        }
        if (!gateway.admits(this, body, phase == Phase.NEW)) {
            closeNow();
            return false;
        }
        boolean isConnect = phase == Phase.NEW;
        if (isConnect) {
            phase = Phase.CONNECTING;
            isKnown = true;
            gateway.events().onClientConnected(number, clientAddress.literal(), identities);
            stats.onConnectRequest(body, gateway.events().now(), gateway.arrivals());
        } else {
            long now = gateway.events().now();
            stats.onRequest(body, now, gateway.arrivals());
            isKeeperClient |= KeeperFlag.isDiscovery(body);
            TrafficSampler traffic = gateway.traffic();
            if (traffic != null) {
                traffic.onRequest(clientAddress.literal(), login, stats.session(), body, now);
            }
        }
        gateway.onReceived(this, body, isConnect);
        if (!isConnect && stats.lastKind() == RequestClass.AUTHENTICATE) {
            // Clients send further requests without waiting for the reply to their credentials.
            followLogin();
        }
        return phase != Phase.CLOSING;
    }

    private void followLogin() {
        String proved = gateway.loginOf(number);
        login = proved == null ? login : proved;
    }

    @Override
    public String identity() {
        return login != null ? login : ClientNames.ADDRESS + Paths.text(clientAddress.literal());
    }

    boolean isKeeperClient() {
        return isKeeperClient;
    }

    /** Adds complete frames to the next flush, or a piece of a long reply to a client of Keeper. */
    void reply(byte[] buffer, int offset, int length) {
        if (!socket.isOpen()) {
            return;
        }
        int rest = Math.min(replyBytesLeft, length);
        if (rest > 0) {
            replyBytesLeft -= rest;
            Bytes piece =
                    framing == null ? Bytes.wrap(buffer, offset, rest) : framing.restToClient(buffer, offset, rest);
            send(piece.array(), piece.offset(), piece.length());
        }
        if (rest < length) {
            sendFrames(buffer, offset + rest, length - rest);
        }
    }

    private void sendFrames(byte[] buffer, int offset, int length) {
        count(buffer, offset, length);
        if (framing == null) {
            send(buffer, offset, length);
        } else {
            Bytes frames = framing.toClient(buffer, offset, length);
            send(frames.array(), frames.offset(), frames.length());
        }
    }

    private void send(byte[] buffer, int offset, int length) {
        addUnsent(length);
        if (length > MAX_PENDING_BYTES) {
            writePending();
            writeInPieces(buffer, offset, length);
        } else {
            ByteBuf into = pending;
            if (into == null) {
                into = socket.buffer(Math.max(512, length));
                pending = into;
            }
            into.writeBytes(buffer, offset, length);
            if (into.readableBytes() > MAX_PENDING_BYTES) {
                writePending();
            }
        }
        scheduleFlush();
    }

    private void writeInPieces(byte[] buffer, int offset, int length) {
        for (int at = 0; at < length; at += PIECE_BYTES) {
            int piece = Math.min(PIECE_BYTES, length - at);
            socket.write(socket.buffer(piece).writeBytes(buffer, offset + at, piece));
        }
    }

    private void addUnsent(int bytes) {
        unsentBytes += bytes;
        gateway.unsent().add(bytes);
        isAboveMark |= unsentBytes > gateway.settings().highWaterBytes();
    }

    /** The network has taken bytes from the socket. */
    void onSent(int bytes) {
        // A socket may report writes after it was closed.
        addUnsent(-Math.min(bytes, unsentBytes));
        sentBytes += bytes;
        if (isAboveMark && unsentBytes < gateway.settings().highWaterBytes() / 2) {
            onWritable();
        }
    }

    long unsentBytes() {
        return unsentBytes;
    }

    long sentBytes() {
        return sentBytes;
    }

    /** Returns false from the high-water mark until half of it is left. */
    @Override
    public boolean isWritable() {
        return !isAboveMark;
    }

    private void count(byte[] buffer, int offset, int length) {
        int at = offset;
        int end = offset + length;
        TrafficSampler traffic = gateway.traffic();
        while (at < end) {
            int frameLength = intAt(buffer, at);
            if (frameLength < 16 || (frameLength > end - at - 4 && !isKeeperClient)) {
                throw new InvariantViolationException("a reply of " + frameLength + " bytes does not fit the "
                        + (end - at - 4) + " bytes that were handed over");
            }
            if (phase == Phase.CONNECTING) {
                stats.onSession(intAt(buffer, at + 8), longAt(buffer, at + 12));
                onAnswered(longAt(buffer, at + 12) != 0);
                phase = Phase.OPEN;
                socket.limitKernelBytes(true);
            } else if (isUnasked(intAt(buffer, at + 4))) {
                stats.onNotification();
                gateway.onNotification();
                if (traffic != null) {
                    traffic.onEvent(
                            clientAddress.literal(),
                            login,
                            stats.session(),
                            buffer,
                            at + 4,
                            frameLength,
                            gateway.events().now());
                }
            } else {
                stats.onReply(longAt(buffer, at + 8));
                if (traffic != null) {
                    traffic.onReply(stats.session(), intAt(buffer, at + 4), frameLength);
                }
                gateway.counters().onAnswer(frameLength, intAt(buffer, at + 4) == Xid.PING);
                onAnswered(intAt(buffer, at + 16) == 0);
            }
            at += 4 + frameLength;
        }
        replyBytesLeft = at - end;
    }

    /** Returns true for watch events and keepalives. */
    private boolean isUnasked(int xid) {
        return xid == NOTIFICATION_XID || (xid == Xid.PING && stats.oldestKind() != RequestClass.PING);
    }

    private void onAnswered(boolean isOk) {
        int bytes = stats.oldestBytes();
        RequestClass kind = stats.oldestKind();
        if (phase == Phase.CONNECTING || kind == RequestClass.AUTHENTICATE) {
            followLogin();
        }
        long now = gateway.events().now();
        gateway.slowRequests().onEnd(this, now, true);
        long nanos = stats.answered(now, gateway.arrivals());
        gateway.times().add(kind, nanos, isOk);
        gateway.onAnswered(this, nanos, bytes);
    }

    /** Stops reading. The connection closes after the reply to a four-letter command. */
    void stopReading() {
        pause(PAUSED_FOREVER);
        phase = Phase.CLOSING;
    }

    /** Sends the reply to a four-letter command, and closes the connection. */
    void answerAndClose(List<byte[]> pieces) {
        if (socket.isOpen()) {
            for (byte[] text : pieces) {
                addUnsent(text.length);
                writeInPieces(text, 0, text.length);
            }
            socket.closeAfterWriting();
        }
    }

    /** Closes the connection with the next flush. */
    void closeAfterReplies(CloseReason reason) {
        if (phase != Phase.CLOSING) {
            phase = Phase.CLOSING;
            closeReason = reason;
            pause(PAUSED_FOREVER);
            scheduleFlush();
        }
    }

    @Override
    public void closeNow() {
        phase = Phase.CLOSING;
        if (socket.isFull()) {
            socket.reset();
        } else {
            socket.close();
        }
        releaseMemory();
    }

    /** Gives the memory back at once, so that no other connection is closed for it. */
    private void releaseMemory() {
        ByteBuf out = pending;
        if (out != null) {
            pending = null;
            out.release();
        }
        cutter = null;
        CompressedBlocks blocks = framing == null ? null : framing.blocks();
        if (blocks != null) {
            blocks.clear();
        }
        addUnsent(-unsentBytes);
        gateway.unsent().dropParked(number);
        gateway.requests().forget(this);
    }

    void scheduleFlush() {
        if (!isFlushPending) {
            isFlushPending = true;
            gateway.flushLater(this);
        }
    }

    /** Sends the replies of this turn. */
    void flush() {
        isFlushPending = false;
        writePending();
        CloseReason reason = closeReason;
        // Without a session there is no lease for a backlog.
        if (reason == null || !socket.isFull()) {
            socket.flush();
        }
        if (reason != null) {
            end(reason);
        }
    }

    private void end(CloseReason reason) {
        if (reason.resets() || (unsentBytes > 0 && !reason.hasFinalReply())) {
            socket.reset();
            releaseMemory();
        } else {
            if (unsentBytes > 0) {
                socket.limitKernelBytes(false);
            }
            socket.closeAfterWriting();
        }
    }

    /** The socket was full, and the client has taken bytes. The replica decides whether more may follow. */
    void onDraining() {
        gateway.events().onClientDraining(number);
    }

    /** Passes the collected replies to the socket, without a flush. */
    private void writePending() {
        ByteBuf out = pending;
        if (out != null) {
            pending = null;
            socket.write(out);
        }
    }

    /** Stops or resumes reading, because the replica has too many requests of this connection. */
    void setReading(boolean on) {
        if (on) {
            resume(PAUSED_BY_REPLICA);
            gateway.requests().onResumedByReplica();
        } else {
            pause(PAUSED_BY_REPLICA);
        }
    }

    @Override
    public boolean isPausedByReplica() {
        return (pauses & PAUSED_BY_REPLICA) != 0;
    }

    @Override
    public void waitForMemory(boolean waits) {
        if (waits) {
            pause(PAUSED_FOR_MEMORY);
            if (cutter != null) {
                cutter.shrink();
            }
        } else if ((pauses & PAUSED_FOR_MEMORY) != 0) {
            resume(PAUSED_FOR_MEMORY);
        }
    }

    private void pause(int reason) {
        pauses |= (byte) reason;
        socket.setReading(false);
    }

    private void resume(int reason) {
        pauses &= (byte) ~reason;
        if (pauses == 0 && socket.isOpen()) {
            socket.setReading(true);
        } else if (pauses == PAUSED_FOR_BLOCKS && socket.isOpen()) {
            // The caller may be the replica, which must not get requests during its own call.
            gateway.runLater(this::continueWithBlocks);
        }
    }

    /** Returns ZooKeeper's "interest operations": 1 for reading, 4 for writing. */
    int interest() {
        return (pauses == 0 ? 1 : 0) | (isWritable() ? 0 : 4);
    }

    private void onWritable() {
        isAboveMark = false;
        countRead(0);
        resume(PAUSED_FOR_OUTPUT);
        if (isKnown) {
            gateway.events().onClientWritable(number);
        }
    }

    /** Releases everything after the socket was closed, by the client or by this server. */
    void onClosed() {
        if (phase != Phase.CLOSING) {
            gateway.counters().onDropped();
        }
        phase = Phase.CLOSING;
        releaseMemory();
        gateway.onGone(this);
    }

    void onFailure(Throwable cause) {
        // Do not log an IOException: it is normal that a client disconnects.
        if (!(cause instanceof IOException)) {
            gateway.onFailure(this, cause);
        }
        closeNow();
    }

    static int intAt(byte[] array, int at) {
        return (array[at] & 0xff) << 24
                | (array[at + 1] & 0xff) << 16
                | (array[at + 2] & 0xff) << 8
                | (array[at + 3] & 0xff);
    }

    private static long longAt(byte[] array, int at) {
        return (long) intAt(array, at) << 32 | (intAt(array, at + 4) & 0xffffffffL);
    }

    /** Returns the figures of the session; null if there is none yet. */
    @Nullable
    ConnectedSession session() {
        return stats.session() == 0
                ? null
                : new ConnectedSession(
                        stats.session(),
                        number,
                        clientAddress.literal(),
                        port,
                        stats.timeoutMillis(),
                        stats.establishedMillis(),
                        stats.answeredNanos(),
                        stats.outstanding());
    }

    boolean isSecure() {
        return socket.isSecure();
    }

    @Override
    public String remote() {
        return clientAddress.address().getHostAddress() + ":" + port;
    }

    @Override
    public String toString() {
        return "/" + remote();
    }
}
