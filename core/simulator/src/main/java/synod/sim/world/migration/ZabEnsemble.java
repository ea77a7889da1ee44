package synod.sim.world.migration;

import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import synod.kernel.MemoryBudget;
import synod.kernel.NodeId;
import synod.replica.ReplicaSettings;
import synod.replica.zab.ZabMemory;
import synod.replica.zab.ZabReplicaSettings;
import synod.service.zookeeper.session.Sessions;
import synod.sim.host.ServerProtocols;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.zab.ZabSettings;

/** Lets the servers of a world begin with ZAB. */
public final class ZabEnsemble implements Workload {
    private final ZabSettings zab;
    private final ZabMemory memory;
    private final Map<NodeId, ZabReplicaSettings> settings = new TreeMap<>();

    /** The seed decides if the members can change. */
    public ZabEnsemble(long seed) {
        this(ZabSettings.tiny().withReconfiguration(new SplittableRandom(seed ^ 0x2abL).nextBoolean()), ZabMemory.TINY);
    }

    private ZabEnsemble(ZabSettings zab, ZabMemory memory) {
        this.zab = zab;
        this.memory = memory;
    }

    /** Returns an ensemble with the timers and limits of a real server. */
    public static ZabEnsemble withDefaults() {
        return new ZabEnsemble(ZabSettings.defaults(), ZabMemory.of(MemoryBudget.DEFAULT, 1 << 20));
    }

    @Override
    public boolean migrates() {
        return true;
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
                memory);
        settings.put(common.self(), own);
        return ServerProtocols.fromZab(own);
    }

    /** Returns the settings of the last start of a server. */
    ZabReplicaSettings settingsOf(SimServer server) {
        return Objects.requireNonNull(settings.get(server.id));
    }
}
