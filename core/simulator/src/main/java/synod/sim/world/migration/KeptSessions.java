package synod.sim.world.migration;

import synod.replica.ReplicaSettings;
import synod.replica.migration.SwitchRule;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.sim.host.SimServer;
import synod.sim.world.ClientScript;
import synod.sim.world.SimClient;
import synod.sim.world.Workload;
import synod.sim.world.World;

/** No session may end. All sessions are global and have the longest timeout, so this holds in a world whose faults are short. */
public final class KeptSessions implements Workload {
    @Override
    public void onCreated(World world) {
        for (SimClient client : world.clients()) {
            client.script().listen(new ClientScript.Listener() {
                @Override
                public void onSessionEnded(long session) {
                    if (session != 0) {
                        throw SwitchRule.CLIENTS_RECONNECT_ONCE.broken(client + " has lost its session");
                    }
                }
            });
        }
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings settings) {
        ZooKeeperSettings usual = settings.zookeeper();
        return settings.withZooKeeper(new ZooKeeperSettings(
                usual.reads(),
                usual.maxSessionTimeoutMillis(),
                usual.maxSessionTimeoutMillis(),
                usual.tickNanos(),
                usual.touchNanos(),
                usual.connectionRequests(),
                usual.totalRequests(),
                usual.sessionSecret(),
                usual.rules(),
                ZooKeeperSettings.tiny().sessions(),
                usual.expiry(),
                usual.reconfig(),
                usual.limits(),
                usual.zone()));
    }
}
