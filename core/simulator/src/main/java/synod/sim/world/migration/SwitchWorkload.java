package synod.sim.world.migration;

import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.Node;
import synod.replica.ReplicaSettings;
import synod.replica.Status;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.SwitchOrigin;
import synod.replica.migration.SwitchRule;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.quorum.ServerProtocol;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.session.ZooKeeperPassword;
import synod.sim.host.ServerProtocols;
import synod.sim.host.SimServer;
import synod.sim.world.SimClient;
import synod.sim.world.Workload;
import synod.sim.world.World;

/**
 * A migration under faults. The ensemble begins with ZAB, and a {@link SwitchOperator} switches it to Multi-Paxos and back. In half
 * of the runs, the operator finishes the migration before the faults end, so that mirrors can begin. The other services work only
 * with Multi-Paxos, and their data must keep the ensemble there.
 */
public final class SwitchWorkload implements Workload {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final long FINISH_NANOS = 120 * SECOND;

    private final SplittableRandom random;
    private final ZabEnsemble ensemble;

    /** The clients of a migration that is never finished, or null. */
    private final @Nullable AcknowledgedWrites endless;

    /** For each server that has logged a foreign peer, its own cluster at that time. */
    private final Map<NodeId, ClusterId> complaints = new TreeMap<>();

    private @Nullable World created;
    private @Nullable SwitchOperator operator;
    private long finishAt = Long.MAX_VALUE;

    /** Creates the operator of a seed. */
    public SwitchWorkload(long seed) {
        this(seed, null);
    }

    private SwitchWorkload(long seed, @Nullable AcknowledgedWrites endless) {
        this.random = new SplittableRandom(seed ^ 0x2ab5L);
        this.ensemble = new ZabEnsemble(seed);
        this.endless = endless;
    }

    /** Returns an operator that never finishes. The ensemble keeps its last protocol, and must work without one of its servers. */
    public static SwitchWorkload endless(long seed, AcknowledgedWrites writes) {
        return new SwitchWorkload(seed, writes);
    }

    @Override
    public boolean migrates() {
        return true;
    }

    @Override
    public void onCreated(World world) {
        created = world;
        operator = new SwitchOperator(world, ensemble::settingsOf, random.split());
    }

    private SwitchOperator operator() {
        return Objects.requireNonNull(operator);
    }

    @Override
    public ServerProtocols protocols(ReplicaSettings common, ServerProtocols usual) {
        return ensemble.protocols(common, usual);
    }

    @Override
    public boolean expectsRefusal(SimServer node) {
        return operator().hasOldFolder(node);
    }

    @Override
    public void onFormed(World world) {
        finishAt = endless == null && random.nextBoolean() ? world.now() + random.nextLong(8 * SECOND) : Long.MAX_VALUE;
        operate(world, operator());
    }

    private void operate(World world, SwitchOperator switcher) {
        world.timeline().after(random.nextLong(100 * MILLISECOND, 120 * MILLISECOND), () -> {
            if (world.now() < finishAt) {
                switcher.act();
            } else if (endless != null || switcher.isFinished()) {
                return;
            } else {
                switcher.finish();
            }
            operate(world, switcher);
        });
    }

    @Override
    public void onNote(SimServer node, Note note) {
        if (note instanceof SwitchOrigin.ForeignServer foreign) {
            complaints.put(node.id, foreign.own());
        }
    }

    @Override
    public void onSwitchStored(SimServer node) {
        operator().onStored(node);
    }

    @Override
    public void onLeft(SimServer node, ProtocolEnd end) {
        operator().onLeft(node, end);
        ZooKeeperState last = end.state();
        if (last != null && end.change().to() == ServerProtocol.ZAB) {
            requireNoSessionEnds(last.sessions());
        }
    }

    /** Faults end sessions too, so this looks at the clients: ZAB refuses every other password. */
    private void requireNoSessionEnds(Sessions sessions) {
        for (SimClient client : Objects.requireNonNull(created).clients()) {
            long session = client.session();
            if (session != 0
                    && sessions.contains(session)
                    && !client.password().equals(ZooKeeperPassword.of(session))) {
                throw SwitchRule.PORTABLE_SESSIONS.broken("the switch to ZAB ends the session of " + client);
            }
        }
    }

    @Override
    public void onFaultsEnded(World world) {
        operator().endFaults();
        finishAt = world.now();
        for (SimServer node : world.nodes()) {
            node.crashAfter(Long.MAX_VALUE);
            node.disk().capacity(Long.MAX_VALUE);
            node.applyDiskFaults();
        }
    }

    @Override
    public void onHealed(World world) {
        if (endless != null) {
            requireQuorumIsEnough(world, endless);
            return;
        }
        world.await("all servers use Multi-Paxos, and the migration is finished", FINISH_NANOS, operator()::isFinished);
        world.count("migration finished");
    }

    private void requireQuorumIsEnough(World world, AcknowledgedWrites writes) {
        world.nodes().forEach(SimServer::start);
        SimServer absent = operator().dispensable();
        world.network().isolate(absent.id);
        absent.crashHere();
        if (!writes.serveSoon(world, absent)) {
            throw SwitchRule.QUORUM_IS_ENOUGH.broken("the servers do not work without " + absent.id);
        }
        world.network().heal();
        absent.start();
        if (!writes.serveSoon(world, null)) {
            throw SwitchRule.LATE_SERVERS.broken(absent.id + " does not join the others");
        }
    }

    /**
     * The operator empties a removed server that knows no member of the last switch, or fewer than two if it has no cluster id. If the
     * cluster has a new id, because all members have passed through Apache ZooKeeper, the server must first ask for that in its log.
     */
    @Override
    public void onTurn(SimServer leader, PaxosReplica replica) {
        World world = Objects.requireNonNull(created);
        for (SimServer node : world.nodes()) {
            if (isLeftBehind(node, leader, replica)) {
                world.timeline().after(0, () -> {
                    if (isLeftBehind(node, leader, replica)) {
                        world.replace(node);
                    }
                });
            }
        }
    }

    private boolean isLeftBehind(SimServer node, SimServer leader, PaxosReplica replica) {
        return node.lastSwitch() < leader.lastSwitch()
                && (leader.isLeading() || replica.status().role() == Status.Role.STANDALONE)
                && !replica.membership().contains(node.id)
                && cannotFindCluster(node, leader, replica.cluster());
    }

    private boolean cannotFindCluster(SimServer removed, SimServer leader, ClusterId cluster) {
        Node old = removed.node();
        if (old == null) {
            return false;
        }
        ClusterId own = old.cluster();
        boolean isPermanent =
                old.featureLevel() >= FeatureLevel.FIFTH || operator().namesCluster(removed.lastSwitch());
        if (isPermanent && own.isKnown() && !own.equals(cluster) && own.equals(complaints.get(removed.id))) {
            return true;
        }
        long known = old.membership().all().stream()
                .filter(operator().membersAt(leader.lastSwitch())::contains)
                .count();
        return old.status().ensembleId() != 0 && known < (isPermanent ? 1 : 2);
    }
}
