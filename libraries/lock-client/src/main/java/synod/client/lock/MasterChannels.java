package synod.client.lock;

import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.client.tls.ClientTls;
import synod.locking.LockServer;
import synod.locking.MasterSearch;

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
    private final MasterSearch search;
    private LockServer master;
    private volatile ManagedChannel keepAlives;
    private volatile CallStream calls;
    private boolean isClosed;

    /** @throws LockServiceException if no server has an address */
    MasterChannels(LockClientSettings settings) {
        this.settings = settings;
        search = new MasterSearch(new ServerLookups(settings.servers()));
        master = search.target();
        keepAlives = open(master, settings.tls());
        calls = new CallStream(open(master, settings.tls()));
    }

    /** Uses only the API that all transports of gRPC have, so that the application can choose one. */
    private static ManagedChannel open(LockServer server, LockClientSettings.@Nullable Tls tls) {
        return Grpc.newChannelBuilderForAddress(server.address(), server.port(), credentials(tls))
                .overrideAuthority(server.name())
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

    /**
     * Takes the next server for KeepAlives, because this one is not the master or does not answer.
     *
     * @param hint the master as this server knows it, or null
     * @return true if all servers were tried
     */
    boolean next(@Nullable String hint) {
        boolean isRoundOver = search.next(hint);
        synchronized (this) {
            if (!isClosed) {
                keepAlives.shutdownNow();
                keepAlives = open(search.target(), settings.tls());
            }
        }
        return isRoundOver;
    }

    /** The search has found the master. Calls that still wait for another server fail. */
    synchronized void onFound() {
        search.onFound();
        LockServer target = search.target();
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
