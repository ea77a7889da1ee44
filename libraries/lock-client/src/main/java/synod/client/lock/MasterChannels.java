package synod.client.lock;

import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.client.tls.ClientTls;
import synod.locking.LockServer;

/**
 * The connections to the master. KeepAlives have a connection of their own, so that large calls do not delay
 * them.
 */
final class MasterChannels implements AutoCloseable {
    private static final int PING_SECONDS = 10;
    private static final int PING_TIMEOUT_SECONDS = 3;

    /** The list of a directory can be as long as the quota of the cell. */
    private static final int MAX_MESSAGE_BYTES = 128 << 20;

    private final LockClientSettings settings;
    private @Nullable LockServer master;
    private volatile @Nullable ManagedChannel keepAlives;
    private volatile @Nullable CallStream calls;
    private boolean isClosed;

    MasterChannels(LockClientSettings settings) {
        this.settings = settings;
        GrpcProviders.registerMissing();
    }

    /** Uses only the API that all transports of gRPC have, so that the application can choose one. */
    private static ManagedChannel open(LockServer server, LockClientSettings.@Nullable Tls tls) {
        return Grpc.newChannelBuilderForAddress(server.address(), server.port(), credentials(tls))
                // gRPC takes an authority with an underscore as a whole for the host, which no certificate has with a
                // port.
                .overrideAuthority(server.name().replaceFirst("(_.*):[0-9]+$", "$1"))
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
        builder.trustManager(tls.isAnyHost() ? new AnyHostTrust(tls.trust()) : ClientTls.serverTrust(tls.trust()));
        return builder.build();
    }

    CallStream forCalls() {
        return Objects.requireNonNull(calls);
    }

    ManagedChannel forKeepAlives() {
        return Objects.requireNonNull(keepAlives);
    }

    synchronized void useForKeepAlives(LockServer server) {
        ManagedChannel former = keepAlives;
        if (!isClosed) {
            keepAlives = open(server, settings.tls());
        }
        if (former != null) {
            former.shutdownNow();
        }
    }

    /** The search has found the master. Calls that still wait for another server fail. */
    synchronized void useForCalls(LockServer server) {
        CallStream former = calls;
        boolean isUsable = former != null
                && server.equals(master)
                && former.connection.getState(false) != ConnectivityState.TRANSIENT_FAILURE;
        if (!isClosed && !isUsable) {
            master = server;
            calls = new CallStream(open(server, settings.tls()));
            shutDown(former);
        }
    }

    private static void shutDown(@Nullable CallStream stream) {
        if (stream != null) {
            stream.connection.shutdownNow();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        shutDown(calls);
        if (keepAlives != null) {
            keepAlives.shutdownNow();
        }
    }
}
