package synod.sim.world.zookeeper;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.Bytes;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.ClientRequest;

/**
 * The super user limits the rate of one subtree, and sets a default that no client reaches. Reads of the subtree by other clients must
 * then take their time, and these clients must not change a limit. The world needs the workload {@link SuperUser}.
 */
public final class RateLimitWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final int RATE = 40;
    private static final int READS = 8;

    /** A server may have a little more than the whole rate, and lets a request run up to 20 ms early. */
    private static final long SHORTEST_NANOS = (READS - 1) * SECOND / RATE * 2 / 3;

    private static final Bytes LIMITED = SimRequests.bytes("/limited");
    private static final String LIMIT = "/synod/limits/subtree/limited";

    /** A series of limited reads. It ends with its last reply, or with its connection. */
    private record Series(SimClient client, long connection) {}

    private final List<Series> running = new ArrayList<>();
    private boolean isOver;

    @Override
    public void onCreated(World world) {
        for (SimClient client : world.clients()) {
            if (SuperUser.includes(client)) {
                client.script().offer(1, (key, value) -> setLimits(client));
            } else {
                client.script().offer(1, (key, value) -> useLimit(world, client, key));
            }
        }
    }

    private static void setLimits(SimClient client) {
        client.send(new ClientRequest.Exists(SimRequests.bytes(LIMIT), false), reply -> {
            if (reply.error() == ErrorCode.NO_NODE.code()) {
                List.of("/synod", "/synod/limits", "/synod/limits/subtree")
                        .forEach(parent -> create(client, parent, ""));
                create(client, "/synod/limits/default", "rate=1000000 bytes=900000000 sessions=1000 watches=100000");
                create(client, LIMIT, "rate=" + RATE + " burst=1");
            }
        });
    }

    private static void create(SimClient client, String path, String data) {
        client.send(new ClientRequest.Write(SimRequests.create(path, data, CreateMode.PERSISTENT)), ReplyHandler.NONE);
    }

    private void useLimit(World world, SimClient client, int key) {
        if (key == 0 && !client.isReader()) {
            client.send(new ClientRequest.Write(SimRequests.setData(LIMIT, "rate=1000", -1)), reply -> {
                if (reply.error() == 0) {
                    throw new ViolationException(client + " changes a limit without being the super user");
                }
            });
        } else if (key == 1 && !isOver) {
            client.send(new ClientRequest.Exists(SimRequests.bytes(LIMIT), false), reply -> {
                // There are no limits with ZAB.
                if (reply.error() == 0
                        && world.serverOf(client)
                                .filter(node -> !node.usesZab())
                                .isPresent()) {
                    read(world, client);
                }
            });
        }
    }

    private void read(World world, SimClient client) {
        Series series = new Series(client, client.connection());
        running.add(series);
        long begun = world.now();
        for (int i = 1; i < READS; i++) {
            client.send(new ClientRequest.Exists(LIMITED, false), ReplyHandler.NONE);
        }
        client.send(new ClientRequest.Exists(LIMITED, false), reply -> {
            running.remove(series);
            world.judge(Check.RATE_LIMIT);
            if (reply.error() == ErrorCode.NO_NODE.code() && world.now() - begun < SHORTEST_NANOS) {
                throw new ViolationException(client + " gets " + READS + " replies within " + (world.now() - begun)
                        + " ns, with a limit of " + RATE + " in a second");
            }
        });
    }

    /** A server without recent demand has only a small part of the rate, so a series can outlast the faults by seconds. */
    @Override
    public boolean delays(SimClient client) {
        return running.contains(new Series(client, client.connection()));
    }

    /** The healthy phase expects replies sooner than a limit allows. */
    @Override
    public void onFaultsEnded(World world) {
        isOver = true;
    }
}
