package synod.sim.world.zookeeper;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.tree.Stat;
import synod.tree.WatchKind;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ClientRequest.ChildFilter;
import synod.wire.zookeeper.ReplyDecoder;

/**
 * Clients change the children of one znode, and read them in all ways of ZooKeeper and ClickHouse Keeper. Replies with the same zxid
 * show the same state, so they must agree. The clients also set, find and remove a watch there.
 */
public final class ListingWorkload implements Workload {
    private static final String PARENT = "/listed";
    private static final Bytes PATH = SimRequests.bytes(PARENT);

    /** A watch on this missing znode never fires. */
    private static final Bytes QUIET = SimRequests.bytes("/listed-never");

    /** The children after a zxid. The data of each one is its name. */
    private record Listing(long zxid, Map<String, Stat> children) {
        List<String> names(Predicate<Stat> isWanted) {
            return children.entrySet().stream()
                    .filter(child -> isWanted.test(child.getValue()))
                    .map(Map.Entry::getKey)
                    .toList();
        }
    }

    @Override
    public void onCreated(World world) {
        for (SimClient client : world.clients()) {
            client.script().offer(1, (key, value) -> list(world, client));
            client.script().offer(1, (key, value) -> watch(world, client, key));
            if (!client.isReader()) {
                client.script().offer(2, (key, value) -> change(client, String.valueOf(key)));
            }
        }
    }

    private static void change(SimClient client, String name) {
        String path = PARENT + "/" + name;
        Request request = switch (client.script().random().nextInt(3)) {
            case 0 -> SimRequests.create(path, name, CreateMode.PERSISTENT);
            case 1 -> SimRequests.create(path, name, CreateMode.EPHEMERAL);
            default -> SimRequests.delete(path);
        };
        client.send(new ClientRequest.Write(request), reply -> {
            if (request instanceof Request.Create && reply.error() == ErrorCode.NO_NODE.code()) {
                client.send(
                        new ClientRequest.Write(SimRequests.create(PARENT, "", CreateMode.PERSISTENT)),
                        ReplyHandler.NONE);
            }
        });
    }

    private static void list(World world, SimClient client) {
        client.send(new ClientRequest.ListChildren(PATH, false, ChildFilter.ALL, true, true, true), reply -> {
            if (reply.error() != 0) {
                return;
            }
            List<String> names = reply.readList(ReplyDecoder::readString);
            int count = reply.readStat().numChildren();
            List<Stat> stats = reply.readList(ReplyDecoder::readStat);
            List<String> data = reply.readList(ReplyDecoder::readString);
            require(
                    world,
                    count == names.size() && count == stats.size() && data.equals(names),
                    client + " lists " + names + " with " + data);
            Map<String, Stat> children = new TreeMap<>();
            IntStream.range(0, count).forEach(i -> children.put(names.get(i), stats.get(i)));
            readAgain(world, client, new Listing(reply.zxid(), children));
        });
    }

    private static void readAgain(World world, SimClient client, Listing listing) {
        List<String> all = listing.names(stat -> true);
        switch (client.script().random().nextInt(5)) {
            case 0 ->
                compare(
                        world,
                        client,
                        listing.zxid,
                        new ClientRequest.GetAllChildrenNumber(PATH),
                        reply -> reply.readInt() == all.size());
            case 1 ->
                compare(
                        world,
                        client,
                        listing.zxid,
                        new ClientRequest.GetChildren(PATH, false, false),
                        reply -> names(reply).equals(all));
            case 2 ->
                compare(
                        world,
                        client,
                        listing.zxid,
                        filtered(ChildFilter.EPHEMERAL),
                        reply -> names(reply).equals(listing.names(stat -> stat.ephemeralOwner() != 0)));
            case 3 ->
                compare(
                        world,
                        client,
                        listing.zxid,
                        filtered(ChildFilter.NOT_EPHEMERAL),
                        reply -> names(reply).equals(listing.names(stat -> stat.ephemeralOwner() == 0)));
            default -> {
                List<String> own = listing.names(stat -> stat.ephemeralOwner() == client.session());
                compare(
                        world,
                        client,
                        listing.zxid,
                        new ClientRequest.GetEphemerals(SimRequests.bytes(PARENT + "/")),
                        reply -> names(reply).equals(own));
            }
        }
    }

    private static ClientRequest filtered(ChildFilter filter) {
        return new ClientRequest.ListChildren(PATH, false, filter, false, false, false);
    }

    private static List<String> names(ReplyDecoder reply) throws MalformedBytesException {
        return reply.readList(ReplyDecoder::readString).stream()
                .map(path -> path.substring(path.lastIndexOf('/') + 1))
                .sorted()
                .toList();
    }

    private static void compare(
            World world, SimClient client, long zxid, ClientRequest request, ReplyDecoder.Element<Boolean> agrees) {
        client.send(request, reply -> {
            if (reply.error() == 0 && reply.zxid() == zxid) {
                require(
                        world,
                        agrees.read(reply),
                        client + " gets other children for " + request + " at the same zxid");
            }
        });
    }

    /** The requests are sent together, so that those of the next call cannot come between them. */
    private static void watch(World world, SimClient client, int key) {
        WatchKind kind = key == 0 ? WatchKind.PERSISTENT : key == 1 ? WatchKind.PERSISTENT_RECURSIVE : WatchKind.DATA;
        boolean[] isSet = {false};
        client.send(
                kind == WatchKind.DATA
                        ? new ClientRequest.Exists(QUIET, true)
                        : new ClientRequest.AddWatch(QUIET, kind == WatchKind.PERSISTENT_RECURSIVE),
                reply -> isSet[0] = reply.error() == 0 || reply.error() == ErrorCode.NO_NODE.code());
        client.send(
                new ClientRequest.RemoveWatches(QUIET, key == 3 ? WatchKind.ANY : kind),
                reply -> require(
                        world,
                        !isSet[0] || reply.error() != ErrorCode.NO_WATCHER.code(),
                        client + " has lost a watch"));
        client.send(
                new ClientRequest.CheckWatches(QUIET, kind),
                reply -> require(world, reply.error() != 0, client + " still has a watch that it has removed"));
    }

    private static void require(World world, boolean holds, String otherwise) {
        world.judge(Check.LISTINGS);
        if (!holds) {
            throw new ViolationException(otherwise);
        }
    }
}
