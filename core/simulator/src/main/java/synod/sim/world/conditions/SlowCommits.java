package synod.sim.world.conditions;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import synod.kernel.Note;
import synod.service.zookeeper.ClientNote;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientProfile;
import synod.sim.world.ClientRoute;
import synod.sim.world.DiskCondition;
import synod.sim.world.World;
import synod.tree.Paths;
import synod.wire.zookeeper.ClientRequest;

/** Clients reconnect while each commit takes seconds. They must get an answer at once, unless their session is about to end. */
final class SlowCommits {
    static final String EARLY_ANSWER = "reconnect answered before its attachment";

    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final long SESSION_NANOS = SteadyClient.SESSION_MILLIS * MILLISECOND;

    private final World world;
    private final Conditions conditions;
    private final SplittableRandom random;
    private final DiskCondition slow;
    private final long fsyncNanos;

    /** The client that returns when a server submits the end of its session. */
    private @Nullable ClientConnection late;

    SlowCommits(World world, Conditions conditions, long fsyncNanos, SplittableRandom random) {
        this.world = world;
        this.conditions = conditions;
        this.random = random;
        this.fsyncNanos = fsyncNanos;
        this.slow = new DiskCondition(fsyncNanos, fsyncNanos, 0, 0);
    }

    /** One follower has a slow disk, which nobody notices until as many others stop as the ensemble tolerates. */
    void stopFollowersBesideASlowDisk() {
        List<SimServer> followers = new ArrayList<>(
                world.nodes().stream().filter(node -> !node.isLeading()).toList());
        world.setDisk(followers.remove(random.nextInt(followers.size())), slow);
        List<SimServer> stopped = followers.subList(0, world.nodes().size() / 2);
        ClientConnection reader = openSession(stopped.getFirst());
        ClientConnection idle = openSession(stopped.getFirst());
        world.runUntil(world.now() + random.nextLong(2 * SECOND));
        stopped.forEach(node -> {
            node.keepDown(true);
            node.crashHere();
        });
        List<SimServer> left = world.nodes().stream().filter(SimServer::isUp).toList();
        long beganAt = world.now();
        move(reader, any(left));
        AtomicBoolean hasRead = new AtomicBoolean();
        reader.send(new ClientRequest.GetData(Paths.ROOT, false), _ -> hasRead.set(true));
        move(idle, any(left));
        long connection = idle.connection();
        idle.startTimers(ClientProfile.JAVA);
        // The attachment can wait for the fsync before its own.
        long commitNanos = 2 * fsyncNanos + 3 * conditions.roundNanos() + SECOND / 2;
        world.await("a read after one slow commit", commitNanos - (world.now() - beganAt), hasRead::get);
        world.runUntil(world.now() + SESSION_NANOS);
        if (!idle.isConnected() || idle.connection() != connection) {
            throw new ViolationException("an idle client loses its connection beside a slow disk (" + conditions + ")");
        }
        List.of(reader, idle).forEach(client -> client.disconnect("the client has died"));
        stopped.forEach(node -> {
            node.keepDown(false);
            node.start();
        });
        conditions.applyTo(world, random);
    }

    private void move(ClientConnection client, SimServer to) {
        client.disconnect("the client moves");
        client.connect(to);
        long travelNanos = 2 * (conditions.roundTripNanos() + 2 * conditions.jitterNanos());
        world.await(
                "an answer to a reconnect beside a slow disk (" + conditions + ")",
                Math.max(SECOND, SECOND / 2 + travelNanos),
                client::isConnected);
        world.count(EARLY_ANSWER);
    }

    /**
     * A client returns just after a server has submitted the end of its session, and that commit is slow. The checker of expiries judges
     * the answer.
     *
     * @param meanwhile is repeated until then
     */
    void returnAtTheExpiry(Runnable meanwhile) {
        ClientConnection client = openSession(any(world.nodes()));
        client.send(new ClientRequest.GetData(Paths.ROOT, false), _ -> {});
        world.runUntil(world.now() + SECOND);
        client.disconnect("the client is silent");
        late = client;
        for (long end = world.now() + 6 * SESSION_NANOS; late != null; meanwhile.run()) {
            if (world.now() > end) {
                throw new ViolationException("no server ends a silent session (" + conditions + ")");
            }
        }
        world.runUntil(world.now() + 2 * fsyncNanos);
        client.disconnect("the client has died");
    }

    void onNote(Note note) {
        ClientConnection client = late;
        if (client != null && note instanceof ClientNote.SessionSilent silent && silent.session() == client.session()) {
            late = null;
            world.nodes().forEach(node -> world.setDisk(node, slow));
            world.timeline().after(random.nextLong(SECOND / 4), () -> client.connect(any(world.nodes())));
            world.timeline().after(fsyncNanos, () -> conditions.applyTo(world, random));
        }
    }

    private ClientConnection openSession(SimServer server) {
        ClientConnection client = new ClientConnection(
                world, () -> SteadyClient.SESSION_MILLIS, ClientRoute.delayed(world.timeline(), () -> MILLISECOND));
        world.await("a new session", 3 * SESSION_NANOS, () -> {
            if (client.server() == null) {
                client.connect(server);
            }
            return client.isConnected();
        });
        return client;
    }

    private SimServer any(List<SimServer> nodes) {
        return nodes.get(random.nextInt(nodes.size()));
    }
}
