package synod.sim.world;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.check.Answer;
import synod.check.History;
import synod.check.Linearizability;
import synod.check.Operation;
import synod.check.Verdict;
import synod.sim.host.LinkCondition;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.zookeeper.KeyWorkload;
import synod.tree.CreateMode;
import synod.wire.zookeeper.ClientRequest;

/** Situations in which a follower knows more than its leader, or a leader less than its asker thinks. Each returns the first error, or null. */
public final class CountingScripts {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final DiskCondition STALLED = new DiskCondition(SECOND, SECOND, 0, 0);

    private CountingScripts() {}

    /** The near follower confirms reads at once, but its disk stalls. The distant one answers a write, and its vote is held up. */
    public static @Nullable String stallsBesideADistantFollower(long seed) {
        return run(3, 0, seed, world -> {
            SimServer leader = leaderOf(world);
            SimServer distant = followersOf(world).get(0);
            SimServer near = followersOf(world).get(1);
            world.network().setLink(leader.id, distant.id, new LinkCondition(100 * MILLISECOND, 0, 0));
            world.runUntil(world.now() + 3 * SECOND);
            ClientConnection writer = connect(world, distant);
            ClientConnection reader = connect(world, leader);
            History history = new History();
            for (int i = 0; i < 4; i++) {
                world.runUntil(world.now() + SECOND);
                create(world, writer, "/usual" + i, history).run();
                create(world, reader, "/near" + i, history).run();
                world.runUntil(world.now() + SECOND / 2);
                world.setDisk(near, STALLED);
                world.setDisk(distant, i == 3 ? STALLED : DiskCondition.IDEAL);
                Runnable awaitReply = create(world, writer, "/" + i, history);
                world.runUntil(world.now() + 150 * MILLISECOND);
                world.network().cut(distant.id, leader.id, true);
                awaitReply.run();
                world.runUntil(world.now() + i * 300L * MILLISECOND);
                world.timeline().after(200 * MILLISECOND, world.network()::heal);
                syncAndLook(world, reader, "/" + i, history);
                world.nodes().forEach(node -> world.setDisk(node, DiskCondition.IDEAL));
                world.runUntil(world.now() + SECOND);
            }
            Verdict verdict = Linearizability.check(history, Linearizability.USUAL_STEPS);
            if (!verdict.isGood()) {
                throw new ViolationException("linearizability: " + verdict);
            }
        });
    }

    private static ClientConnection connect(World world, SimServer server) {
        ClientConnection client =
                new ClientConnection(world, () -> 20_000, ClientRoute.delayed(world.timeline(), () -> 0));
        client.connect(server);
        world.await("a session", 5 * SECOND, client::isConnected);
        return client;
    }

    /** Sends a create, and returns the wait for its reply. */
    private static Runnable create(World world, ClientConnection client, String path, History history) {
        int entry = history.ask(client.session(), new Operation.Create(path, ""));
        client.send(
                new ClientRequest.Write(SimRequests.create(path, "", CreateMode.PERSISTENT)),
                reply -> history.answer(entry, Answer.Done.at(reply.zxid())));
        return () -> world.await("the reply to a write", 5 * SECOND, () -> client.pending() == 0);
    }

    private static void syncAndLook(World world, ClientConnection client, String path, History history) {
        int entry = history.ask(client.session(), new Operation.Exists(path));
        client.send(new ClientRequest.Sync(SimRequests.bytes(path)), ReplyHandler.NONE);
        client.send(new ClientRequest.Exists(SimRequests.bytes(path), false), reply -> {
            Answer missing = new Answer.Refused(reply.zxid(), Answer.Reason.NO_NODE);
            history.answer(entry, reply.error() == 0 ? Answer.Done.at(reply.zxid()) : missing);
        });
        world.await("the reply to a read", 5 * SECOND, () -> client.pending() == 0);
    }

    /** A leader of five keeps one follower, and does not notice at once that the others have elected a successor. */
    public static @Nullable String deposedLeaderKeepsAFollower(long seed) {
        return run(5, 8, seed, world -> {
            for (int i = 0; i < 4; i++) {
                List<SimServer> followers = followersOf(world);
                for (SimServer kept : List.of(leaderOf(world), followers.getFirst())) {
                    for (SimServer other : followers.subList(1, followers.size())) {
                        world.network().cut(kept.id, other.id, true);
                        world.network().cut(other.id, kept.id, true);
                    }
                }
                world.runUntil(world.now() + 4 * SECOND);
                world.network().heal();
                world.runUntil(world.now() + 8 * SECOND);
            }
        });
    }

    private static @Nullable String run(int voters, int clients, long seed, Consumer<World> script) {
        Workload steady = new Workload() {
            @Override
            public FaultPlan faults(FaultPlan drawn) {
                return FaultPlan.steady(MILLISECOND / 10, 0);
            }
        };
        WorldSettings settings = new WorldSettings(voters, clients, 0, 0, 200, true, false);
        KeyWorkload keys = new KeyWorkload();
        World world = new World(settings, seed, null, List.of(keys, steady));
        return ScriptedWorlds.run(world, () -> {
            script.accept(world);
            keys.onFinished(world);
        });
    }

    private static SimServer leaderOf(World world) {
        return world.nodes().stream().filter(SimServer::isLeading).findFirst().orElseThrow();
    }

    private static List<SimServer> followersOf(World world) {
        return world.nodes().stream().filter(node -> !node.isLeading()).toList();
    }
}
