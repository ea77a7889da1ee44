package synod.sim.world.zookeeper;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.Note;
import synod.replica.Node;
import synod.replica.ReplicaSettings;
import synod.replica.Status;
import synod.replica.paxos.PaxosReplica;
import synod.replica.snapshot.SnapshotNote;
import synod.service.zookeeper.ZnodeExpirySettings;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.tree.Znode;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientRoute;
import synod.sim.world.ScriptedWorlds;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/**
 * Background work races a client that never pauses. Each turn of a server takes time here, as on a busy machine, so work that does a fixed
 * amount in a turn falls behind. Each script returns the first error, or null.
 */
public final class PaceScripts implements Workload, ClientConnection.User {
    public static final String SNAPSHOT_RULE = "the log outruns the snapshot";
    public static final String FAIRNESS_RULE = "outlives its time to live";
    public static final String RATE_RULE = "the removal falls behind";

    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final long TURN_NANOS = 5 * MILLISECOND;
    private static final int PARTS = 250;

    /** The log that a snapshot lets pass before it hurries, and the multis of a few turns. */
    private static final long LOG_ALLOWANCE = 6 << 20;

    private final int removalsPerMinute;
    private final Map<SimServer, Long> loggedDuringSnapshot = new HashMap<>();
    private final List<Long> logsOfSavedSnapshots = new ArrayList<>();
    private final World world;
    private final ClientConnection connection;
    private boolean isBusy;
    private int sent;
    private int answered;

    private PaceScripts(long seed, int removalsPerMinute) {
        this.removalsPerMinute = removalsPerMinute;
        this.world = ScriptedWorlds.withRealLimits(seed, this);
        this.connection = new ClientConnection(world, this, ClientRoute.delayed(world.timeline(), () -> 0));
    }

    /** All servers save a tree while multis arrive. A restart replays the log of that time, so it must stay short. */
    public static @Nullable String snapshotUnderMultis(long seed) {
        PaceScripts script = new PaceScripts(seed, 1);
        return script.run(script::raceSnapshot);
    }

    /** Locks leave empty containers with ascending names faster than the limit removes them. A znode behind them must still expire. */
    public static @Nullable String expiryBehindNewContainers(long seed) {
        PaceScripts script = new PaceScripts(seed, 6_000);
        return script.run(script::raceTimeToLive);
    }

    /** With a high limit, the removal of containers is faster than a client that empties ten in each turn. */
    public static @Nullable String expiryOfManyContainers(long seed) {
        PaceScripts script = new PaceScripts(seed, 1_000_000);
        return script.run(script::raceRemovals);
    }

    private @Nullable String run(Runnable race) {
        return ScriptedWorlds.run(world, () -> {
            SplittableRandom random = new SplittableRandom(1);
            world.await("a session", 5 * SECOND, () -> connection.keepAlive(List.of(leader()), random));
            race.run();
        });
    }

    private void raceSnapshot() {
        int batches = 80;
        stream(
                4,
                batches,
                batch -> parts(part -> SimRequests.create("/" + (batch * PARTS + part), "", CreateMode.PERSISTENT)));
        world.await("the tree", 20 * SECOND, () -> answered == batches);
        isBusy = true;
        String value = "v".repeat(1_000);
        stream(4, Integer.MAX_VALUE, batch -> parts(part -> SimRequests.setData("/" + part, value, -1)));
        world.nodes().forEach(server -> server.input(PaxosReplica::onSnapshotWanted));
        world.await("all snapshots", 20 * SECOND, () -> logsOfSavedSnapshots.size() >= 3);
        for (long bytes : logsOfSavedSnapshots) {
            require(bytes > 1 << 20, "the client has written only " + bytes + " bytes during a snapshot");
            require(bytes < LOG_ALLOWANCE, SNAPSHOT_RULE + " by " + bytes + " bytes");
        }
    }

