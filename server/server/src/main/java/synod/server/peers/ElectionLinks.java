package synod.server.peers;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.replica.identity.links.ElectionPeers;
import synod.replica.wire.quorum.ElectionHello;
import synod.replica.wire.quorum.ElectionMessage;
import synod.replica.wire.quorum.NotificationCodec;
import synod.server.net.Sockets;
import synod.server.process.RateLimitedLog;

/**
 * Connections to the election ports of a ZooKeeper ensemble. Two servers have one connection, which the one with the higher
 * number opens. The other one only connects to ask for that, and its connection is closed at once.
 *
 * <p>Only the newest vote for a server matters. It is sent again over each new connection, so a lost vote does no harm. A server
 * that does not serve clients keeps trying to connect, because an election repeats its votes up to a minute apart.
 */
// Ignore these futures: a failed write or close also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
public final class ElectionLinks {
    private static final Logger log = LoggerFactory.getLogger("peers");
    private static final int CONNECT_MILLIS = 5_000;
    private static final long WARNING_NANOS = 10_000_000_000L;

    /** The state belongs to the connection, because a server can lose its data between two connections. */
    private static final AttributeKey<Peer> PEER = AttributeKey.valueOf("synod.election.peer");

    /** The server at the other end of a connection, as of its last message. */
    private enum Peer {
        APACHE,
        IN_SYNC,
        NOT_IN_SYNC
    }

    private final Sockets sockets;
    private final QuorumLinkSettings settings;
    private final ElectionEvents events;
    private final PeerNames names;
    private final NodeId self;
    private final PeerGuard guard;
    private final RateLimitedLog warnings = new RateLimitedLog(WARNING_NANOS);

    private final ElectionPeers peers;
    private final Map<NodeId, ElectionConnection> open = new TreeMap<>();
    private final Map<NodeId, Bytes> lastVotes = new TreeMap<>();
    private final Map<NodeId, DialAttempts> attempts = new TreeMap<>();
    private final PeerListener listener;
    private boolean isStopped;

    public ElectionLinks(Sockets sockets, QuorumLinkSettings settings, ElectionEvents events, PeerNames names) {
        this.sockets = sockets;
        this.settings = settings;
        this.events = events;
        this.names = names;
        this.self = settings.own().id();
        this.peers = new ElectionPeers(self, events::lineOf, this::forget);
        this.guard = new PeerGuard(settings.security(), events::memberHosts);
        HostPort address = settings.listen(settings.own().electionAddress());
        this.listener = new PeerListener(sockets, names, address, initializer(null, address), events::memberHosts);
    }

    /** Begins to listen. Not for the event loop. */
    public void start() throws IOException {
        listener.start("elections");
    }

