package synod.server.peers;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.HostPort;
import synod.server.net.Sockets;

/**
 * A port for the other servers. It follows its host name, because the others look for this server at the present address of that name. On a
 * new machine, the name often has a loopback address at first. Open connections stay when the port moves.
 */
// Ignore these futures: a listener handles the result of a bind, and a timer ends with the event loop.
@SuppressWarnings("FutureReturnValueIgnored")
final class PeerListener {
    private static final Logger log = LoggerFactory.getLogger("peers");
    private static final int CHECK_MILLIS = 1_000;

    private final Sockets sockets;
    private final PeerNames names;
    private final HostPort named;
    private final ChannelHandler accepted;
    private final Supplier<List<String>> memberHosts;
    private volatile @Nullable Channel channel;
    private boolean isStopped;
    private String lastWarning = "";

    /** @param memberHosts supplies the hosts of the members, on the event loop */
    PeerListener(
            Sockets sockets,
            PeerNames names,
            HostPort named,
            ChannelHandler accepted,
            Supplier<List<String>> memberHosts) {
        this.sockets = sockets;
        this.names = names;
        this.named = named;
        this.accepted = accepted;
        this.memberHosts = memberHosts;
    }

    /**
     * Begins to listen. Not for the event loop.
     *
     * @param users follows the words "cannot listen for" in the message of a failure
     */
    void start(String users) throws IOException {
        String host = named.host();
        boolean isFixed = host.isEmpty() || NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
        String failure = "cannot listen for " + users + " at " + named + ": ";
        if (!isFixed) {
            CompletableFuture<PeerNames.Answer> answer = new CompletableFuture<>();
            sockets.loop().execute(() -> names.lookUp(named.host(), answer::complete));
            List<InetAddress> addresses = answer.join().addresses();
            if (addresses.isEmpty()) {
                throw new IOException(failure + "this name does not exist");
            }
            host = addresses.get(0).getHostAddress();
        }
        ChannelFuture bound = bind(host).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(failure + Sockets.reason(bound), bound.cause());
        }
        channel = bound.channel();
        if (!isFixed) {
            checkLater();
        }
    }

    private ChannelFuture bind(String host) {
        return sockets.listen(new HostPort(host, named.port()), -1, accepted);
    }

    /** Returns the address of the port; null before the start. Any thread may call it. */
    @Nullable
    InetSocketAddress address() {
        Channel open = channel;
        return open == null ? null : (InetSocketAddress) open.localAddress();
    }

    /** Closes the port. Not for the event loop. */
    void stop() {
        sockets.loop().submit(() -> isStopped = true).awaitUninterruptibly();
        Channel open = channel;
        if (open != null) {
            Sockets.closeAndWait(open);
        }
    }

    private void checkLater() {
        sockets.loop().schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void check() {
        if (!isStopped) {
            names.lookUp(named.host(), this::follow);
        }
    }

    private void follow(PeerNames.Answer answer) {
        InetSocketAddress present = address();
        if (isStopped || present == null) {
            return;
        }
        InetAddress next = next(present.getAddress(), answer.addresses());
        if (next != null) {
            ChannelFuture bound = bind(next.getHostAddress());
            bound.addListener(done -> onMoved(bound, next));
            return;
        }
        if (present.getAddress().isLoopbackAddress() && hasRemoteMember()) {
            warn("the name " + named.host() + " has the loopback address "
                    + present.getAddress().getHostAddress()
                    + " on this machine, so servers on other machines do not reach port " + named.port()
                    + ". Correct /etc/hosts or the DNS, which needs no restart, or set quorumListenOnAllIPs=true");
        }
        checkLater();
    }

    /** Returns the address to which a port must move, or null. A port that other machines reach never moves to a loopback address. */
    static @Nullable InetAddress next(InetAddress present, List<InetAddress> ofName) {
        return ofName.contains(present)
                ? null
                : ofName.stream()
                        .filter(address -> present.isLoopbackAddress() || !address.isLoopbackAddress())
                        .findFirst()
                        .orElse(null);
    }

    private boolean hasRemoteMember() {
        return memberHosts.get().stream()
                .flatMap(host -> names.lastOf(host).stream())
                .anyMatch(address -> !address.isLoopbackAddress());
    }

    private void onMoved(ChannelFuture bound, InetAddress address) {
        Channel former = channel;
        if (isStopped || former == null) {
            bound.channel().close();
            return;
        }
        String event = "the name " + named.host() + " has the address " + address.getHostAddress() + " now";
        if (bound.isSuccess()) {
            channel = bound.channel();
            former.close();
            lastWarning = "";
            log.info("{}: moved port {} there. Ports for clients move only at a restart", event, named.port());
        } else {
            warn(event + ", and port " + named.port() + " cannot move there: " + Sockets.reason(bound));
        }
        checkLater();
    }

    private void warn(String line) {
        if (!line.equals(lastWarning)) {
            lastWarning = line;
            log.warn("{}", line);
        }
    }
}
