package synod.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import synod.testkit.ServerProcess;

/** Fills the heap of servers with znodes. */
public final class Filling {
    /** The collector of {@code bin/synod}. A server without memory ends, as it does there. */
    public static final List<String> JAVA_OPTIONS =
            List.of("-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError");

    public static final int VALUE_BYTES = 5_000;

    private static final int BATCH = 50;

    private Filling() {}

    /** Creates children of the root until their values have this length together, or until a write is refused. Returns their number. */
    public static int fill(ZooKeeper zk, long maxBytes) throws InterruptedException {
        int count = 0;
        byte[] value = new byte[VALUE_BYTES];
        for (; (long) count * VALUE_BYTES < maxBytes; count += BATCH) {
            List<Op> creates = new ArrayList<>();
            for (int i = 0; i < BATCH; i++) {
                creates.add(Op.create("/n" + (count + i), value, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            }
            try {
                zk.multi(creates);
            } catch (KeeperException e) {
                assertThat(e.code()).isEqualTo(KeeperException.Code.QUOTAEXCEEDED);
                break;
            }
        }
        return count;
    }

    /** Returns a figure of {@code mntr}, or -1 while the server has none. */
    public static long figure(ServerProcess server, String name) {
        return server.ask("mntr")
                .orElse("")
                .lines()
                .filter(line -> line.startsWith("zk_" + name + "\t"))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf('\t') + 1)))
                .findFirst()
                .orElse(-1);
    }
}
