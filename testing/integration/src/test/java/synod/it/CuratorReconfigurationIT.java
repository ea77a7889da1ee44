package synod.it;

import static synod.testkit.Await.await;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.imps.TestReconfiguration;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingCluster;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Runs the tests of {@code reconfig} from Curator's own test jar, with real servers in the place of its embedded ensemble. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class CuratorReconfigurationIT {
    /** The identity with which these tests log in. */
    private static final String SUPER_USER =
            "-Dzookeeper.DigestAuthenticationProvider.superDigest=curator-test:zghsj3JfJqK7DbWf0RQ1BgbJH9w=";

    @Nested
    class WithSynod extends TestReconfiguration {
        @Override
        public TestingCluster createAndStartCluster(int size) throws IOException {
            return start(new Shape(Product.SYNOD, size));
        }
    }

    @Nested
    class WithZooKeeper extends TestReconfiguration {
        @Override
        public TestingCluster createAndStartCluster(int size) throws IOException {
            return start(new Shape(Product.APACHE, size));
        }
    }

    private static TestingCluster start(Shape shape) throws IOException {
        Cluster cluster = Cluster.prepare(shape, List.of("reconfigEnabled=true", "maxSessionTimeout=60000"));
        List<InstanceSpec> specs = new ArrayList<>();
        for (ServerProcess server : cluster.servers()) {
            // Curator expects the client ports in the server lines.
            server.list(cluster.serverLines(
                    cluster.servers().stream().map(ServerProcess::id).toArray(Integer[]::new)));
            server.addJavaOptions(List.of(SUPER_USER));
            specs.add(new InstanceSpec(server.folder().toFile(), server.clientPort(), -1, -1, false, server.id()));
        }
        // Curator numbers the servers that the tests add with a counter, which must be above these.
        InstanceSpec.reset();
        specs.forEach(spec -> InstanceSpec.newInstanceSpec().getDataDirectory().deleteOnExit());
        if (shape.product() == Product.APACHE) {
            // The tests remove one of the first servers. If that is ZooKeeper's leader, the answer can get lost, and
            // Curator's repetition fails with BadVersion. The highest number wins an election in which it takes part.
            ServerProcess last = cluster.servers().get(shape.size() - 1);
            last.start();
            await("the last server").until(() -> last.ask("ruok").isPresent());
        }
        cluster.startAll();
        cluster.awaitServing();
        return new TestingCluster(specs) {
            @Override
            public void close() throws IOException {
                cluster.close();
                super.close();
            }
        };
    }
}
