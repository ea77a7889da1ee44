package synod.server.peers;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.replica.identity.links.Endpoint;
import synod.replica.identity.links.IpAddress;
import synod.replica.identity.links.LinkHost;
import synod.replica.identity.links.LinkTable;
import synod.replica.identity.links.Scheduler;
import synod.replica.wire.peer.PeerMessage;
import synod.server.net.Sockets;
import synod.server.process.LoopScheduler;

/**
 * The sockets and the DNS of a {@link LinkTable}, which makes all decisions about peers. If a peer does not read its messages, this server
 * closes the connection, and the peer starts again with a new one.
 *
 * <p>Only the event loop may call these methods, except {@link #start}, {@link #port} and {@link #stop}.
 */
// Ignore these futures: a failed write or close also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
public final class PeerLinks implements ServerLinks, LinkHost {
    private static final Logger log = LoggerFactory.getLogger("peers");
    private static final int CONNECT_MILLIS = 1_000;
    private static final int MAX_UNIDENTIFIED = 64;

    final PeerGuard guard;
    final MessageEncoder encoder = new MessageEncoder();

    private final Sockets sockets;
    private final PeerSettings settings;
    private final Executor background;
    private final PeerNames names;
    private final Scheduler loop;
    private final LinkTable table;
    private final PeerListener listener;
    private final PeerBuffers buffers;

    private List<PeerConnection> unflushed = new ArrayList<>();
    private List<PeerConnection> flushing = new ArrayList<>();
    private int unidentified;
    private Supplier<@Nullable String> serverLines = () -> null;
    private Supplier<PeerMessage.@Nullable Ports> ports = () -> null;

    /**
     * @param background runs work that may block, such as reading the configuration
     * @param tables creates the table for this host
     */
    public PeerLinks(
            Sockets sockets,
            PeerSettings settings,
            Executor background,
            PeerNames names,
            BiFunction<LinkHost, Scheduler, LinkTable> tables) {
        this.sockets = sockets;
        this.settings = settings;
        this.background = background;
        this.names = names;
        this.loop = new LoopScheduler(
                sockets.loop(), log, failure -> log.error("unexpected error while connecting to a server", failure));
        this.table = tables.apply(this, loop);
        this.buffers = new PeerBuffers(settings.maxQueuedBytes(), this::onBuffersFull);
        this.guard = new PeerGuard(settings.security(), table::memberHosts);
        this.listener = new PeerListener(sockets, names, settings.listen(), new Acceptor(), table::memberHosts);
    }

    public LinkTable table() {
        return table;
    }

    /**
     * Sets the source of the present server lines, so that a member is accepted at a new address without a restart. Call it before {@link
     * #start}.
     *
     * @param source runs in the background; returns null if the file cannot be read
     */
    public void readServerLinesFrom(Supplier<@Nullable String> source) {
        serverLines = source;
    }

    /** Sets the source of the ports that each new peer learns. Call it before {@link #start}. */
    public void announce(Supplier<PeerMessage.@Nullable Ports> source) {
        ports = source;
    }

    @Override
    public PeerMessage.@Nullable Ports ports() {
        return ports.get();
    }

    /**
     * Starts to listen and to dial. Not for the event loop.
     *
     * @return the port on which this server listens
     * @throws IOException if the address is in use or does not belong to this machine
     */
    public int start() throws IOException {
        sockets.loop().execute(table::prepare);
        listener.start("peers");
        sockets.loop().execute(table::start);
        return port();
    }

    /** Returns the port on which this server listens; -1 before {@link #start}. */
    public int port() {
        InetSocketAddress address = listener.address();
        return address == null ? -1 : address.getPort();
    }

    /** Closes the listener and all connections. Not for the event loop. */
    public void stop() {
        listener.stop();
        sockets.loop().submit(table::stop).awaitUninterruptibly();
    }

    @Override
    public void closeAll() {
        table.closeAll();
    }

    private void onBuffersFull(PeerConnection connection, String reaction) {
        String limit = ". The buffers for all servers hold {} MB; a larger -Xmx raises this limit";
        warn(reaction + connection.peer(), reaction + limit, connection, settings.maxQueuedBytes() / 1_000_000);
    }

