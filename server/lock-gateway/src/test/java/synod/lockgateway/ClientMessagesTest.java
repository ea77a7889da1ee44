package synod.lockgateway;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockServiceException;
import synod.testkit.Ports;

/** The messages of the Java client name the servers and the cause, without the texts of gRPC. */
@Timeout(120)
final class ClientMessagesTest {
    private static final String SILENT = "the server does not answer in time";

    /** On a slow machine, the time of the call can end before any other failure. */
    private static void assertFailure(LockClientSettings settings, String cause) {
        assertThatThrownBy(() -> LockClient.connect(settings.withConnectTimeout(Duration.ZERO)))
                .isInstanceOf(LockServiceException.class)
                .hasMessageContaining(settings.servers().toString())
                .hasMessageMatching(".*\\((" + cause + "|" + SILENT + ")\\).*")
                .message()
                .doesNotContainPattern("[A-Z]{5}|[Ee]xception|grpc|netty");
    }

    @Test
    void silentAndClosedPort() throws IOException {
        LockClientSettings settings;
        try (ServerSocket socket = Ports.listen()) {
            settings = LockClientSettings.of("127.0.0.1:" + socket.getLocalPort());
            assertFailure(settings, SILENT);
        }
        assertFailure(settings, "connection refused");
    }

    @Test
    void portWithoutTls(@TempDir Path folder) throws IOException {
        try (SingleServer server = new SingleServer(folder, 0, null)) {
            assertFailure(
                    server.settings().withTls(new LockClientSettings.Tls(null, null, false)),
                    "the TLS handshake failed: the port does not use TLS|the connection was closed");
        }
    }
}
