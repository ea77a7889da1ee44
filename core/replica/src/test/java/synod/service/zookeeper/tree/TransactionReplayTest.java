package synod.service.zookeeper.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.access.Caller;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.tree.Txn;

/** Tests that repeated transactions give the same tree, as after a snapshot that ZooKeeper wrote during changes. */
class TransactionReplayTest {
    private static final long SESSION = 9;

    /** Copies the znodes as ZooKeeper does: each znode at another time, a parent together with the names of its children. */
    private static final class FuzzyCopy {
        private final Tree from;
        private final List<Bytes> waiting = new ArrayList<>(List.of(Bytes.EMPTY));
        private final TreeImport to = new TreeImport();
        private final Znode node = new Znode();

        FuzzyCopy(Tree from) {
            this.from = from;
        }

        /** Copies one more znode, if it still exists. Returns false after the last one. */
        boolean step() throws MalformedBytesException {
            if (waiting.isEmpty()) {
                return false;
            }
            Bytes path = waiting.remove(waiting.size() - 1);
            if (from.find(path, node)) {
                to.add(new StoredZnode(
                        path,
                        node.data(),
                        node.acl(),
                        node.czxid(),
                        node.mzxid(),
                        node.ctime(),
                        node.mtime(),
                        node.version(),
                        (node.cversion() + node.numChildren()) / 2,
                        node.aversion(),
                        node.ephemeralOwner(),
                        node.pzxid()));
                String prefix = new String(path.toArray(), java.nio.charset.StandardCharsets.UTF_8);
                node.children((array, offset, length) -> waiting.add(Paths.of(
                        prefix + "/" + new String(array, offset, length, java.nio.charset.StandardCharsets.UTF_8))));
            }
            return true;
        }
    }

    private static Txn next(Tree tree, SplittableRandom random, long zxid) {
        OutstandingChanges none = new OutstandingChanges(tree);
        String path = "/" + (char) ('a' + random.nextInt(3)) + (random.nextBoolean() ? "" : "/" + random.nextInt(2));
        CreateMode mode = random.nextInt(4) == 0 ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT;
        Bytes data = Bytes.wrap(new byte[random.nextInt(3)]);
        Request request = switch (random.nextInt(6)) {
            case 0, 1 -> new Request.Create(Paths.of(path), data, Acl.OPEN, mode, true);
            case 2, 3 -> new Request.Delete(Paths.of(path), -1);
            case 4 -> new Request.SetData(Paths.of(path), data, -1);
            default -> new Request.SetAcl(Paths.of(path), Acl.OPEN, -1);
        };
        Caller caller = new Caller(SESSION, List.of());
        return random.nextInt(20) == 0
                ? tree.prepareCloseSession(none, SESSION, zxid, zxid)
                : tree.prepare(none, request, caller, zxid, zxid);
    }

    @Test
    void snapshotDuringChangesAndAllLaterTransactionsGiveTheSameTree() throws Exception {
        for (int seed = 0; seed < 2_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Tree original = new Tree();
            long zxid = 0;
            for (int i = 0; i < 20; i++) {
                zxid++;
                original.apply(next(original, random, zxid), new Changes());
            }
            long start = zxid;
            FuzzyCopy copy = new FuzzyCopy(original);
            List<Txn> later = new ArrayList<>();
            boolean isCopying = true;
            while (isCopying) {
                isCopying = copy.step();
                for (int i = random.nextInt(4); i > 0; i--) {
                    zxid++;
                    Txn txn = next(original, random, zxid);
                    later.add(txn);
                    original.apply(txn, new Changes());
                }
            }
            Tree restored = copy.to.finish(start);
            TransactionReplay replay = new TransactionReplay(restored);
            later.forEach(txn -> replay.apply(txn, new Changes()));
            assertThat(restored.contentDigest()).as("seed " + seed).isEqualTo(original.contentDigest());
            assertThat(restored.nodeCount()).isEqualTo(original.nodeCount());
        }
    }
}
