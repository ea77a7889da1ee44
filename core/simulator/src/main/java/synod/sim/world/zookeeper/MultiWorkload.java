package synod.sim.world.zookeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import synod.kernel.MalformedBytesException;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.tree.Stat;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;

/**
 * Each multi changes all znodes of one group, and some have a part that must fail. So a read of the group finds equal
 * znodes, and never the value of a failed multi.
 */
public final class MultiWorkload implements Workload {
    private static final List<String> GROUP = List.of("/multi0", "/multi1", "/multi2");
    private static final String DOOMED = "doomed";

    private record Content(String data, int version, long czxid, long mzxid) {
        static Content read(ReplyDecoder reply) throws MalformedBytesException {
            String data = reply.readString();
            Stat stat = reply.readStat();
            return new Content(data, stat.version(), stat.czxid(), stat.mzxid());
        }
    }

    @Override
    public void onCreated(World world) {
        for (SimClient client : world.clients()) {
            client.script().offer(1, (key, value) -> read(world, client, 0));
            if (!client.isReader()) {
                client.script().offer(2, (key, value) -> write(world, client, key == 0 ? DOOMED : value));
            }
        }
    }

    private static void write(World world, SimClient client, String value) {
        SplittableRandom random = client.script().random();
        Function<String, Request> change = switch (random.nextInt(value.equals(DOOMED) ? 4 : 3)) {
            case 3 -> SimRequests::delete;
            case 0 -> path -> SimRequests.create(path, value, CreateMode.PERSISTENT);
            default -> path -> SimRequests.setData(path, value, -1);
        };
        List<Request> parts = new ArrayList<>(GROUP.stream().map(change).toList());
        if (value.equals(DOOMED)) {
            parts.add(1 + random.nextInt(parts.size()), new Request.Check(SimRequests.bytes("/never"), -1));
        }
        client.send(new ClientRequest.Write(new Request.Multi(parts)), reply -> {
            if (reply.error() != 0) {
                return;
            }
            List<Integer> errors = reply.readMulti().stream()
                    .map(ReplyDecoder.PartResult::error)
                    .toList();
            List<Integer> fromCause =
                    errors.stream().dropWhile(error -> error == 0).toList();
            boolean areLaterSkipped =
                    fromCause.stream().skip(1).allMatch(error -> error == ErrorCode.RUNTIME_INCONSISTENCY.code());
            world.judge(Check.ATOMIC_MULTI);
            if (errors.size() != parts.size() || !areLaterSkipped || (fromCause.isEmpty() && value.equals(DOOMED))) {
                throw new ViolationException(client + " gets the errors " + errors + " for " + parts);
            }
            if (!fromCause.isEmpty() && errors.get(0) == 0) {
                world.count("multi rolled back");
            }
            read(world, client, fromCause.isEmpty() ? reply.zxid() : 0);
        });
    }

    /** @param writtenZxid of the successful multi before this read, or 0 */
    private static void read(World world, SimClient client, long writtenZxid) {
        // A missing znode has another encoding in a multi read after another workload has read the flags of ClickHouse
        // Keeper.
        client.send(new ClientRequest.Exists(SimRequests.bytes(GROUP.get(0)), false), reply -> {
            if (reply.error() == 0) {
                readAll(world, client, writtenZxid);
            } else if (reply.error() == ErrorCode.NO_NODE.code() && writtenZxid != 0) {
                throw new ViolationException(client + " misses the group after its write with zxid " + writtenZxid);
            }
        });
    }

    private static void readAll(World world, SimClient client, long writtenZxid) {
        List<ClientRequest.Read> reads = GROUP.stream()
                .<ClientRequest.Read>map(path -> new ClientRequest.GetData(SimRequests.bytes(path), false))
                .toList();
        client.send(new ClientRequest.MultiRead(reads), reply -> {
            if (reply.error() != 0) {
                return;
            }
            List<Optional<Content>> group = reply.readMultiRead(Content::read);
            world.judge(Check.ATOMIC_MULTI);
            if (group.stream().distinct().count() != 1
                    || group.get(0)
                            .filter(one -> one.data.equals(DOOMED) || one.mzxid < writtenZxid)
                            .isPresent()) {
                throw new ViolationException(client + " reads " + group + " after its write with zxid " + writtenZxid);
            }
        });
    }
}
