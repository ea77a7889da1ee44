package synod.lockgateway;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.kernel.Membership;
import synod.kernel.MemoryBudget;
import synod.kernel.NodeId;
import synod.replica.ReplicaSettings;
import synod.replica.disk.JournalGrowth;
import synod.replica.log.CloseReason;
import synod.replica.log.Durability;
import synod.server.gateway.SecurePort;
import synod.server.gateway.ServiceGateway;
import synod.server.loop.Clients;
import synod.server.loop.NodeLifecycle;
import synod.server.loop.NodeSettings;
import synod.server.net.ConnectionBudget;
import synod.server.net.PortQuota;
import synod.server.net.Sockets;
import synod.server.process.HostEnvironment;
import synod.service.locks.master.LockService;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientRules;

/** A server with a lock port and without a client port. */
final class SingleServer implements AutoCloseable {
    private static final int TICK_MILLIS = 2_000;
    private static final long SECOND = 1_000_000_000L;

    /** The super user has the credentials {@code super:test}. */
    private static final ClientRules RULES = new ClientRules(
            Messages.bytes("super:D/InIHSb7yEEbrWz8b9l71RjZJU="), "SHA-1", true, false, false, false, List.of());

    /** No client uses ZooKeeper's protocol. */
    private static final Clients NONE = new Clients() {
        @Override
        public void reply(long connection, byte[] buffer, int offset, int length) {}

        @Override
        public void close(long connection, CloseReason reason) {}

        @Override
        public void logIn(long connection, Bytes token) {}

        @Override
        public void setReading(long connection, boolean on) {}

        @Override
        public void closeAll() {}

        @Override
        public void flush() {}
    };

    private final Sockets sockets = Sockets.open(Sockets.Kind.AUTO);
    private final GrpcGateway gateway = new GrpcGateway();
    private final NodeLifecycle node;
    private final int port;

    /** @param port 0 to choose one */
    SingleServer(Path folder, int port, @Nullable SecurePort tls) throws IOException {
        this(folder, port, tls, ConnectionBudget.alone(ConnectionBudget.Port.LOCKS), MemoryBudget.DEFAULT);
    }

    SingleServer(Path folder, int port, @Nullable SecurePort tls, PortQuota quota, MemoryBudget memory)
            throws IOException {
        ReplicaSettings defaults = ReplicaSettings.defaults(NodeId.of(1), Membership.ofVoters(1), TICK_MILLIS);
        ReplicaSettings replica = defaults.withZooKeeper(defaults.zookeeper().withLimits(ClientLimits.of(memory)));
        NodeSettings settings = new NodeSettings(
                replica,
                JournalSettings.defaults(),
                null,
                folder.resolve("journal"),
                folder.resolve("snapshots"),
                folder,
                SECOND,
                Durability.Mode.DISK,
                HostEnvironment.real(),
                null);
        node = new NodeLifecycle(sockets, settings, (code, line, cause) -> {
            throw new AssertionError(line, cause);
        });
        node.connect(LockService.ID, gateway);
        this.port = gateway.open(
                new ServiceGateway.Settings(
                        new HostPort("127.0.0.1", port),
                        tls,
                        null,
                        Sockets.Kind.AUTO,
                        RULES,
                        "test",
                        () -> null,
                        List::of,
                        quota,
                        memory),
                node.view());
        node.start(NONE, new JournalGrowth(Long.MAX_VALUE, () -> {}));
    }

    int port() {
        return port;
    }

    LockClientSettings settings() {
        return LockClientSettings.of("127.0.0.1:" + port);
    }

    LockClient connect() throws InterruptedException {
        return LockClient.connect(settings());
    }

    @Override
    public void close() {
        node.handOver();
        node.stop();
        gateway.close();
        sockets.close();
    }
}
