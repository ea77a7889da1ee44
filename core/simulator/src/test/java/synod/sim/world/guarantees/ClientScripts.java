package synod.sim.world.guarantees;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import synod.check.FaultEpisode;
import synod.kernel.Note;
import synod.replica.port.RequestMemory;
import synod.service.zookeeper.ClientNote;
import synod.sim.host.HostLimits;
import synod.sim.host.SimServer;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientRoute;
import synod.sim.world.ScriptedWorlds;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.wire.zookeeper.ClientRequest;

/** Scripts for planted bugs that need a rarer order of events than seeds draw. */
public final class ClientScripts {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final int SESSION_MILLIS = 10_000;
    private static final int BURST = 30;

    private ClientScripts() {}

    /** Returns the first error of a write that waits behind a read, or null. */
    public static @Nullable String blockedWrite() {
        try {
            new ClientLibrariesTest().writeFollowsAReadThatWaitsForItsLease();
            return null;
        } catch (AssertionError | RuntimeException failure) {
            return failure.toString();
        }
    }

    /** A burst of small writes exceeds the memory for requests. The server must read the rest once it has answered the first ones. */
    public static @Nullable String burstAboveRequestMemory(long seed) {
        World world = ScriptedWorlds.withRealLimits(seed, new Workload() {
            @Override
            public HostLimits limits(SimServer node, HostLimits usual) {
                return new HostLimits(new RequestMemory.Sizes(500, 2_000, 64), usual.throttle(), usual.journalBytes());
            }
        });
        return ScriptedWorlds.run(world, () -> {
            ScriptedWorlds.stopClients(world);
            ClientConnection client = connect(world);
            AtomicInteger replies = new AtomicInteger();
            for (int i = 0; i < BURST; i++) {
                client.send(
                        new ClientRequest.Write(SimRequests.setData("/", "", -1)), reply -> replies.incrementAndGet());
                // One read would otherwise take the whole burst.
                world.runUntil(world.now() + MILLISECOND / 10);
            }
            world.await("replies to the whole burst", 5 * SECOND, () -> replies.get() == BURST);
        });
    }

    /** The leader decides an expiry, and loses its quorum before that is chosen. The next leader must count a new timeout. */
    public static @Nullable String expiryChosenAfterElection(long seed) {
        Set<Long> silent = new HashSet<>();
        World world = ScriptedWorlds.withRealLimits(seed, new Workload() {
            @Override
            public void onNote(SimServer node, Note note) {
                if (note instanceof ClientNote.SessionSilent decided) {
                    silent.add(decided.session());
                }
            }
        });
        return ScriptedWorlds.run(world, () -> {
            long session = connect(world).session();
            // Short steps, because the expiry is chosen one round trip later.
            for (long end = world.now() + 60 * SECOND; !silent.contains(session); ) {
                assertThat(world.now()).as("the time of the expiry").isLessThan(end);
                world.runUntil(world.now() + MILLISECOND / 10);
            }
            world.nodes().forEach(node -> world.network().isolate(node.id));
            world.await("no leader", 10 * SECOND, () -> world.nodes().stream().noneMatch(SimServer::isLeading));
            world.network().heal();
            world.runUntil(world.now() + 10 * SECOND);
        });
    }

    /** The followers restart when their ZAB leader is cut off. So they elect another one long before it gives up. */
    public static @Nullable String electionBesideACutOffLeader(long seed) {
        Workload restarts = new Workload() {
            @Override
            public void onFormed(World world) {
                restartFollowersAfterACut(world);
            }
        };
        return GuaranteeWorkload.run(
                        seed,
                        3,
                        null,
                        new Timers(2_000, 0, true, false, false),
                        episode -> episode.atLeader() && episode.kinds().equals(Set.of(FaultEpisode.Kind.CUT)),
                        restarts)
                .failure();
    }

    private static void restartFollowersAfterACut(World world) {
        for (SimServer cutOff : world.nodes()) {
            List<SimServer> others =
                    world.nodes().stream().filter(node -> node != cutOff).toList();
            if (others.stream().noneMatch(other -> world.network().connects(cutOff.id, other.id))) {
                others.forEach(SimServer::crashHere);
                return;
            }
        }
        world.timeline().after(100 * MILLISECOND, () -> restartFollowersAfterACut(world));
    }

    /** Opens a session whose client never pings. */
    private static ClientConnection connect(World world) {
        ClientConnection client = new ClientConnection(
                world, () -> SESSION_MILLIS, ClientRoute.delayed(world.timeline(), () -> MILLISECOND));
        client.connect(world.nodes().get(0));
        world.await("a session", 5 * SECOND, client::isConnected);
        return client;
    }
}
