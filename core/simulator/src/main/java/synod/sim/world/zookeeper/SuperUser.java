package synod.sim.world.zookeeper;

import synod.replica.ReplicaSettings;
import synod.service.zookeeper.ClientRules;
import synod.sim.host.SimServer;
import synod.sim.world.ClientScript;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;

/** Gives the servers a super user, and lets the first two clients log in as that user. */
public final class SuperUser implements Workload {
    private static final String NAME = "super";

    /** Returns true if this client is the super user, in a world with this workload. */
    public static boolean includes(SimClient client) {
        return client.script().number() < 2;
    }

    @Override
    public Workload atMirror() {
        return this;
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings settings) {
        ClientRules usual = settings.zookeeper().rules();
        ClientRules rules = new ClientRules(
                SimRequests.bytes(AccessWorkload.digest(NAME)),
                usual.digestAlgorithm(),
                usual.hasDigest(),
                usual.extendedTypes(),
                usual.enforceQuota(),
                usual.skipAcl(),
                usual.requiredSchemes(),
                usual.sasl(),
                usual.ensembleNames(),
                usual.eagerAcl(),
                usual.isAudited());
        return settings.withZooKeeper(settings.zookeeper().withRules(rules));
    }

    @Override
    public void onCreated(World world) {
        world.clients().stream()
                .filter(SuperUser::includes)
                .forEach(client -> client.script().listen(new ClientScript.Listener() {
                    @Override
                    public void onConnected(long lastZxid) {
                        client.logIn("digest", NAME + AccessWorkload.PASSWORD);
                    }
                }));
    }
}
