package synod.it.guarantees;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** A single server that mirrors an ensemble. */
final class MirrorSite implements AutoCloseable {
    private static final String NAME = "east";

    final Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 1), List.of());
    final ServerProcess server = cluster.servers().get(0);
    final AdminAccess admin;
    final AdminAccess source;

    /** @param source the servers of the source, which have not started yet */
    MirrorSite(AdminAccess source, Path folder) throws IOException, InterruptedException {
        this.source = source;
        this.admin = new AdminAccess(cluster, folder);
        Path logins = Files.createDirectories(server.folder().resolve("data/mirror-logins"));
        Files.writeString(logins.resolve(NAME), source.createToken("mirror"));
    }

    void start() throws IOException, InterruptedException {
        cluster.startAndWait();
        admin.run("mirror", "add", NAME, "--from", source.addresses());
    }

    /** Kills the server, so the next release must also read a relay log that was not closed. */
    void restart(Consumer<ServerProcess> install) {
        server.kill();
        install.accept(server);
        cluster.startAndWait();
    }

    void assertEqualsItsSource() {
        // The command fails while the mirror is behind.
        Await.await()
                .untilAsserted(
                        () -> assertThat(admin.run("mirror", "diff", NAME)).contains("No difference"));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
