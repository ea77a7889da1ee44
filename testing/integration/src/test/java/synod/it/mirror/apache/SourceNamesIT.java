package synod.it.mirror.apache;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.testkit.Product;
import synod.testkit.ServerProcess;

/** The name of a source has several addresses. */
@Tag("full")
class SourceNamesIT {
    private static final String DEAD = "127.0.0.99";

    @Test
    void linkTriesAllAddressesOfAName(@TempDir Path folder) throws Exception {
        try (NewEnsemble source = new NewEnsemble(Product.SYNOD, 1, folder);
                NewEnsemble mirror = new NewEnsemble(Product.SYNOD, 1, folder);
                Socket refusing = new Socket()) {
            ServerProcess server = mirror.cluster.servers().get(0);
            server.kill();
            Path hosts = Files.writeString(folder.resolve("hosts"), DEAD + " east\n127.0.0.1 east localhost\n");
            server.addJavaOptions(List.of("-Djdk.net.hosts.file=" + hosts));
            server.start();
            int port = source.adminPort(source.cluster.awaitLeader());
            refusing.bind(new InetSocketAddress(DEAD, port));

            assertThat(mirror.order("mirror add old --from east:" + port)).contains("io streaming");
        }
    }
}