    /** Sends the messages of this turn, with one system call for each peer. */
    @Override
    public void flush() {
        if (unflushed.isEmpty()) {
            return;
        }
        List<PeerConnection> now = unflushed;
        unflushed = flushing;
        flushing = now;
        for (PeerConnection connection : now) {
            connection.flush();
        }
        now.clear();
        encoder.release();
    }

    private final class Acceptor extends ChannelInitializer<SocketChannel> {
        @Override
        protected void initChannel(SocketChannel channel) {
            if (unidentified >= MAX_UNIDENTIFIED) {
                warn(
                        "unidentified",
                        "refused a connection from {}: {} others have not identified themselves yet",
                        channel,
                        unidentified);
                channel.close();
                return;
            }
            unidentified++;
            PeerSocket.configure(channel, sockets, buffers.reads());
            guard.accept(channel, PeerGuard.Port.PEER);
            channel.pipeline().addLast(new PeerConnection(PeerLinks.this, channel, null));
        }
    }

    /** An accepted connection was admitted, or has ended before that. */
    void onIdentified() {
        unidentified--;
    }

    @Override
    public void connect(NodeId peer, HostPort named, Runnable onFailure) {
        List<InetSocketAddress> addresses = AllAddresses.inOrder(names.lastOf(named.host()), named.port());
        Bootstrap bootstrap = new Bootstrap()
                .group(sockets.loop())
                .channel(sockets.stream())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        PeerSocket.configure(channel, sockets, buffers.reads());
                        guard.dial(channel, named, Bytes.EMPTY);
                        channel.pipeline().addLast(new PeerConnection(PeerLinks.this, channel, peer));
                    }
                });
        AllAddresses.connect(bootstrap, addresses, failure -> {
            if (failure != null) {
                log.debug("cannot connect to server {} at {} yet", peer.value(), addresses, failure);
                onFailure.run();
            }
        });
    }

    @Override
    public void lookUp(String host, Consumer<LinkHost.Lookup> then) {
        names.lookUp(host, answer -> then.accept(answer.outcome()));
    }

    @Override
    public List<IpAddress> addressesOf(String host) {
        return names.lastOf(host).stream().map(PeerLinks::addressOf).toList();
    }

    @Override
    public void onMoved(String host, IpAddress address) {
        names.onMoved(host, NetUtil.createInetAddressFromIpAddressString(address.text()));
    }

    @Override
    public void readServerLines(Consumer<@Nullable String> then) {
        Supplier<@Nullable String> source = serverLines;
        background.execute(() -> {
            String lines = source.get();
            sockets.loop().execute(() -> then.accept(lines));
        });
    }

    @Override
    public @Nullable Endpoint listener() {
        InetSocketAddress bound = listener.address();
        return bound == null ? null : endpointOf(bound);
    }

    static Endpoint endpointOf(InetSocketAddress address) {
        return new Endpoint(addressOf(address.getAddress()), address.getPort());
    }

    static IpAddress addressOf(InetAddress address) {
        return address.isAnyLocalAddress()
                ? IpAddress.WILDCARD
                : new IpAddress(
                        Bytes.wrap(address.getAddress()),
                        NetUtil.toAddressString(address),
                        address.isLoopbackAddress());
    }

    void onTlsFailure(PeerConnection connection, String reason) {
        NodeId peer = connection.peer();
        warn(
                "tls " + (peer == null ? reason : peer),
                "TLS handshake with the server at {} failed: {}. Check the ssl.quorum keys of both servers",
                connection,
                reason);
    }

    /** Logs that a peer uses TLS and this server does not. */
    void onUnexpectedTls(PeerConnection connection) {
        warn(
                "unexpected tls",
                "closed a connection from {} to the peer port: it uses TLS, and server {} does not. Set sslQuorum to"
                        + " the same value on all servers, or portUnification=true during the change",
                connection,
                settings.self().value());
    }

    void onMalformed(PeerConnection connection, String reason) {
        warn("malformed", "closed a connection from {} to the peer port: {}", connection, reason);
    }

    void onFailure(PeerConnection connection, Throwable cause) {
        log.warn("closed the connection to the server at {} after an unexpected error", connection, cause);
    }

    void flushLater(PeerConnection connection) {
        unflushed.add(connection);
    }

    PeerSettings settings() {
        return settings;
    }

    public PeerBuffers buffers() {
        return buffers;
    }

    private void warn(String subject, String line, Object first, Object second) {
        loop.log(LogLine.warn(line, first, second).limitedPer(subject));
    }
}
