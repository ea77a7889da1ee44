package synod.client.lock;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContextBuilder;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import synod.client.tls.ClientTls;
import synod.client.tls.TlsConfigurationException;

/**
 * The connections to the master, and the search for it. KeepAlives have a connection of their own, so that large calls do not delay
 * them. Only the thread of the session searches.
 */
final class MasterChannels implements AutoCloseable {
    private static final int CONNECT_MILLIS = 1_000;
    private static final int PING_SECONDS = 10;
    private static final int PING_TIMEOUT_SECONDS = 3;
    private static final int WINDOW_BYTES = 1 << 20;

    /** The list of a directory can be as long as the quota of the cell. */
    private static final int MAX_MESSAGE_BYTES = 128 << 20;

    private final LockClientSettings settings;

    /** The servers that this round of the search has not tried. */
    private final List<Locator.Target> untried = new ArrayList<>();

    private List<Locator.Target> known = List.of();
    private Locator.Target target;
    private Locator.Target master;
    private volatile ManagedChannel keepAlives;
    private volatile CallStream calls;
    private boolean isClosed;

    /** @throws LockServiceException if no server has an address */
    MasterChannels(LockClientSettings settings) {
        this.settings = settings;
        target = nextTarget(null);
        master = target;
        keepAlives = open(target, settings.tls());
        calls = new CallStream(open(target, settings.tls()));
    }

    private Locator.Target nextTarget(@Nullable String hint) {
        if (untried.isEmpty()) {
            try {
                known = settings.servers().find();
            } catch (UnknownHostException e) {
                // A session survives a failure of DNS with the last addresses.
                if (known.isEmpty()) {
                    throw new LockServiceException(
                            LockServiceException.Reason.UNKNOWN_CELL,
                            "cannot find the servers of " + settings.servers() + ": " + e.getMessage());
                }
            }
            untried.addAll(known);
        }
        Locator.Target next = untried.stream()
                .filter(server -> server.name().toString().equals(hint))
                .findFirst()
                .orElse(untried.get(0));
        untried.remove(next);
        return next;
    }

    private static ManagedChannel open(Locator.Target server, LockClientSettings.@Nullable Tls tls) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(
                        new InetSocketAddress(server.address(), server.name().port()))
                .overrideAuthority(server.name().toString())
                .directExecutor()
                .disableRetry()
                .flowControlWindow(WINDOW_BYTES)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (tls == null) {
            return builder.usePlaintext().build();
        }
        try {
            SslContextBuilder context = GrpcSslContexts.forClient();
            if (tls.keys() != null) {
                context.keyManager(ClientTls.keys(tls.keys()));
            }
            if (tls.trust() != null) {
                context.trustManager(ClientTls.trust(tls.trust()));
            }
            if (tls.isAnyHost()) {
                context.endpointIdentificationAlgorithm(null);
            }
            return builder.sslContext(context.build()).build();
        } catch (SSLException e) {
            throw new TlsConfigurationException("TLS cannot be used: " + e.getMessage());
        }
    }

    CallStream forCalls() {
        return calls;
    }

    ManagedChannel forKeepAlives() {
        return keepAlives;
    }

    /** Returns true if the search has tried all servers. */
    boolean isRoundOver() {
        return untried.isEmpty();
    }

    /**
     * Takes the next server for KeepAlives, because this one is not the master or does not answer.
     *
     * @param hint the master as this server knows it, or null
     */
    void next(@Nullable String hint) {
        target = nextTarget(hint);
        synchronized (this) {
            if (!isClosed) {
                keepAlives.shutdownNow();
                keepAlives = open(target, settings.tls());
            }
        }
    }

    /** The search has found the master. Calls that still wait for another server fail. */
    synchronized void onFound() {
        untried.clear();
        known.stream().filter(server -> !server.equals(target)).forEach(untried::add);
        if (!isClosed
                && (!target.equals(master)
                        || calls.connection.getState(false) == ConnectivityState.TRANSIENT_FAILURE)) {
            ManagedChannel former = calls.connection;
            master = target;
            calls = new CallStream(open(target, settings.tls()));
            former.shutdownNow();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        calls.connection.shutdownNow();
        keepAlives.shutdownNow();
    }
}
