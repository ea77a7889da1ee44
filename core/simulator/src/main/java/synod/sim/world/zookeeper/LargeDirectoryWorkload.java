package synod.sim.world.zookeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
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
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;

/**
 * A znode gets so many children that their table has several pages, and loses them again. Each multi also raises the version of the
 * parent, so the version tells which children a server must list, also after a snapshot.
 */
public final class LargeDirectoryWorkload implements Workload {
    private static final String PARENT = "/wide";
    private static final Bytes PATH = SimRequests.bytes(PARENT);

    /** The children in one multi, which must fit into the shortest frame of a world. */
    private static final int BATCH = 25;

    private static final int BATCHES = 24;
    private static final int BATCHES_IN_A_ROW = 6;

    @Override
    public void onCreated(World world) {
        SimClient client = world.clients().get(0);
        client.script().offer(3, (key, value) -> list(world, client));
    }

    private static List<String> names(int fromBatch, int toBatch) {
        return IntStream.range(fromBatch * BATCH, toBatch * BATCH)
                .mapToObj(Integer::toString)
                .sorted()
                .toList();
    }

    private static void list(World world, SimClient client) {
        client.send(new ClientRequest.GetChildren(PATH, false, true), reply -> {
            if (reply.error() == ErrorCode.NO_NODE.code()) {
                client.send(
                        new ClientRequest.Write(SimRequests.create(PARENT, "", CreateMode.PERSISTENT)),
                        ReplyHandler.NONE);
            } else if (reply.error() == 0) {
                List<String> names = reply.readList(ReplyDecoder::readString).stream()
                        .sorted()
                        .toList();
                int version = reply.readStat().version();
                world.judge(Check.LARGE_DIRECTORY);
                if (!names.equals(names(Math.max(0, version - BATCHES), Math.min(version, BATCHES)))) {
                    throw new ViolationException(client + " lists at version " + version + " the children " + names);
                }
                change(client, version, Math.min(version + BATCHES_IN_A_ROW, 2 * BATCHES));
            }
        });
    }

    private static void change(SimClient client, int version, int endVersion) {
        if (version == endVersion) {
            return;
        }
        List<Request> parts = new ArrayList<>(List.of(SimRequests.setData(PARENT, "", version)));
        for (String name : names(version % BATCHES, version % BATCHES + 1)) {
            String path = PARENT + "/" + name;
            parts.add(
                    version < BATCHES ? SimRequests.create(path, "", CreateMode.PERSISTENT) : SimRequests.delete(path));
        }
        client.send(new ClientRequest.Write(new Request.Multi(parts)), reply -> {
            if (reply.error() != 0) {
                return;
            }
            List<Integer> errors = reply.readMulti().stream()
                    .map(ReplyDecoder.PartResult::error)
                    .toList();
            List<Integer> ofChildren = errors.subList(1, errors.size());
            if (ofChildren.contains(ErrorCode.NO_NODE.code()) || ofChildren.contains(ErrorCode.NODE_EXISTS.code())) {
                throw new ViolationException(client + " finds other children than those of version " + version);
            }
            if (errors.stream().allMatch(error -> error == 0)) {
                change(client, version + 1, endVersion);
            }
        });
    }
}
