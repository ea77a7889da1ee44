package synod.server.state;

import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.replica.Capability;
import synod.replica.Node;
import synod.server.gateway.GatewayReport;
import synod.server.loop.NodeView;
import synod.server.net.Sockets;
import synod.service.flow.Admission;
import synod.service.flow.LimitNames;
import synod.service.zookeeper.ClientRules;
import synod.tree.Paths;

/** Task of the event loop that publishes the state of the server every second, and when it begins or ceases to serve, for the threads that report it. */
public final class StatePublisher implements AutoCloseable {
    private static final long INTERVAL_MILLIS = 1_000;

    private final Sockets sockets;
    private final NodeView node;
    private final GatewayReport report;
    private final ClientRules rules;
    private final List<Consumer<PublishedState>> receivers = new ArrayList<>();
    private volatile PublishedState latest = PublishedState.loading(System.nanoTime());
    private volatile boolean isClosed;
    private @Nullable ScheduledFuture<?> task;

    public StatePublisher(Sockets sockets, NodeView node, GatewayReport report, ClientRules rules) {
        this.rules = rules;
        this.sockets = sockets;
        this.node = node;
        this.report = report;
    }

    /** Adds a receiver of each new state, which runs on the event loop. Call it before {@link #start}. */
    public void onEach(Consumer<PublishedState> receiver) {
        receivers.add(receiver);
    }

    /** Starts the task, unless it was started before. Not for the event loop. */
    public synchronized void start() {
        if (task != null) {
            return;
        }
        sockets.loop().execute(() -> receivers.add(new PeerLog(node.self())));
        sockets.loop().execute(this::turn);
        task = sockets.every(INTERVAL_MILLIS, TimeUnit.MILLISECONDS, this::turn);
        // Otherwise a server that has answered a client could still be reported as not ready, or the other way round.
        sockets.loop().execute(() -> node.onServingChanged(this::turnSoon));
    }

    private void turnSoon() {
        if (!isClosed) {
            sockets.loop().execute(this::turn);
        }
    }

    private void turn() {
        publish();
        receivers.forEach(receiver -> receiver.accept(latest));
    }

    private void publish() {
        Node replica = node.replica();

        Admission admission = replica != null && replica.supports(Capability.SERVICES)
                ? replica.front().admission()
                : null;
        node.stats()
                .clients()
                .namespaces()
                .setNamesPublic(replica != null && LimitNames.isListed(replica.tree(), Paths.ROOT, rules));
        latest = new PublishedState(
                System.nanoTime(),
                node.status(),
                node.capabilities(),
                report.quickMetrics(),
                node.servers(),
                MemberFigures.of(
                        replica != null && replica.supports(Capability.STORED_MEMBERS) ? replica.members() : null,
                        node.self(),
                        node.identityStatus()),
                List.copyOf(node.linkedPeers()),
                node.silentVoters(),
                node.divergence(),
                node.health(),
                admission == null ? null : admission.stats(),
                replica == null ? LimitNames.NONE : LimitNames.ofEveryone(replica.tree(), rules),
                node.lastSnapshot().wallMillis());
    }

    /** Publishes the present state, and returns it. For the event loop. */
    public PublishedState refresh() {
        publish();
        return latest;
    }

    /** Returns the latest state. Any thread may call it. */
    public PublishedState latest() {
        return latest;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        ScheduledFuture<?> running = task;
        if (running != null) {
            running.cancel(false);
        }
    }
}
