package synod.sim.world.migration;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.replica.Node;
import synod.replica.migration.SwitchRule;
import synod.service.zookeeper.tree.CanonicalTree;
import synod.service.zookeeper.tree.Znode;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.ClientScript;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;
import synod.zab.Zxid;

/**
 * Each client creates one znode after the other, and an ephemeral for each session. After the faults, every acknowledged
 * znode must exist on every server, and all trees are equal. The znodes are never deleted, so the servers need room for all of them.
 */
public final class AcknowledgedWrites implements Workload {
    /** The name of the count of acknowledged znodes. */
    public static final String ACKNOWLEDGED = "znode acknowledged";

    private static final long SECOND = 1_000_000_000L;
    private static final int PATIENCE_SECONDS = 20;

    private final List<Writer> writers = new ArrayList<>();
    private boolean isQuiet;

    @Override
    public void onCreated(World world) {
        for (SimClient client : world.clients()) {
            if (!client.isReader()) {
                Writer writer = new Writer(world, client);
                writers.add(writer);
                client.script().offer(1, (key, name) -> writer.create("/" + name));
                client.script().listen(writer);
            }
        }
    }

    /** Runs the world. Returns true if all servers except one serve within 20 s, and every client writes. */
    boolean serveSoon(World world, @Nullable SimServer except) {
        writers.forEach(writer -> writer.recent = 0);
        for (int tenths = 0; tenths < 10 * PATIENCE_SECONDS; tenths++) {
            world.runUntil(world.now() + SECOND / 10);
            if (world.nodes().stream().allMatch(server -> server == except || server.isServing())
                    && writers.stream().allMatch(writer -> writer.recent > 1)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void onHealed(World world) {
        world.nodes().forEach(SimServer::start);
        if (!serveSoon(world, null)) {
            throw new ViolationException(
                    "not all servers and clients work after " + PATIENCE_SECONDS + " s without faults");
        }
        isQuiet = true;
        world.runUntil(world.now() + 2 * SECOND);
        world.await("all servers serve the same transactions", PATIENCE_SECONDS * SECOND, () -> isAtRest(world));
        SimServer first = world.nodes().get(0);
        long digest = digestOf(first);
        for (SimServer server : world.nodes()) {
            requireAll(server);
            if (digestOf(server) != digest) {
                throw new ViolationException(server + " and " + first + " have different trees");
            }
        }
        isQuiet = false;
    }

    /** The session that a client has given up can expire at any time. */
    private static boolean isAtRest(World world) {
        return world.nodes().stream().allMatch(SimServer::isServing)
                && world.nodes().stream()
                                .map(server -> nodeOf(server).appliedSlot())
                                .distinct()
                                .count()
                        == 1;
    }

    private static Node nodeOf(SimServer server) {
        return Objects.requireNonNull(server.node());
    }

    private static long digestOf(SimServer server) {
        return CanonicalTree.of(nodeOf(server).tree(), 0).digest();
    }

    private void requireAll(SimServer server) {
        Node node = nodeOf(server);
        Znode found = new Znode();
        for (Writer writer : writers) {
            List<String> wanted = new ArrayList<>(writer.acknowledged);
            if (writer.ephemeral != null) {
                wanted.add(writer.ephemeral);
            }
            for (String path : wanted) {
                if (!node.tree().find(SimRequests.bytes(path), found)) {
                    throw new ViolationException(server + " has lost " + path);
                }
            }
        }
        for (long owner : node.tree().ephemeralOwners()) {
            if (!node.sessions().contains(owner)) {
                throw new ViolationException(server + " has an ephemeral znode without a session");
            }
        }
    }

    private final class Writer implements ClientScript.Listener, ReplyHandler {
        private final World world;
        private final SimClient client;
        private final List<String> acknowledged = new ArrayList<>();

        /** The ephemeral znode; null if the present session has none. */
        private @Nullable String ephemeral;

        private @Nullable String pending;
        private boolean isPendingEphemeral;
        private long lastZxid;
        private int recent;

        Writer(World world, SimClient client) {
            this.world = world;
            this.client = client;
        }

        void create(String path) {
            if (pending == null && !isQuiet) {
                pending = path;
                // A local session may be unable to have an ephemeral.
                isPendingEphemeral = ephemeral == null && !isPendingEphemeral;
                CreateMode mode = isPendingEphemeral ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT;
                client.send(new ClientRequest.Write(SimRequests.create(path, "", mode)), this);
            }
        }

        @Override
        public void onReply(ReplyDecoder reply) {
            String path = Objects.requireNonNull(pending);
            pending = null;
            if (reply.error() != 0) {
                requireReason(path, reply.error());
                return;
            }
            if (reply.zxid() <= lastZxid) {
                throw SwitchRule.ZXIDS_GROW.broken(
                        client + " sees " + Zxid.text(reply.zxid()) + " after " + Zxid.text(lastZxid));
            }
            lastZxid = reply.zxid();
            if (isPendingEphemeral) {
                ephemeral = path;
            } else {
                acknowledged.add(path);
                recent++;
                world.count(ACKNOWLEDGED);
            }
        }

        /** Each path is new, so NodeExists would show a write that was carried out twice. */
        private void requireReason(String path, int error) {
            boolean needsGlobalSession = isPendingEphemeral && error == ErrorCode.EPHEMERAL_ON_LOCAL_SESSION.code();
            if (!needsGlobalSession
                    && error != ErrorCode.SESSION_EXPIRED.code()
                    && error != ErrorCode.SESSION_MOVED.code()) {
                throw new ViolationException(client + " gets the error " + error + " for the new znode " + path);
            }
        }

        @Override
        public void onLost() {
            pending = null;
        }

        @Override
        public void onSessionEnded(long session) {
            ephemeral = null;
        }
    }
}
