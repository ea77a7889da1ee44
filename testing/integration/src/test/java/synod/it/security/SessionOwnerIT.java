package synod.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.proto.ConnectResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.feature.migration.SeedCommand;
import synod.it.cluster.Backup;
import synod.it.cluster.RawClient;
import synod.testkit.Cluster;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** A server that begins with older data, or with none, tells the clients of the lost data that their sessions have expired. */
@Tag("full")
final class SessionOwnerIT {
    private static final int TIMEOUT = 600_000;

    @TempDir
    private Path scratch;

    private static ConnectResponse open(ServerProcess server) throws IOException {
        try (RawClient client = new RawClient(server)) {
            return client.handshake(TIMEOUT);
        }
    }

    private static boolean continues(ServerProcess server, ConnectResponse session) throws IOException {
        try (RawClient client = new RawClient(server)) {
            return client.handshake(TIMEOUT, session.getSessionId(), session.getPasswd())
                            .getTimeOut()
                    > 0;
        }
    }

    @Test
    void noClientGetsTheSessionOfAnotherOne() throws Exception {
        int port = Ports.free();
        List<String> settings = new ArrayList<>(Backup.settings(port));
        settings.add("maxSessionTimeout=" + TIMEOUT);
        try (Cluster cluster = Cluster.start(new Shape(Product.SYNOD, 1), 500, settings)) {
            ServerProcess server = cluster.servers().get(0);
            ConnectResponse saved = open(server);
            Path backup = Backup.take(port, scratch.resolve("backup"));
            ConnectResponse afterBackup = open(server);

            server.kill();
            server.wipe();
            Path data = server.folder().resolve("data");
            SeedCommand.seed(backup, data, data);
            cluster.startAndWait();
            ConnectResponse afterSeed = open(server);
            assertThat(afterSeed.getSessionId()).isNotEqualTo(afterBackup.getSessionId());
            assertThat(afterSeed.getPasswd()).isNotEqualTo(afterBackup.getPasswd());
            assertThat(continues(server, afterBackup)).isFalse();
            // The session is revoked, so it gets no answer until it has expired.
            assertThatThrownBy(() -> continues(server, saved)).isInstanceOf(IOException.class);

            server.kill();
            server.wipe();
            cluster.startAndWait();
            ConnectResponse afterWipe = open(server);
            assertThat(afterWipe.getSessionId()).isNotEqualTo(saved.getSessionId());
            assertThat(afterWipe.getPasswd()).isNotEqualTo(saved.getPasswd());
            assertThat(continues(server, saved)).isFalse();
            assertThat(continues(server, afterWipe)).isTrue();
        }
    }
}
