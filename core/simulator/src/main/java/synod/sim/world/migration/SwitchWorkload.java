package synod.sim.world.migration;

import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.ReplicaSettings;
import synod.replica.Status;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.SwitchRule;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.quorum.ServerProtocol;
import synod.replica.zab.ZabMemory;
import synod.replica.zab.ZabReplicaSettings;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.session.ZooKeeperPassword;
import synod.sim.host.ServerProtocols;
import synod.sim.host.SimServer;
import synod.sim.world.SimClient;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.zab.SwitchOperator;
import synod.zab.ZabSettings;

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
    private final ZabSettings zab;
    private final Map<NodeId, ZabReplicaSettings> settings = new TreeMap<>();
    private @Nullable World created;
    private @Nullable SwitchOperator operator;
    private long finishAt = Long.MAX_VALUE;

    /** Creates the operator of a seed. */
    public SwitchWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0x2ab5L);
        zab = ZabSettings.tiny().withReconfiguration(random.nextBoolean());
    }

    @Override
    public boolean migrates() {
        return true;
    }

    @Override
    public void onCreated(World world) {
        created = world;
        // The world has its own faults of disks.
        operator = new SwitchOperator(
                world.timeline(), world.network(), world.log(), this::settingsOf, false, random.split());
    }

    private SwitchOperator operator() {
        return Objects.requireNonNull(operator);
    }

    private ZabReplicaSettings settingsOf(SimServer node) {
        return Objects.requireNonNull(settings.get(node.id));
    }

    /** Both protocols have the same ZooKeeper service, with the limits that the other workloads have set. */
    @Override
    public ServerProtocols protocols(ReplicaSettings common, ServerProtocols usual) {
        ZabReplicaSettings own = new ZabReplicaSettings(
                common.self(),
                common.membership(),
                0,
                zab,
                common.snapshots(),
                common.zookeeper().withSecret(Sessions.ZOOKEEPER_SECRET),
                1 << 20,
                ZabMemory.TINY);
        settings.put(common.self(), own);
        return ServerProtocols.fromZab(own);
    }

    @Override
    public void onFormed(World world) {
        finishAt = random.nextBoolean() ? world.now() + random.nextLong(8 * SECOND) : Long.MAX_VALUE;
        operate(world, operator());
    }

    private void operate(World world, SwitchOperator switcher) {
        world.timeline().after(random.nextLong(100 * MILLISECOND, 200 * MILLISECOND), () -> {
            if (world.now() < finishAt) {
                switcher.act();
            } else if (switcher.isFinished()) {
                return;
            } else {
                switcher.finish();
            }
            operate(world, switcher);
        });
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
        world.await("all servers use Multi-Paxos, and the migration is finished", FINISH_NANOS, operator()::isFinished);
        world.count("migration finished");
    }

    /** A removed server hears of no switch. Its folder is of no use afterwards, so it returns as a new server does. */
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

    private static boolean isLeftBehind(SimServer node, SimServer leader, PaxosReplica replica) {
        return node.lastSwitch() < leader.lastSwitch()
                && node.replica() != null
                && (leader.isLeading() || replica.status().role() == Status.Role.STANDALONE)
                && !replica.membership().contains(node.id);
    }
}