    private ChannelInitializer<SocketChannel> initializer(@Nullable NodeId dialled, HostPort address) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(SocketChannel channel) {
                if (dialled == null) {
                    guard.accept(channel, PeerGuard.Port.ELECTION);
                } else {
                    HostPort own = settings.own().electionAddress();
                    guard.dial(channel, address, new ElectionHello(self.value(), own.toString()).encoded());
                }
                channel.pipeline().addLast(new ElectionConnection(ElectionLinks.this, channel, dialled));
            }
        };
    }

    /** Closes everything for good. Not for the event loop. */
    public void stop() {
        listener.stop();
        sockets.loop()
                .submit(() -> {
                    isStopped = true;
                    closeAll();
                })
                .awaitUninterruptibly();
    }

    public void closeAll() {
        List.copyOf(open.values()).forEach(ElectionConnection::close);
        open.clear();
    }

    /** Returns the servers with a connection. */
    public List<NodeId> linked() {
        return List.copyOf(open.keySet());
    }

    /**
     * Asks another server if it is in sync with a leader, and returns its last answer. Apache ZooKeeper cannot be asked, and
     * counts as in sync.
     */
    public boolean askInSync(NodeId server) {
        ElectionConnection connection = open.get(server);
        if (connection == null) {
            connect(server);
            return false;
        }
        Channel channel = connection.channel();
        Peer peer = channel.attr(PEER).get();
        if (peer != Peer.APACHE) {
            sendSyncState(channel, true);
        }
        return peer == Peer.APACHE || peer == Peer.IN_SYNC;
    }

    private void sendSyncState(Channel channel, boolean wantsAnswer) {
        if (channel.isWritable()) {
            write(channel, NotificationCodec.encode(new ElectionMessage.SyncState(events.isServing(), wantsAnswer)));
        }
    }

    /** Sends a message now, or as soon as there is a connection. Only a vote replaces a waiting message. */
    public void send(NodeId to, ElectionMessage message) {
        Bytes frame = NotificationCodec.encode(message);
        if (message instanceof ElectionMessage.Vote || !lastVotes.containsKey(to)) {
            lastVotes.put(to, frame);
        }
        ElectionConnection connection = open.get(to);
        if (connection == null) {
            connect(to);
        } else if (connection.channel().isWritable()) {
            write(connection.channel(), frame);
        }
    }

    private static ChannelFuture write(Channel channel, Bytes bytes) {
        return channel.writeAndFlush(Unpooled.wrappedBuffer(bytes.array(), bytes.offset(), bytes.length()));
    }

    private void connect(NodeId to) {
        attemptsFor(to).request();
    }

    private DialAttempts attemptsFor(NodeId peer) {
        return attempts.computeIfAbsent(peer, to -> new DialAttempts(sockets.loop(), () -> dial(to)));
    }

    /** Begins to connect, and returns true, if that is necessary and possible. */
    private boolean dial(NodeId to) {
        HostPort address = peers.addressOf(to);
        if (isStopped || address == null || open.containsKey(to)) {
            return false;
        }
        names.lookUp(address.host(), answer -> {
            Bootstrap bootstrap = new Bootstrap()
                    .group(sockets.loop())
                    .channel(sockets.stream())
                    .option(ChannelOption.TCP_NODELAY, true)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                    .handler(initializer(to, address));
            AllAddresses.connect(bootstrap, AllAddresses.inOrder(answer.addresses(), address.port()), failure -> {
                if (failure != null) {
                    onDialFailed(to);
                }
            });
        });
        return true;
    }

    /** A connection that this server has opened was closed before it was ready. */
    void onDialFailed(NodeId peer) {
        attemptsFor(peer).onFailed();
        connectIfNeeded(peer);
    }

    private void connectIfNeeded(NodeId peer) {
        if (!isStopped && !events.isServing() && events.lineOf(peer) != null) {
            connect(peer);
        }
    }

    /** A connection that this server has opened is ready: the hello is written, and the handshake and the login are complete. */
    void onDialled(ElectionConnection connection, NodeId peer) {
        if (!peers.dials(peer)) {
            // The peer opens the connection that stays.
            write(connection.channel(), Bytes.EMPTY).addListener(ChannelFutureListener.CLOSE);
            attemptsFor(peer).onAsked();
            connectIfNeeded(peer);
            return;
        }
        attemptsFor(peer).onConnected();
        keep(connection, peer);
    }

    void onFailure(Channel channel, Throwable cause) {
        guard.onFailure(channel, cause);
    }

    /** A server has connected. Returns its number if the connection stays. */
    @Nullable
    NodeId onHello(ElectionConnection connection, ElectionHello hello) {
        NodeId peer = peers.admit(hello);
        if (peer == null) {
            warn("refused a connection to the election port from a server with the number " + hello.server()
                    + ": correct its myid and its server line");
            connection.close();
            return null;
        }
        if (peers.dials(peer)) {
            connection.close();
            ElectionConnection present = open.get(peer);
            // A connection that became ready during the question is its answer. An older one is broken.
            if (present == null || present.wasReadyBefore(connection)) {
                close(peer);
                attemptsFor(peer).requestWithoutPause();
            }
            return null;
        }
        keep(connection, peer);
        return peer;
    }

    private void forget(NodeId peer) {
        lastVotes.remove(peer);
        attempts.remove(peer);
        close(peer);
    }

    private void close(NodeId peer) {
        ElectionConnection connection = open.remove(peer);
        if (connection != null) {
            connection.close();
        }
    }

    void warn(String line) {
        if (warnings.allows("election", System.nanoTime()) >= 0) {
            log.warn("{}", line);
        }
    }

    private void keep(ElectionConnection connection, NodeId peer) {
        if (isStopped) {
            connection.close();
            return;
        }
        close(peer);
        open.put(peer, connection);
        Bytes vote = lastVotes.get(peer);
        if (vote != null) {
            write(connection.channel(), vote);
        }
    }

    void onClosed(ElectionConnection connection, NodeId peer) {
        if (open.remove(peer, connection) && !isStopped) {
            attemptsFor(peer).onClosed(peers.dials(peer), connection.openNanos(), connection.hasReceivedMessages());
            connectIfNeeded(peer);
        }
    }

    void onFrame(Channel channel, NodeId from, Bytes frame) {
        try {
            ElectionMessage message = NotificationCodec.decode(frame);
            if (message instanceof ElectionMessage.SyncState sync) {
                channel.attr(PEER).set(sync.isInSync() ? Peer.IN_SYNC : Peer.NOT_IN_SYNC);
                if (sync.wantsAnswer()) {
                    sendSyncState(channel, false);
                }
                return;
            }
            if (message instanceof ElectionMessage.Vote vote) {
                // An earlier answer is out of date if the server votes again.
                channel.attr(PEER).set(vote.tag() == null ? Peer.APACHE : Peer.NOT_IN_SYNC);
            }
            events.onElectionMessage(from, message);
        } catch (MalformedBytesException e) {
            warn("ignored a message from server " + from.value() + " to the election port: " + e.getMessage());
        }
    }
}
