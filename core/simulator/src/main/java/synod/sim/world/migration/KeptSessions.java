package synod.sim.world.migration;

import java.util.SplittableRandom;
import synod.replica.ReplicaSettings;
import synod.replica.migration.SwitchRule;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.sim.host.SimServer;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientRoute;
import synod.sim.world.ClientScript;
import synod.sim.world.SimClient;
import synod.sim.world.Workload;
import synod.sim.world.World;

/** No session may end. All sessions are global and have the longest timeout, so this holds in a world whose faults are short. */
public final class KeptSessions implements Workload {
    private static final long MILLISECOND = 1_000_000L;
    private static final int LATE_CLIENTS = 3;

    private final SplittableRandom random;

    /** Creates the late clients of a seed. */
    public KeptSessions(long seed) {
        random = new SplittableRandom(seed ^ 0x5e55L);
    }

    private static void requireNone(Object client, long session) {
        if (session != 0) {
            throw SwitchRule.CLIENTS_RECONNECT_ONCE.broken(client + " has lost its session");
        }
    }

    @Override
    public void onCreated(World world) {
        for (SimClient client : world.clients()) {
            client.script().listen(new ClientScript.Listener() {
                @Override
                public void onSessionEnded(long session) {
                    requireNone(client, session);
                }
            });
        }
    }

    /** More clients begin one after the other, so that both protocols create sessions. */
    @Override
    public void onFormed(World world) {
        for (int number = 1; number <= LATE_CLIENTS; number++) {
            ClientRoute route = ClientRoute.delayed(world.timeline(), () -> MILLISECOND);
            ClientConnection connection = new ClientConnection(world, new LateClient(number), route);
            world.timeline().after(random.nextLong(number * 1_500L * MILLISECOND), () -> keepAlive(world, connection));
        }
    }

    private void keepAlive(World world, ClientConnection connection) {
        connection.keepAlive(world.nodes(), random);
        world.timeline().after(50 * MILLISECOND, () -> keepAlive(world, connection));
    }

    private record LateClient(int number) implements ClientConnection.User {
        @Override
        public int sessionMillis() {
            return ZooKeeperSettings.tiny().maxSessionTimeoutMillis();
        }

        @Override
        public void onSessionEnded(long session) {
            requireNone(this, session);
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
                usual.maxAgeNanos(),
                usual.connectionRequests(),
                usual.totalRequests(),
                usual.sessionSecret(),
                usual.rules(),
                ZooKeeperSettings.tiny().sessions(),
                usual.expiry(),
                usual.reconfig(),
                usual.limits(),
                usual.protocol()));
    }
}
