package synod.server.peers;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerLine;
import synod.server.net.Sockets;

/** Connections between learners and leaders of a ZooKeeper ensemble. Each has a number. For the event loop only. */
// Ignore these futures: a failed write or close also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
public final class QuorumLinks {
    private static final Logger log = LoggerFactory.getLogger("peers");
    private static final int CONNECT_MILLIS = 5_000;
    private static final int LINGER_MILLIS = 2_000;
    private static final int PIECE_BYTES = 256 << 10;

    /** Limits the memory for incomplete packets. It is above the largest number of members. */
    private static final int MAX_CONNECTIONS = 512;

    private final Sockets sockets;
    private final QuorumLinkSettings settings;
    private final QuorumEvents events;
    private final PeerNames names;
    private final PeerGuard guard;
    private final Map<Long, Connection> connections = new TreeMap<>();
    private final List<Connection> written = new ArrayList<>();
    private final PeerListener listener;

    /** Number of the last accepted connection. The numbers of other connections begin with random bits. */
    private long lastAccepted;

    public QuorumLinks(
            Sockets sockets, QuorumLinkSettings settings, QuorumEvents events, PeerNames names, PeerGuard guard) {
        this.guard = guard;
        this.sockets = sockets;
        this.settings = settings;
        this.events = events;
        this.names = names;
        // The election port has the same name, and reports a loopback address.
        this.listener = new PeerListener(
                sockets, names, settings.listen(settings.own().peerAddress()), new Acceptor(), List::of);
    }

    /** Bytes that are written together. A confirmation may be due when they have left. */
    private static final class Piece {
        private final ByteBuf bytes = Unpooled.buffer();
        private boolean isConfirmed;
    }

    /** One connection. What was written before it is open waits in {@link #pending}. */
    private final class Connection extends ChannelInboundHandlerAdapter {
        private final long number;
        private @Nullable Channel channel;
        private final ArrayDeque<Piece> pending = new ArrayDeque<>();
        private boolean isAnswered;
        private boolean isReceiving = true;
        private boolean isMarked;

        private Connection(long number) {
            this.number = number;
        }

        /** Each address of a name is tried with a new channel. At most one of them becomes active. */
        @Override
        public boolean isSharable() {
            return true;
        }

        private void write(Bytes bytes) {
            if (pending.isEmpty()
                    || pending.getLast().isConfirmed
                    || pending.getLast().bytes.readableBytes() >= PIECE_BYTES) {
                pending.add(new Piece());
            }
            pending.getLast().bytes.writeBytes(bytes.array(), bytes.offset(), bytes.length());
            if (!isMarked) {
                isMarked = true;
                written.add(this);
            }
        }

        private void flush() {
            isMarked = false;
            Channel open = channel;
            if (open == null || !open.isActive()) {
                return;
            }
            ChannelOutboundBuffer queue = open.unsafe().outboundBuffer();
            if (queue != null && queue.totalPendingWriteBytes() > settings.maxQueuedBytes()) {
                log.warn(
                        "closing the connection to {}: that server has not read {} bytes. A higher -Xmx raises this limit",
                        open.remoteAddress(),
                        settings.maxQueuedBytes());
                open.close();
                return;
            }
            while (!pending.isEmpty()) {
                isAnswered = true;
                Piece piece = pending.removeFirst();
                ChannelFuture sent = open.write(piece.bytes);
                if (piece.isConfirmed) {
                    sent.addListener(result -> {
                        if (result.isSuccess() && connections.get(number) == this) {
                            events.onQuorumSent(number);
                        }
                    });
                }
            }
            open.flush();
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (connections.get(number) != this) {
                context.close();
                return;
            }
            channel = context.channel();
            channel.config().setAutoRead(isReceiving);
            flush();
            context.executor()
                    .schedule(
                            () -> {
                                if (!isAnswered) {
                                    context.close();
                                }
                            },
                            settings.unansweredMillis(),
                            TimeUnit.MILLISECONDS);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf in = (ByteBuf) message;
            byte[] received = new byte[in.readableBytes()];
            in.readBytes(received);
            in.release();
            if (connections.get(number) == this) {
                events.onQuorumBytes(number, Bytes.wrap(received));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            onEnd(this);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            guard.onFailure(context.channel(), cause);
            context.close();
        }
    }

    /** Begins to listen for learners. Not for the event loop. */
    public void start() throws IOException {
        listener.start("servers");
    }

    private final class Acceptor extends ChannelInitializer<SocketChannel> {
        @Override
        protected void initChannel(SocketChannel channel) {
            if (connections.size() >= MAX_CONNECTIONS) {
                channel.close();
                return;
            }
            channel.config().setKeepAlive(true);
            guard.accept(channel, PeerGuard.Port.QUORUM);
            channel.pipeline().addLast(accept());
        }
    }

    private Connection accept() {
        lastAccepted++;
        Connection connection = new Connection(lastAccepted);
        connections.put(lastAccepted, connection);
        events.onQuorumAccepted(lastAccepted);
        return connection;
    }

    /** Closes everything for good. Not for the event loop. */
    public void stop() {
        listener.stop();
        sockets.loop().submit(this::closeAll).awaitUninterruptibly();
    }

    /** Connects to the quorum port of a server. */
    public void connect(NodeId leader, long number) {
        Connection connection = new Connection(number);
        connections.put(number, connection);
        ServerLine addresses = events.lineOf(leader);
        if (addresses == null) {
            sockets.loop().execute(() -> onEnd(connection));
            return;
        }
        Bootstrap bootstrap = new Bootstrap()
                .group(sockets.loop())
                .channel(sockets.stream())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        guard.dial(channel, addresses.peerAddress(), Bytes.EMPTY);
                        channel.pipeline().addLast(connection);
                    }
                });
        HostPort named = addresses.peerAddress();
        names.lookUp(
                named.host(),
                answer -> AllAddresses.connect(
                        bootstrap, AllAddresses.inOrder(answer.addresses(), named.port()), failure -> {
                            if (failure != null) {
                                onEnd(connection);
                            }
                        }));
    }

    private void onEnd(Connection connection) {
        if (connections.remove(connection.number, connection)) {
            events.onQuorumClosed(connection.number);
        }
    }

    public void write(long number, Bytes bytes) {
        Connection connection = connections.get(number);
        if (connection != null) {
            connection.write(bytes);
        }
    }

    /** Asks for {@link QuorumEvents#onQuorumSent} when everything that was written so far has left. */
    public void confirmSent(long number) {
        Connection connection = connections.get(number);
        if (connection != null) {
            if (connection.pending.isEmpty() || connection.pending.getLast().isConfirmed) {
                connection.write(Bytes.EMPTY);
            }
            connection.pending.getLast().isConfirmed = true;
        }
    }

    public void setReceiving(long number, boolean on) {
        Connection connection = connections.get(number);
        if (connection != null) {
            connection.isReceiving = on;
            if (connection.channel != null) {
                connection.channel.config().setAutoRead(on);
            }
        }
    }

    /** Closes a connection after everything that was written to it. */
    public void disconnect(long number) {
        Connection connection = connections.remove(number);
        if (connection != null) {
            connection.flush();
            Channel channel = connection.channel;
            if (channel != null) {
                channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
                // A server that does not read must not keep the buffers.
                channel.eventLoop().schedule(() -> channel.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }

    public void flush() {
        for (Connection connection : written) {
            connection.flush();
        }
        written.clear();
    }

    public void closeAll() {
        List.copyOf(connections.keySet()).forEach(this::disconnect);
    }
}
