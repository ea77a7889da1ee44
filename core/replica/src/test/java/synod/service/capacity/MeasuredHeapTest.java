package synod.service.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.watch.Watches;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.WatchKind;

/** Compares the charges with the heap that a full collection leaves. A charge must neither waste room nor be too low. */
@Tag("full")
final class MeasuredHeapTest {
    private static long liveBytes() {
        // Some collectors leave dead objects in place in three of four collections.
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }

    private static void run(Tree tree, long session, Request request) {
        Reply reply = tree.execute(request, new Caller(session, List.of()), tree.lastZxid() + 1, 1, new Changes());
        assertThat(reply).isNotInstanceOf(Reply.Failed.class);
    }

    private static Request create(Bytes path, Bytes data, CreateMode mode) {
        return new Request.Create(path, data, Acl.OPEN, mode, false);
    }

    @ParameterizedTest
    @CsvSource({
        "150000, 0, PERSISTENT, 1000, 1",
        "100000, 100, PERSISTENT, 100000, 1",
        "60000, 100, PERSISTENT, 1, 1",
        "60000, 100, PERSISTENT, 5, 1",
        "20000, 1000, PERSISTENT, 1000, 1",
        "1000, 20000, PERSISTENT, 1000, 1",
        "60000, 100, CONTAINER, 1000, 1",
        "60000, 100, EPHEMERAL, 1000, 1",
        "60000, 100, EPHEMERAL, 1000, 60000"
    })
    void znodes(int count, int valueBytes, CreateMode mode, int siblings, int sessions) {
        Bytes value = Bytes.wrap(new byte[valueBytes]);
        Tree tree = new Tree();
        long before = liveBytes();
        for (int i = 0; i < count; i++) {
            String parent = "/parent" + i / siblings;
            if (i % siblings == 0) {
                run(tree, 1, create(Paths.of(parent), Bytes.EMPTY, CreateMode.PERSISTENT));
            }
            Bytes path = Paths.of(parent + "/" + "n".repeat(1 + i % 8) + i);
            run(tree, 1_000 + i % sessions, create(path, value, mode));
            run(tree, 1, new Request.SetData(path, value, -1));
        }
        double measured = (double) (liveBytes() - before);
        assertThat(tree.memoryBytes() / measured).isBetween(0.96, 1.1);
    }

    @ParameterizedTest
    @CsvSource({"150000, 60, 1", "200000, 12, 1", "10000, 2000, 1", "100000, 60, 2", "2000, 60, 500"})
    void watches(int paths, int length, int connections) {
        Watches watches = new Watches();
        long before = liveBytes();
        for (int connection = 1; connection <= connections; connection++) {
            for (int i = 0; i < paths; i++) {
                String name = "/" + i;
                watches.add(WatchKind.DATA, Paths.of(name + "w".repeat(length - name.length())), connection);
            }
        }
        double measured = (double) (liveBytes() - before);
        // The charge includes stale entries in the lists of the connections, and this test has none.
        assertThat(watches.memoryBytes() / measured).isBetween(1.0, connections == 1 ? 1.15 : 1.5);
    }
}
