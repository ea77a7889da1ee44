package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.Bytes;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminRequest;
import synod.server.http.HiddenPaths;
import synod.service.flow.LimitNames;
import synod.testkit.Wire;

/** A caller without a login sees no user and no protected path, and no caller sees the hash of a password. */
@Tag("full")
final class HiddenNamesTest extends ApiTestCase {
    private static Wire loggedIn(Server server, String credentials) throws IOException {
        Wire wire = session(server);
        wire.sendFrame(ByteBuffer.allocate(26 + credentials.length())
                .putInt(-4)
                .putInt(100)
                .putInt(0)
                .putInt(6)
                .put("digest".getBytes(StandardCharsets.US_ASCII))
                .putInt(credentials.length())
                .put(credentials.getBytes(StandardCharsets.US_ASCII))
                .array());
        wire.receiveFrame();
        return wire;
    }

    private String withToken(Server server, String path) {
        return get(ports(server).adminPort(), path, "*/*\r\n" + viewer);
    }

    @Test
    void limitsNameOnlyWhatTheCallerMayKnow() throws IOException {
        Server server = alone("");
        for (String path : List.of("", "/limits", "/limits/default", "/limits/subtree", "/limits/subtree/payroll")) {
            ok(server, admin, "POST tree/synod" + path, "rate=1000");
        }
        try (Wire first = loggedIn(server, "carol:one");
                Wire second = loggedIn(server, "carol:two")) {
            write(first, "/payroll", "");
            write(second, "/other", "");
            String carol = "synod_limit_requests_total{limit=\"default digest:carol\"} 2\n";
            await(() -> withToken(server, "/metrics").contains(carol));
            assertThat(withToken(server, "/commands/flow"))
                    .contains("\"default digest:carol\"")
                    .doesNotContain("carol:");
            for (String path : List.of("/metrics", "/commands/flow")) {
                assertThat(get(server, path))
                        .contains("default ip:127.0.0.1", "\"/payroll\"")
                        .doesNotContain("carol");
            }
            ok(server, admin, "POST tree/synod/limits/subtree?op=acl&version=-1&acl=ip:10.0.0.1:r");
            // Everyone may list the root, so the traffic of each top-level znode keeps its name.
            await(() -> scrape(server)
                    .lines()
                    .noneMatch(line -> line.contains("payroll") && !line.contains("_per_namespace")));
            assertThat(get(server, "/commands/flow"))
                    .contains(HiddenPaths.HIDDEN)
                    .doesNotContain("payroll");
            assertThat(withToken(server, "/commands/flow")).contains("\"/payroll\"");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "digest:ann:qu9X+/a=, digest:ann",
        "default digest:a n:qu9X= bytes, default digest:a n bytes",
        "digest:ann sessions, digest:ann sessions",
        "ip:2001:db8:0:0:0:0:0:7, ip:2001:db8:0:0:0:0:0:7",
        "/digest:a:b, /digest:a:b"
    })
    void nameKeepsAllButTheHash(String name, String shown) {
        assertThat(LimitNames.ALL.shown(name)).isEqualTo(shown);
    }

    @Test
    void pathsAreHiddenInListsAndSentences() {
        Map<String, Object> mirror = Map.of(
                "include",
                List.of("/pay roll", "/"),
                "source",
                "https://db1:8080",
                "login",
                "the file /data/logins/a is missing",
                "error",
                "the source has created /pay roll, which exists",
                "lag",
                5);
        List<AdminAnswer> answers = new ArrayList<>();
        new HiddenPaths(Path.of("/data/logins"))
                .in((request, then) -> then.accept(AdminAnswer.of(Map.of("mirrors", List.of(mirror)))))
                .handle(
                        new AdminRequest("mirrors", Map.of(), null, "", "GET", "/", Map.of(), Bytes.EMPTY),
                        answers::add);
        Map<String, Object> shown = Map.of(
                "include",
                List.of(HiddenPaths.HIDDEN, "/"),
                "source",
                "https://db1:8080",
                "login",
                "the file /data/logins/a is missing",
                "error",
                "the source has created " + HiddenPaths.HIDDEN,
                "lag",
                5);
        assertThat(answers).containsExactly(AdminAnswer.of(Map.of("mirrors", List.of(shown))));
    }

    @ParameterizedTest
    @CsvSource({
        "'', not open",
        "synod.admin.open=health, because of synod.admin.open=health",
        "synod.admin.open=health 4lw.commands.whitelist=sess, not open",
        "enforce.auth.enabled=true enforce.auth.schemes=digest 4lw.commands.whitelist=*, because of enforce.auth.enabled"
    })
    void sessionWordFollowsTheSettingsThatDemandALogin(String settings, String answer) throws IOException {
        try (Wire wire = new Wire(alone(settings.replace(' ', '\n')).clientPort())) {
            wire.sendRaw(ByteBuffer.allocate(12)
                    .put("sess".getBytes(StandardCharsets.US_ASCII))
                    .putLong(7)
                    .array());
            assertThat(wire.rest()).contains(answer);
        }
    }
}
