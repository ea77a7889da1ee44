package synod.client.lock;

import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.client.tls.ClientTls;

/**
 * The connections to the master, and the search for it. KeepAlives have a connection of their own, so that large calls do not delay
 * them. Only the thread of the session searches, and after its end the one that closes the session.
 */
final class MasterChannels implements AutoCloseable {
    private static final int PING_SECONDS = 10;
    private static final int PING_TIMEOUT_SECONDS = 3;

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

    /** Uses only the API that all transports of gRPC have, so that the application can choose one. */
    private static ManagedChannel open(Locator.Target server, LockClientSettings.@Nullable Tls tls) {
        return Grpc.newChannelBuilderForAddress(
                        server.address().getHostAddress(), server.name().port(), credentials(tls))
                .overrideAuthority(server.name().toString())
                .proxyDetector(address -> null)
                .disableServiceConfigLookUp()
                .directExecutor()
                .disableRetry()
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .build();
    }

    private static ChannelCredentials credentials(LockClientSettings.@Nullable Tls tls) {
        if (tls == null) {
            return InsecureChannelCredentials.create();
        }
        TlsChannelCredentials.Builder builder = TlsChannelCredentials.newBuilder();
        if (tls.keys() != null) {
            builder.keyManager(ClientTls.keys(tls.keys()).getKeyManagers());
        }
        if (tls.isAnyHost()) {
            builder.trustManager(new AnyHostTrust(tls.trust()));
        } else if (tls.trust() != null) {
            builder.trustManager(ClientTls.trust(tls.trust()).getTrustManagers());
        }
        return builder.build();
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
