package synod.sim.world.guarantees;

import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.replica.Capability;
import synod.replica.Node;
import synod.sim.host.SimServer;
import synod.sim.world.World;

/** An admin who ends the sessions of holders of both services, at any server and whatever their clients do. */
final class EndingAdmin {
    private static final long MILLISECOND = 1_000_000L;
    private static final int MAX_PAUSE_TICKS = 10;

    private final Clients all;
    private final World world;
    private final SplittableRandom random;
    private final @Nullable DyingLockHolders lockHolders;
    private boolean isStopped;

    EndingAdmin(Clients all, @Nullable DyingLockHolders lockHolders) {
        this.all = all;
        this.world = all.world();
        this.random = all.random().split();
        this.lockHolders = lockHolders;
    }

    void start() {
        world.timeline().after(random.nextLong(MAX_PAUSE_TICKS * all.tickNanos()), () -> {
            if (!isStopped) {
                SimServer server =
                        world.nodes().get(random.nextInt(world.nodes().size()));
                server.toNode(node -> endOne(server, node));
                start();
            }
        });
    }

    void stop() {
        isStopped = true;
    }

    private void endOne(SimServer server, Node node) {
        if (isStopped || !node.supports(Capability.SERVICES) || !server.isServing()) {
            return;
        }
        List<Long> holders = List.copyOf(all.holders());
        if (lockHolders != null && random.nextBoolean()) {
            lockHolders.endHolder(node, random.nextLong(20 * MILLISECOND));
        } else if (!holders.isEmpty()) {
            long session = holders.get(random.nextInt(holders.size()));
            node.front().clients().actions().revoke(session);
            all.history().revoking(session, world.now());
            world.timeline().after(all.tickNanos() / 2, () -> confirm(server, session));
        }
    }

    private void confirm(SimServer server, long session) {
        Node node = server.node();
        if (node != null && node.sessions().isRevoked(session)) {
            all.history().revoked(session, world.now());
            world.count("session ended by an admin");
        }
    }
}