    private void raceTimeToLive() {
        isBusy = true;
        stream(1, Integer.MAX_VALUE, batch -> emptyContainers(batch, 4));
        world.runUntil(world.now() + 2 * SECOND);
        String path = "/service";
        connection.send(
                new ClientRequest.Write(SimRequests.create(path, "", CreateMode.PERSISTENT_WITH_TTL, 500)),
                reply -> {});
        world.await("the znode", SECOND, () -> exists(path));
        // The pass under way, and the next one with the containers that have piled up meanwhile.
        world.runUntil(world.now() + 12 * SECOND);
        require(znodes() > 500, "the client is slower than the removal");
        require(!exists(path), path + " " + FAIRNESS_RULE + ", behind " + znodes() + " containers");
    }

    private void raceRemovals() {
        isBusy = true;
        stream(1, Integer.MAX_VALUE, batch -> emptyContainers(batch, 40));
        world.runUntil(world.now() + 4 * SECOND);
        int created = 40 * answered;
        require(created > 4 * SECOND / TURN_NANOS * 4, "the client has emptied only " + created + " containers");
        require(znodes() < created / 2, RATE_RULE + ": " + znodes() + " of " + created + " containers are left");
    }

    private static List<Request> parts(IntFunction<Request> part) {
        return IntStream.range(0, PARTS).mapToObj(part).toList();
    }

    private static List<Request> emptyContainers(int batch, int count) {
        List<Request> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String path = "/lock" + (1_000_000 + batch * count + i);
            parts.add(SimRequests.create(path, "", CreateMode.CONTAINER));
            parts.add(SimRequests.create(path + "/holder", "", CreateMode.PERSISTENT));
            parts.add(SimRequests.delete(path + "/holder"));
        }
        return parts;
    }

    /** Keeps some multis outstanding, until this many have been sent in total. */
    private void stream(int outstanding, int total, IntFunction<List<Request>> multi) {
        for (int i = 0; i < outstanding && sent < total; i++) {
            connection.send(new ClientRequest.Write(new Request.Multi(multi.apply(sent++))), reply -> {
                require(reply.error() == 0, "a multi has failed with error " + reply.error());
                answered++;
                stream(1, total, multi);
            });
        }
    }

    private SimServer leader() {
        return world.nodes().stream()
                .filter(server -> Objects.requireNonNull(server.status()).role() == Status.Role.LEADER)
                .findFirst()
                .orElseThrow();
    }

    private boolean exists(String path) {
        return Objects.requireNonNull(leader().replica()).tree().find(SimRequests.bytes(path), new Znode());
    }

    private int znodes() {
        return Objects.requireNonNull(leader().replica()).tree().nodeCount();
    }

    private static void require(boolean condition, String failure) {
        if (!condition) {
            throw new ViolationException(failure);
        }
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings usual) {
        return usual.withZooKeeper(usual.zookeeper()
                .withRules(ZooKeeperSettings.tiny().rules())
                .withExpiry(new ZnodeExpirySettings(SECOND, removalsPerMinute, 0)));
    }

    @Override
    public void onState(SimServer node, Node running) {
        if (isBusy) {
            node.pause(TURN_NANOS);
        }
    }

    @Override
    public void onRecord(SimServer node, JournalRecord entry) {
        loggedDuringSnapshot.computeIfPresent(
                node, (server, bytes) -> bytes + entry.body().length());
    }

    @Override
    public void onNote(SimServer node, Note note) {
        if (note instanceof SnapshotNote.SnapshotBegun) {
            loggedDuringSnapshot.put(node, 0L);
        } else if (note instanceof SnapshotNote.SnapshotSaved) {
            logsOfSavedSnapshots.add(loggedDuringSnapshot.remove(node));
        }
    }

    @Override
    public int sessionMillis() {
        return 30_000;
    }

    @Override
    public void onSessionEnded(long session) {
        throw new ViolationException("the session of the busy client has ended");
    }
}
