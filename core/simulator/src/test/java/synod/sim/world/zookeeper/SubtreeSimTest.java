package synod.sim.world.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.sim.host.ViolationException;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.upgrade.UpgradeWorkload;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.KeeperFlag;
import synod.wire.zookeeper.ReplyDecoder;

/**
 * Clients create and delete one subtree with the operations of ClickHouse Keeper, through faults and a rolling upgrade. No client may see
 * a part of the subtree, and a server must know each operation that it has announced.
 */
@Tag("full")
final class SubtreeSimTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int SEEDS = 6;
    private static final List<String> PATHS = List.of("/subtree", "/subtree/a", "/subtree/a/b");
    private static final Bytes ROOT = SimRequests.bytes(PATHS.get(0));

    private int wholeLists;
    private int deletes;
    private int withoutWrites;

    @Test
    void subtreeIsWholeOrGone() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            WorldSettings settings = new WorldSettings(0, 3, 25 * SECOND, 60 * SECOND, 30, true, true);
            WorldResult result =
                    WorldRun.run(settings, seed, null, new Subtrees(), new UpgradeWorkload(new SplittableRandom(seed)));
            assertThat(result.failure()).as("seed %d", seed).isNull();
        }
        assertThat(List.of(wholeLists, deletes, withoutWrites)).allMatch(count -> count > 0);
    }

    private final class Subtrees implements Workload {
        @Override
        public void onCreated(World world) {
            for (SimClient client : world.clients()) {
                client.script().offer(2, (key, value) -> list(client));
                if (!client.isReader()) {
                    client.script().offer(3, (key, value) -> writeIfAnnounced(client));
                }
            }
        }
    }

    private void list(SimClient client) {
        client.send(new ClientRequest.ListDescendants(ROOT, 9), reply -> {
            if (reply.error() == 0) {
                List<String> paths = reply.readList(ReplyDecoder::readString);
                if (!paths.equals(PATHS.subList(1, PATHS.size()))) {
                    throw new ViolationException("a client sees only " + paths);
                }
                wholeLists++;
            }
        });
    }

    private void writeIfAnnounced(SimClient client) {
        client.send(new ClientRequest.GetData(SimRequests.bytes(KeeperFlag.PATH), false), reply -> {
            if (reply.error() != 0) {
                return;
            }
            if (KeeperFlag.decode(Objects.requireNonNull(reply.readBuffer())).contains(KeeperFlag.REMOVE_RECURSIVE)) {
                write(client, client.script().random().nextBoolean());
            } else {
                withoutWrites++;
            }
        });
    }

    private void write(SimClient client, boolean isDelete) {
        List<Request> creates = PATHS.stream()
                .<Request>map(path -> new Request.CreateIfMissing(
                        (Request.Create) SimRequests.create(path, "", CreateMode.PERSISTENT)))
                .toList();
        Request request = isDelete ? new Request.DeleteRecursive(ROOT, PATHS.size()) : new Request.Multi(creates);
        client.send(new ClientRequest.Write(request), reply -> {
            ErrorCode code = ErrorCode.of(reply.error());
            if (code == ErrorCode.UNIMPLEMENTED || code == ErrorCode.MARSHALLING_ERROR || code == ErrorCode.NOT_EMPTY) {
                throw new ViolationException(request + " has failed with " + code);
            }
            deletes += isDelete && code == ErrorCode.OK ? 1 : 0;
        });
    }
}
