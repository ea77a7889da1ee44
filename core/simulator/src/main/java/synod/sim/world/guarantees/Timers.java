package synod.sim.world.guarantees;

import java.util.List;
import java.util.SplittableRandom;
import synod.kernel.MemoryBudget;
import synod.multipaxos.PaxosSettings;
import synod.replica.ReplicaSettings;
import synod.replica.zab.ZabMemory;
import synod.replica.zab.ZabReplicaSettings;
import synod.service.zookeeper.SessionRules;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.session.Sessions;
import synod.sim.host.ServerProtocols;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.zab.ZabSettings;

/**
 * The timers and modes that an operator has chosen for all servers.
 *
 * @param electionMillis the value of {@code synod.electionTimeoutMillis}; 0 if it is not set
 */
public record Timers(int tickMillis, int electionMillis, boolean hasZab, boolean hasLocalSessions, boolean hasLocks)
        implements Workload {
    private static final long MILLISECOND = 1_000_000L;

    static Timers draw(long seed) {
        SplittableRandom random = new SplittableRandom(seed ^ 0x71e5L);
        boolean hasZab = random.nextInt(4) == 0;
        return new Timers(
                List.of(500, 1_000, 2_000, 2_000, 3_000).get(random.nextInt(5)),
                List.of(0, 0, 0, 300, 900, 1_500).get(random.nextInt(6)),
                hasZab,
                random.nextInt(3) == 0,
                !hasZab && random.nextInt(3) == 0);
    }

    long tickNanos() {
        return tickMillis * MILLISECOND;
    }

    /** Returns a pause of the leader that neither its followers nor its clients take for a failure. */
    long harmlessPauseNanos() {
        return Math.min(tickNanos() / 4, paxos(PaxosSettings.defaults()).silenceNanos() / 2);
    }

    @Override
    public boolean migrates() {
        return hasZab;
    }

    @Override
    public void onCreated(World world) {
        world.trace(null, toString());
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings usual) {
        SessionRules sessions =
                new SessionRules(hasLocalSessions, true, SessionRules.NEVER, SessionRules.DEFAULTS.keptChanges());
        return new ReplicaSettings(
                usual.self(),
                usual.membership(),
                Math.max(usual.leaderlessNanos(), 10L * electionMillis * MILLISECOND),
                paxos(usual.paxos()),
                usual.log(),
                usual.upgrade(),
                usual.snapshots(),
                usual.members(),
                ZooKeeperSettings.defaults(tickMillis)
                        .withReads(usual.zookeeper().reads())
                        .withSessions(sessions),
                usual.flow());
    }

    private PaxosSettings paxos(PaxosSettings usual) {
        long nanos = electionMillis * MILLISECOND;
        return nanos == 0
                ? usual
                : new PaxosSettings(
                        usual.heartbeatNanos(),
                        ReplicaSettings.usualIdleHeartbeat(usual.heartbeatNanos(), nanos, nanos),
                        nanos,
                        nanos,
                        nanos * 2 / 3,
                        usual.driftPerMille(),
                        usual.retransmitNanos(),
                        usual.windowSlots(),
                        usual.windowBytes(),
                        usual.messageBytes(),
                        usual.retainedBytes(),
                        usual.hintSlots(),
                        usual.unsavedBytes());
    }

    @Override
    public ServerProtocols protocols(ReplicaSettings common, ServerProtocols usual) {
        if (!hasZab) {
            return usual;
        }
        ZabSettings zab = ZabSettings.defaults();
        return ServerProtocols.fromZab(new ZabReplicaSettings(
                common.self(),
                common.membership(),
                0,
                new ZabSettings(
                        tickNanos(),
                        zab.initTicks(),
                        zab.syncTicks(),
                        zab.finalizeNanos(),
                        zab.resendMinNanos(),
                        // A real connection delivers the votes of a cut late. Here they can be lost.
                        tickNanos(),
                        zab.connectAttempts(),
                        zab.connectDelayNanos(),
                        zab.windowTransactions(),
                        zab.retainedTransactions(),
                        zab.maxCounter(),
                        false),
                common.snapshots(),
                common.zookeeper().withSecret(Sessions.ZOOKEEPER_SECRET),
                1 << 20,
                ZabMemory.of(new MemoryBudget(256L << 20, 256L << 20), 1 << 20)));
    }
}
