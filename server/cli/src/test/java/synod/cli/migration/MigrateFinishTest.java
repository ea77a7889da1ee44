package synod.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Runs {@code migrate finish} with credentials and without a terminal, against the admin port of a server that is ready for it. */
final class MigrateFinishTest {
    private final AtomicBoolean isFinished = new AtomicBoolean();
    private final HttpServer port = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    MigrateFinishTest() throws IOException {}

    @BeforeEach
    void start() {
        port.createContext("/commands/migration", exchange -> {
            if (exchange.getRequestURI().getPath().endsWith("migration_finish")) {
                isFinished.set(true);
            }
            byte[] body = """
                    {"id": 1, "leader": 1, "members": [1], "protocol": "paxos", "is_serving": true, "is_finished": %s}
                    """.formatted(isFinished).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        port.start();
    }

    @AfterEach
    void stop() {
        port.stop(0);
    }

    @ParameterizedTest
    @CsvSource({
        "finish, 2, false, add --apply",
        "finish --dry-run, 0, false, Nothing was changed",
        "finish --dry-run --apply, 0, false, Nothing was changed",
        "finish --apply, 0, true, The migration is finished"
    })
    void finishesOnlyWithApply(String line, int code, boolean finishes, String message, @TempDir Path directory)
            throws IOException {
        Path token = Files.writeString(directory.resolve("auth"), "bearer:secret");
        StringWriter printed = new StringWriter();
        PrintWriter writer = new PrintWriter(printed, true);
        String words = line + "\n--admin=127.0.0.1:" + port.getAddress().getPort();

        int result = new CommandLine(new MigrateVerb())
                .setOut(writer)
                .setErr(writer)
                .execute((words.replace(' ', '\n') + "\n--auth-file=" + token).split("\n", -1));

        assertThat(isFinished.get()).isEqualTo(finishes);
        assertThat(result).isEqualTo(code);
        assertThat(printed.toString()).contains(message);
    }
}
