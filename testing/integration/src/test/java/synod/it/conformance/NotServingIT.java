package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Tests of the four-letter commands on a server without a quorum: item 202. */
@Tag("full")
@ParameterizedClass
@MethodSource("synod.it.conformance.ConformanceTestCase#ensembles")
class NotServingIT extends ConformanceTestCase {
    private static final String TEXT = "This ZooKeeper instance is not currently serving requests\n";

    NotServingIT(Shape shape) {
        super(shape);
    }

    @Test
    void item202SomeCommandsWorkWithoutAQuorum() {
        List<ServerProcess> servers = cluster.servers();
        ServerProcess last = servers.get(2);
        servers.get(0).kill();
        servers.get(1).kill();
        await("the server stops serving clients")
                .until(() -> last.ask("srvr").orElse("").equals(TEXT));
        for (String word : List.of("stat", "cons", "conf", "crst", "srst", "dirs", "dump", "wchs", "wchc", "wchp")) {
            assertThat(last.ask(word)).as(word).contains(TEXT);
        }
        // Synod also returns metrics without a quorum, see MonitoringIT.
        assertThat(last.ask("mntr").orElse(""))
                .contains(shape().product() == Product.APACHE ? TEXT : "zk_server_state\tlooking\n");
        // ZooKeeper omits the line break here.
        assertThat(last.ask("hash").orElse("")).startsWith(TEXT.strip());
        assertThat(last.ask("ruok")).contains("imok");
        assertThat(last.ask("isro")).contains("null");
        assertThat(last.ask("gtmk")).contains("306");
        assertThat(last.ask("envi").orElse("")).startsWith("Environment:\nzookeeper.version=");
        cluster.startAll();
        cluster.awaitServing();
    }
}
