package synod.sim.world.zookeeper;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import synod.kernel.Bytes;
import synod.sim.host.ViolationException;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.KeeperFlag;
import synod.wire.zookeeper.ReplyDecoder;

/**
 * Clients create and delete one subtree with the operations of ClickHouse Keeper. No client may see a part of the subtree, and a server
 * must know each operation that it has announced. Like ClickHouse, the clients use ZooKeeper's writes until then.
 */
public final class SubtreeWorkload implements Workload {
    private static final List<String> PATHS = List.of("/subtree", "/subtree/a", "/subtree/a/b");
    private static final List<String> BOTTOM_UP = List.of(PATHS.get(2), PATHS.get(1), PATHS.get(0));
    private static final Bytes ROOT = SimRequests.bytes(PATHS.get(0));
    private static final Request DELETE_ALL = new Request.DeleteRecursive(ROOT, PATHS.size());

    private static final List<Request> ZOOKEEPER_WRITES =
            List.of(multi(creates()), multi(BOTTOM_UP.stream().map(SimRequests::delete)));

    private static final List<Request> KEEPER_WRITES = List.of(
            DELETE_ALL,
            DELETE_ALL,
            multi(creates().map(Request.CreateIfMissing::new)),
            multi(Stream.concat(Stream.of(new Request.CheckMissing(ROOT, -1)), creates())),
            multi(Stream.concat(Stream.of(DELETE_ALL), creates())),
            multi(BOTTOM_UP.stream().map(path -> new Request.TryDelete(SimRequests.bytes(path), -1))),
            // The root has children or is missing, so this must change nothing.
            new Request.TryDelete(ROOT, -1));

    private static Stream<Request.Create> creates() {
        return PATHS.stream().map(path -> (Request.Create) SimRequests.create(path, "", CreateMode.PERSISTENT));
    }

    private static Request multi(Stream<? extends Request> parts) {
        return new Request.Multi(parts.map(Request.class::cast).toList());
    }

    @Override
    public void onCreated(World world) {
        for (SimClient client : world.clients()) {
            client.script().offer(1, (key, value) -> list(world, client));
            if (!client.isReader()) {
                client.script().offer(2, (key, value) -> readFlagsAndWrite(world, client));
            }
        }
    }

    private static void list(World world, SimClient client) {
        client.send(new ClientRequest.ListDescendants(ROOT, PATHS.size()), reply -> {
            if (reply.error() == 0) {
                List<String> paths = reply.readList(ReplyDecoder::readString);
                if (!paths.equals(PATHS.subList(1, PATHS.size()))) {
                    throw new ViolationException(client + " sees only " + paths);
                }
                world.count("whole subtree listed");
            }
        });
    }

    private static void readFlagsAndWrite(World world, SimClient client) {
        client.send(new ClientRequest.GetData(SimRequests.bytes(KeeperFlag.PATH), false), reply -> {
            if (reply.error() != 0) {
                return;
            }
            if (KeeperFlag.decode(Objects.requireNonNull(reply.readBuffer())).contains(KeeperFlag.REMOVE_RECURSIVE)) {
                write(world, client, KEEPER_WRITES);
            } else {
                world.count("recursive delete not announced");
                write(world, client, ZOOKEEPER_WRITES);
            }
        });
    }

    private static void write(World world, SimClient client, List<Request> choices) {
        Request request = choices.get(client.script().random().nextInt(choices.size()));
        client.send(new ClientRequest.Write(request), reply -> {
            ErrorCode code = ErrorCode.of(reply.error());
            if (code == ErrorCode.UNIMPLEMENTED || code == ErrorCode.MARSHALLING_ERROR || code == ErrorCode.NOT_EMPTY) {
                throw new ViolationException(request + " has failed with " + code);
            }
            if (code == ErrorCode.OK && request.equals(DELETE_ALL)) {
                world.count("recursive delete");
            }
        });
    }
}
