package synod.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Undoes deletes on a server whose data has reached the limit of a heap of 256 MiB. */
@Tag("full")
@Timeout(600)
@ExtendWith(ClusterLogs.class)
final class FullServerUndoIT {
    private static final int MULTI_BYTES = 800_000;

    private final int port = Ports.free();
    private int valueBytes;
    private int perMulti;

    /** The values do not compress. */
    private byte[] value(int number) {
        byte[] value = new byte[valueBytes];
        new Random(number).nextBytes(value);
        return value;
    }

    /** Four of five multis go below {@code /main}. */
    private String path(int number) {
        return (number / perMulti % 5 == 0 ? "/rest/n" : "/main/n") + number;
    }

    private IntStream numbers(int multi) {
        return IntStream.range(multi * perMulti, (multi + 1) * perMulti);
    }

    /** Returns the number of multis that the server has taken. */
    private int fill(ZooKeeper zk) throws Exception {
        for (int multi = 0; ; multi++) {
            try {
                zk.multi(numbers(multi)
                        .mapToObj(i -> Op.create(path(i), value(i), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                        .toList());
            } catch (KeeperException.SystemErrorException full) {
                return multi;
            }
        }
    }

    private String restore(String path, long zxid) throws Exception {
        HttpResponse<String> answer = Http.at(port)
                .as(Backup.SUPER_USER)
                .send("POST", "/api/v1/restore" + path + "?limit=10000&at=0x" + Long.toHexString(zxid));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 750_000})
    void oneZnodeAndFourFifthsOfTheDataComeBack(int bytes) throws Exception {
        valueBytes = bytes;
        perMulti = MULTI_BYTES / (bytes + 100);
        try (Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 1), Backup.settings(port))) {
            cluster.servers()
                    .get(0)
                    .addJavaOptions(List.of("-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError"));
            ZooKeeper zk = Clients.connect(cluster.startAndWait().connectString());
            for (String path : List.of("/main", "/rest", "/one")) {
                zk.create(path, new byte[] {7}, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            int multis = fill(zk);
            int children = zk.exists("/main", false).getNumChildren();
            long full = zk.setData("/rest", new byte[] {8}, -1).getMzxid();
            assertThat((long) multis * perMulti * bytes).isGreaterThan(30L << 20);

            zk.delete("/one", -1);
            assertThatThrownBy(() -> zk.create("/one", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                    .isInstanceOf(KeeperException.SystemErrorException.class);
            restore("/one", full);
            assertThat(zk.getData("/one", false, null)).containsExactly(7);

            for (int multi = 0; multi < multis; multi++) {
                if (multi % 5 != 0) {
                    zk.multi(
                            numbers(multi).mapToObj(i -> Op.delete(path(i), -1)).toList());
                }
            }
            zk.delete("/main", -1);
            assertThat(restore("/main", full)).contains("\"create\":" + (children + 1));

            assertThat(zk.exists("/main", false).getNumChildren()).isEqualTo(children);
            for (int i = 0; i < multis * perMulti; i += 1 + perMulti / 7) {
                assertThat(zk.getData(path(i), false, null)).isEqualTo(value(i));
            }
            zk.close();
        }
    }
}
