package synod.sim.world.guarantees;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.sim.host.LinkCondition;
import synod.sim.host.SimServer;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientRoute;
import synod.sim.world.ScriptedWorlds;
import synod.sim.world.SimRequests;
import synod.sim.world.World;
import synod.wire.zookeeper.ClientRequest;

/** A client dies while many reports about its session wait in a thin link, with large writes between them. */
public final class CongestionScript {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final int SESSION_MILLIS = 10_000;

    /** Three timeouts and two ticks. */
    private static final long BOUND_NANOS = 34 * SECOND;

    private CongestionScript() {}

    /** Returns the first error, or null. */
    public static @Nullable String run(long seed) {
        World world = ScriptedWorlds.withRealLimits(seed);
        return ScriptedWorlds.run(world, () -> {
            ScriptedWorlds.stopClients(world);
            SimServer leader = world.nodes().stream()
                    .filter(SimServer::isLeading)
                    .findFirst()
                    .orElseThrow();
            SimServer follower = world.nodes().get(leader.id.value() % 3);
            ClientConnection dying = connect(world, follower);
            ClientConnection writer = connect(world, follower);
            long session = dying.session();
            world.network().setLink(leader.id, follower.id, new LinkCondition(0, 0, 2_000));
            for (int i = 0; i < 12; i++) {
                dying.send(new ClientRequest.Ping(), reply -> {});
                writer.send(new ClientRequest.Write(SimRequests.setData("/", "x".repeat(8_000), -1)), reply -> {});
                world.runUntil(world.now() + 300 * MILLISECOND);
            }
            dying.disconnect("dies");
            world.await(
                    "the end of a dead session",
                    BOUND_NANOS,
                    () -> !Objects.requireNonNull(leader.node()).sessions().contains(session));
        });
    }

    private static ClientConnection connect(World world, SimServer server) {
        ClientConnection client = new ClientConnection(
                world, () -> SESSION_MILLIS, ClientRoute.delayed(world.timeline(), () -> MILLISECOND));
        client.connect(server);
        world.await("a session", 5 * SECOND, client::isConnected);
        return client;
    }
}
