package synod.sim.world.zookeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    private static final int CHILDREN_CHANGED = 4;
    private static final long MISSING = -1;

    /** Ends the path of a znode in the name of a watch of its children. */
    private static final String CHILDREN = "/";

    private final World world;
    private final SimClient client;
    private final String parent;

    /** For each watch, the zxid of the last change that its read has shown. */
    private final Map<String, Long> armed = new TreeMap<>();

    /** The same for watches that have fired on this connection. The next server may not have that change yet. */
    private final Map<String, Long> fired = new TreeMap<>();

    /** @param parent the beginning of all watched paths */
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

    void getChildren(String path, boolean watches) {
        client.send(new ClientRequest.GetChildren(SimRequests.bytes(path), watches, true), reply -> {
            if (reply.error() == 0) {
                reply.readList(ReplyDecoder::readString);
                onState(path + CHILDREN, reply.readStat().pzxid(), watches);
            } else if (reply.error() == ErrorCode.NO_NODE.code()) {
                onState(path + CHILDREN, MISSING, false);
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
        List<String> concerned = switch (type) {
            case CHILDREN_CHANGED -> List.of(path + CHILDREN);
            case DELETED -> List.of(path, path + CHILDREN);
            default -> List.of(path);
        };
        // After a reconnect, each of the two watches of a deleted znode gets an event of its own, as in ZooKeeper.
        boolean isSecond = type == DELETED && zxid < 0 && concerned.stream().allMatch(fired::containsKey);
        require(isSecond || concerned.stream().anyMatch(armed::containsKey), "gets an event without a watch of", path);
        for (String watch : concerned) {
            Long watched = armed.remove(watch);
            if (watched != null) {
                require((watched == MISSING) == (type == CREATED), "gets an event of type " + type + " for", path);
                fired.put(watch, watched);
            }
        }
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
        armed.forEach((watch, zxid) -> {
            if (watch.endsWith(CHILDREN)) {
                children.add(SimRequests.bytes(watch.substring(0, watch.length() - CHILDREN.length())));
            } else {
                (zxid == MISSING ? missing : data).add(SimRequests.bytes(watch));
            }
        });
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
