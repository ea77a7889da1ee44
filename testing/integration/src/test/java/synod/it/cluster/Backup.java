package synod.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import synod.testkit.Http;
import synod.testkit.ZooCfg;

/** Downloads backups over HTTP, as an operator does. */
public final class Backup {
    private Backup() {}

    /** The configuration line for the super user with the password {@code test}. */
    public static final String SUPER_DIGEST = ZooCfg.SUPER_USER;

    /** The header {@code Authorization} of the super user. */
    public static final String SUPER_USER = "digest super:test";

    /** Returns the configuration lines that enable backups over HTTP at a port. */
    public static List<String> settings(int port) {
        return List.of(
                "admin.enableServer=true",
                "admin.serverAddress=127.0.0.1",
                "admin.serverPort=" + port,
                "admin.rateLimiterIntervalInMS=0",
                SUPER_DIGEST);
    }

    /** Downloads the state of the server with this admin port to a file, and returns the file. */
    public static Path take(int port, Path file) throws IOException, InterruptedException {
        HttpResponse<Path> answer = Http.at(port)
                .as(SUPER_USER)
                .send(
                        "GET",
                        "/commands/snapshot",
                        HttpRequest.BodyPublishers.noBody(),
                        HttpResponse.BodyHandlers.ofFile(file));
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.headers().firstValueAsLong("snapshot_size").orElse(0)).isEqualTo(Files.size(file));
        return file;
    }
}
