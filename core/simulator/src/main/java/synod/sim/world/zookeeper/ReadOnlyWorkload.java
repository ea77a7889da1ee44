package synod.sim.world.zookeeper;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.ReplicaSettings;
import synod.replica.Status;
import synod.service.zookeeper.ClientLimit;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.SessionRules;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.sim.world.World;

/**
 * Sets {@code readonlymode.enabled}, and adds clients that accept a read-only server. The clients of the other workloads do not, so their
 * checks show that the mode costs them no guarantee.
 */
public final class ReadOnlyWorkload implements Workload {
    private static final long LIMIT_NANOS = 60_000_000_000L;

    private final SplittableRandom random;

    /** A server waits for at least one tick without a leader. */
    private final int ticks;

    /** The servers that had no memory for a new session in read-only mode. Without a quorum, no session expires to make room. */
    private final Set<NodeId> full = new TreeSet<>();

    private @Nullable World created;
    private List<ReadOnlyClient> clients = List.of();

    public ReadOnlyWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0x4eadL);
        ticks = random.nextInt(1, 5);
    }

    /** A standalone server ignores the setting. */
    private boolean isEnsemble() {
        return Objects.requireNonNull(created).membership().voters().size() > 1;
    }

    @Override
    public void onCreated(World world) {
        created = world;
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings usual) {
        SessionRules rules = usual.zookeeper().sessions();
        long waitNanos = isEnsemble() ? ticks * usual.zookeeper().tickNanos() : SessionRules.NEVER;
        return usual.withZooKeeper(usual.zookeeper()
                .withSessions(new SessionRules(rules.local(), rules.upgradesLocal(), waitNanos, rules.keptChanges())));
    }

    @Override
    public void onFormed(World world) {
        if (isEnsemble()) {
            ValueLedger ledger = new ValueLedger();
            clients = List.of(
                    new ReadOnlyClient(world, 0, ledger, random.split()),
                    new ReadOnlyClient(world, 1, ledger, random.split()));
            clients.forEach(ReadOnlyClient::act);
        }
    }

    @Override
    public void onNote(SimServer node, Note note) {
        if (note instanceof ClientNote.LimitReached reached && reached.limit() == ClientLimit.SESSIONS) {
            Status status = node.status();
            if (status != null && status.readOnly()) {
                full.add(node.id);
            }
        }
    }

    /** An isolated server must serve reads, and must send its clients back to normal service when the partition ends. */
    @Override
    public void onHealed(World world) {
        List<SimServer> serving = world.nodes().stream()
                .filter(node -> node.isServing() && !node.mayLoseDisk())
                .toList();
        if (isEnsemble() && !serving.isEmpty()) {
            SimServer server = serving.get(random.nextInt(serving.size()));
            server.crashAfter(Long.MAX_VALUE);
            world.trace(server.id, "is isolated with a client that accepts a read-only server");
            world.network().isolate(server.id);
            ReadOnlyClient client = clients.get(0);
            client.restartAt(server);
            full.clear();
            world.await(
                    "a read and a refused write at the isolated " + server,
                    LIMIT_NANOS,
                    () -> client.hasUsedReadOnlyMode() || full.contains(server.id));
            world.network().heal();
            world.await("the end of read-only mode at " + server, LIMIT_NANOS, client::isWritable);
        }
        clients.forEach(ReadOnlyClient::stop);
    }
}
