package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.Auth;
import synod.client.lock.AccessNames;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.OpenMode;
import synod.server.data.DataFolder;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;
import synod.server.process.FatalExit;
import synod.server.process.HostEnvironment;
import synod.testkit.Http;
import synod.testkit.ZooCfg;

/** Tests of {@code /api/v1/locks} and of the metrics. They are in this module because they need the lock port. */
@Timeout(120)
@SuppressWarnings("try") // The locks only have to stay held.
@Tag("full")
final class LocksApiTest {
    @TempDir
    Path folder;

    private final AdminTokens.Created token = AdminTokens.NONE.with("vera", AdminRole.VIEWER);

    private static LockClient connect(Server server) throws InterruptedException {
        return LockClient.connect(
                LockClientSettings.of("127.0.0.1:" + server.listensAt().replaceFirst(".*\\D", ""))
                        .withAuth(Auth.parse("digest:super:test")));
    }

    private static HttpResponse<String> ask(Server server, String route, String login) throws IOException {
        return Http.at(Objects.requireNonNull(server.http()).adminPort())
                .as(login)
                .get("/api/v1/" + route);
    }

    private static String get(Server server, String route, String login) throws IOException {
        HttpResponse<String> answer = ask(server, route, login);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }

    private Server start(String lines) throws IOException {
        new TokenFile(folder.resolve(TokenFile.NAME)).write(token.all());
        ZooCfg file =
                ZooCfg.of(folder).with("synod.locks.port=0", "synod.locks.address=127.0.0.1", ZooCfg.SUPER_USER, lines);
        FatalExit exit = (code, line, cause) -> {
            throw new AssertionError(line, cause);
        };
        return Server.start(
                Features.ALL.parser().parse(file.text(), "test", new TreeMap<>(), DataFolder::readMyId),
                Features.ALL,
                exit,
                HostEnvironment.real());
    }

    @Test
    void metricsShowTheLocksWithoutTheirNames() throws IOException, InterruptedException {
        try (Server server = start("");
                LockClient client = connect(server);
                HeldLock held = client.acquire("vault")) {
            assertThat(client.tryAcquire("vault", Duration.ZERO)).isEmpty();
            Http admin = Http.at(Objects.requireNonNull(server.http()).adminPort());
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(admin.get("/metrics").body())
                            .contains(
                                    "\nsynod_locks_sessions 1\n",
                                    "\nsynod_locks_nodes 3\n",
                                    "\nsynod_locks_held 1\n",
                                    "\nsynod_locks_grants_total 1\n",
                                    "\nsynod_locks_replies_total{status=\"locked\"} 1\n")
                            .containsPattern("\nsynod_locks_quota_used_ratio [0-9.]+E-6\n")
                            .doesNotContain("vault"));
        }
    }

    @Test
    void tokenDoesNotReplaceARequiredLogin() throws IOException, InterruptedException {
        try (Server server = start("enforce.auth.enabled=true\nenforce.auth.schemes=digest\n");
                LockClient client = connect(server);
                HeldLock open = client.acquire("open")) {
            assertThat(get(server, "locks", "digest super:test")).contains("/open");
            assertThat(ask(server, "locks", "Bearer " + token.secret()).statusCode())
                    .isEqualTo(403);
        }
    }

    @Test
    void listsTheLocksThatTheCallerMayReadWithoutHashes() throws IOException, InterruptedException {
        try (Server server = start("");
                LockClient client = connect(server);
                HeldLock open = client.acquire("open");
                HeldLock hidden = client.acquire("vault")) {
            client.open("vault", OpenMode.EXISTING).setAccess(new AccessNames("", "*", ""));
            assertThat(get(server, "locks", "Bearer " + token.secret()))
                    .contains("\"path\":\"/open\"", "\"mode\":\"exclusive\"", "\"digest:super\"")
                    .doesNotContain("vault", "InIHSb7y");
            assertThat(get(server, "locks", "digest super:test")).contains("/open", "/vault");
            assertThat(get(server, "locks?limit=1", "digest super:test"))
                    .contains("/open")
                    .doesNotContain("/vault", "\"next\":null");
            assertThat(get(server, "history/?subtree=true", "digest super:test"))
                    .contains("\"error\":null");
        }
    }
}
