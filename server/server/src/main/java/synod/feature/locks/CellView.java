package synod.feature.locks;

import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.HostPort;
import synod.kernel.Member;
import synod.kernel.NodeId;
import synod.replica.Status;
import synod.replica.members.list.ServerLine;
import synod.replica.wire.peer.PeerMessage;
import synod.server.loop.NodeView;

/** The servers of the lock service and its master, for threads other than the event loop. */
final class CellView {
    private static final Logger log = LoggerFactory.getLogger("synod.dns");
    private static final long LOOKUP_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LockSettings settings;
    private final NodeView node;
    private final Executor background;
    private final EventExecutor loop;
    private final Map<String, List<InetAddress>> addresses = new ConcurrentHashMap<>();
    private final AtomicBoolean isLookingUp = new AtomicBoolean();
    private volatile List<CellServer> servers = List.of();
    private long lookupAt = System.nanoTime();

    CellView(LockSettings settings, NodeView node, Executor background, EventExecutor loop) {
        this.loop = loop;
        this.settings = settings;
        this.node = node;
        this.background = background;
    }

    /** Returns the voters whose lock ports are known. Only voters can be the master. */
    List<CellServer> servers() {
        return servers;
    }

    /** Returns the lock port of the master; null if this server does not know it. */
    @Nullable
    HostPort master() {
        return servers.stream()
                .filter(CellServer::isMaster)
                .map(CellServer::locks)
                .findFirst()
                .orElse(null);
    }

    private void copy(int ownPort) {
        Status status = node.status();
        List<CellServer> next = new ArrayList<>();
        for (Member voter : node.membership().voters()) {
            NodeId id = voter.id();
            ServerLine line = node.servers().find(id);
            String host = line == null ? settings.address().host() : settings.hostOf(line, node.servers());
            List<InetAddress> known = addresses.computeIfAbsent(host, name -> List.of());
            if (isWildcard(host) && !known.isEmpty()) {
                host = known.get(0).getHostAddress();
            }
            int port = portOf(id, ownPort);
            if (!isWildcard(host) && port != 0) {
                HostPort locks = new HostPort(host, port);
                next.add(new CellServer(id.value(), locks, known, status != null && id.equals(status.leader())));
            }
        }
        servers = List.copyOf(next);
    }

    /** Returns 0 if the voter has no lock port, or if it is unknown. Clients would send their passwords to a guessed one. */
    private int portOf(NodeId voter, int ownPort) {
        Integer configured = settings.ports().get(voter.value());
        if (configured != null) {
            return configured;
        }
        PeerMessage.Ports announced = node.portsOf(voter);
        if (announced != null) {
            return announced.locks();
        }
        // During an upgrade, clients must also find a master whose release announces nothing.
        return voter.equals(node.self()) || node.predatesPorts(voter) ? ownPort : 0;
    }

    /** Copies the members and the leader, and looks up their addresses if that is due. For the event loop only. */
    void refresh(int ownPort) {
        copy(ownPort);
        if (settings.dns() != null && System.nanoTime() - lookupAt >= 0 && isLookingUp.compareAndSet(false, true)) {
            lookupAt = System.nanoTime() + LOOKUP_NANOS;
            background.execute(() -> {
                addresses.keySet().forEach(this::lookUp);
                if (!loop.isShuttingDown()) {
                    loop.execute(() -> copy(ownPort));
                }
                isLookingUp.set(false);
            });
        }
    }

    private static boolean isWildcard(String host) {
        return host.isEmpty() || host.equals("0.0.0.0");
    }

    private void lookUp(String host) {
        try {
            addresses.put(
                    host,
                    isWildcard(host) ? List.of(InetAddress.getLocalHost()) : List.of(InetAddress.getAllByName(host)));
        } catch (UnknownHostException e) {
            log.debug("keeping the last addresses of {}: {}", host, e.getMessage());
        }
    }
}
