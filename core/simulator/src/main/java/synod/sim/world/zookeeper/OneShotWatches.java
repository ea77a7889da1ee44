package synod.sim.world.zookeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.ClientScript;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.World;
import synod.tree.ErrorCode;
import synod.tree.RearmedWatches;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;

/**
 * The one-shot watches of one client, which it sets again on each new connection. It judges the server only by its replies and events:
 * an event needs a watch and a change, and no read shows a change of a watched znode before its event.
 */
final class OneShotWatches implements ClientScript.Listener {
    private static final int CREATED = 1;
    private static final int DELETED = 2;
    private static final int DATA_CHANGED = 3;
    private static final int CHILDREN_CHANGED = 4;
    private static final long MISSING = -1;

    private final World world;
    private final SimClient client;
    private final String parent;

    /** For each watch, the zxid of the last change that its read has shown. */
    private final Map<String, Long> armed = new TreeMap<>();

    /** The same for watches that have fired on this connection. The next server may not have that change yet. */
    private final Map<String, Long> fired = new TreeMap<>();

    /** @param parent a znode that is never deleted. Only it gets watches of children, and only its children get watches of data */
    OneShotWatches(World world, SimClient client, String parent) {
        this.world = world;
        this.client = client;
        this.parent = parent;
    }

    void exists(String path, boolean watches) {
        client.send(new ClientRequest.Exists(SimRequests.bytes(path), watches), reply -> {
            if (reply.error() == 0 || reply.error() == ErrorCode.NO_NODE.code()) {
                onState(path, reply.error() == 0 ? reply.readStat().mzxid() : MISSING, watches);
            }
        });
    }

    void getData(String path, boolean watches) {
        client.send(new ClientRequest.GetData(SimRequests.bytes(path), watches), reply -> {
            if (reply.error() == 0) {
                reply.readBuffer();
                onState(path, reply.readStat().mzxid(), watches);
            } else if (reply.error() == ErrorCode.NO_NODE.code()) {
                onState(path, MISSING, false);
            }
        });
    }

    void getChildren(boolean watches) {
        client.send(new ClientRequest.GetChildren(SimRequests.bytes(parent), watches, true), reply -> {
            if (reply.error() == 0) {
                reply.readList(ReplyDecoder::readString);
                onState(parent, reply.readStat().pzxid(), watches);
            }
        });
    }

    private void onState(String path, long zxid, boolean watches) {
        Long watched = armed.get(path);
        if (watched != null) {
            require(watched == zxid, "reads a change before the event of", path);
        }
        Long former = fired.remove(path);
        if (former != null && former != MISSING) {
            require(former != zxid, "got an event without a change of", path);
        }
        if (watches) {
            armed.put(path, zxid);
        }
    }

    @Override
    public void onEvent(long zxid, int type, String path) {
        if (!path.startsWith(parent)) {
            return;
        }
        require(armed.containsKey(path), "gets an event without a watch of", path);
        long watched = Objects.requireNonNull(armed.remove(path));
        List<Integer> ofData = watched == MISSING ? List.of(CREATED) : List.of(DELETED, DATA_CHANGED);
        require(
                path.equals(parent) ? type == CHILDREN_CHANGED : ofData.contains(type),
                "gets an event of type " + type + " for",
                path);
        fired.put(path, watched);
        world.count(zxid < 0 ? "one-shot event after a reconnect" : "one-shot event");
    }

    @Override
    public void onConnected(long lastZxid) {
        fired.clear();
        if (armed.isEmpty()) {
            return;
        }
        List<Bytes> data = new ArrayList<>();
        List<Bytes> missing = new ArrayList<>();
        List<Bytes> children = new ArrayList<>();
        armed.forEach((path, zxid) ->
                (path.equals(parent) ? children : zxid == MISSING ? missing : data).add(SimRequests.bytes(path)));
        RearmedWatches lists = new RearmedWatches(data, missing, children, List.of(), List.of());
        client.send(new ClientRequest.SetWatches(lastZxid, lists, false), ReplyHandler.NONE);
    }

    @Override
    public void onSessionEnded(long session) {
        armed.clear();
    }

    private void require(boolean holds, String otherwise, String path) {
        world.judge(Check.ONE_SHOT_WATCH);
        if (!holds) {
            throw new ViolationException(client + " " + otherwise + " " + path);
        }
    }
}
