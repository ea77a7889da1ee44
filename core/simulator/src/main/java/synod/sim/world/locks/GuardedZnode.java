package synod.sim.world.locks;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.FencePaths;
import synod.sim.host.ViolationException;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientRoute;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimRequests;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.Identity;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/**
 * A znode below a guard, with a ZooKeeper session through which holders write it. It checks the replies: a holder never writes again
 * after another one, and nobody writes after the release of the lock or without a check.
 */
final class GuardedZnode implements ClientConnection.User {
    private static final long TIMEOUT_NANOS = 1_500_000_000L;
    private static final int SESSION_MILLIS = 4_000;
    private static final String PATH = "/guarded";
    private static final Bytes FENCE = FencePaths.of(LockHolder.LOCK);
    private static final Request WRITE = SimRequests.setData(PATH, "", -1);

    private final World world;
    private final SplittableRandom random;
    private final ClientConnection connection;

    /** The holder of each accepted write, by its zxid. */
    private final TreeMap<Long, Long> writers = new TreeMap<>();

    GuardedZnode(World world, SplittableRandom random) {
        this.world = world;
        this.random = random;
        this.connection = new ClientConnection(world, this, ClientRoute.delayed(world.timeline(), () -> 0));
    }

    /** Keeps a session. Also tries what must fail: a write without a check, and the deletion of the fence. */
    void run() {
        world.timeline().after(random.nextLong(TIMEOUT_NANOS / 2), this::run);
        if (connection.server() == null || connection.silentNanos() > TIMEOUT_NANOS) {
            connection.disconnect("no replies");
            connection.forgetSession();
            connection.connect(world.nodes().get(random.nextInt(world.nodes().size())));
        } else if (random.nextBoolean()) {
            send(new Request.Delete(FENCE, -1), ReplyHandler.NONE);
        } else {
            send(WRITE, reply -> {
                if (reply.error() == 0) {
                    throw new ViolationException("a guarded znode accepts a write without a check");
                }
            });
        }
    }

    @Override
    public int sessionMillis() {
        return SESSION_MILLIS;
    }

    @Override
    public List<Identity> identities() {
        return List.of(Identity.of("super", ""));
    }

    @Override
    public void onConnected() {
        send(SimRequests.create("/synod", "", CreateMode.PERSISTENT), ReplyHandler.NONE);
        send(
                new Request.Multi(List.of(
                        SimRequests.create(PATH, "", CreateMode.PERSISTENT),
                        SimRequests.create("/synod/guards", "", CreateMode.PERSISTENT),
                        SimRequests.create("/synod/guards" + PATH, "/lock", CreateMode.PERSISTENT))),
                ReplyHandler.NONE);
    }

    /**
     * Sends a write of a holder, if there is a connection.
     *
     * @param holder the number of the acquisition; later ones have higher numbers
     * @param isLate true if the holder is known to have released or lost the lock
     */
    void write(long holder, int version, boolean isLate) {
        send(new Request.Multi(List.of(new Request.Check(FENCE, version), WRITE)), reply -> {
            boolean isAccepted =
                    reply.error() == 0 && reply.readMulti().stream().allMatch(part -> part.error() == 0);
            world.count(isAccepted ? "guarded write accepted" : "guarded write refused");
            if (isAccepted) {
                Map.Entry<Long, Long> before = writers.lowerEntry(reply.zxid());
                if (isLate || (before != null && before.getValue() > holder)) {
                    throw new ViolationException(
                            "a guarded znode accepts a write of a former holder, version " + version);
                }
                writers.put(reply.zxid(), holder);
            }
        });
    }

    private void send(Request request, ReplyHandler handler) {
        if (connection.isConnected()) {
            connection.send(new ClientRequest.Write(request), handler);
        }
    }

    @Override
    public String toString() {
        return "the writer of " + PATH;
    }
}
