package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.RouteDescriptions;
import synod.server.http.TokenFile;
import synod.testkit.Await;
import synod.testkit.Wire;

/** Tests of the rights at the HTTP port, against a running server. */
@Timeout(120)
final class AdminAccessTest extends ServersTestCase {

    /** The commands that need a role. Everyone may use the others, as in ZooKeeper. */
    private static final Map<String, AdminRole> PROTECTED = withMirrors(Map.of(
            "member_change",
            AdminRole.ADMIN,
            "member_transfer",
            AdminRole.OPERATOR,
            "snapshot",
            AdminRole.OPERATOR,
            "restore",
            AdminRole.OPERATOR,
            "shed_connections",
            AdminRole.OPERATOR,
            "upgrade_finish",
            AdminRole.OPERATOR,
            "migration_switch",
            AdminRole.ADMIN,
            "migration_finish",
            AdminRole.ADMIN,
            "flow_steps",
            AdminRole.OPERATOR));

    private static Map<String, AdminRole> withMirrors(Map<String, AdminRole> others) {
        Map<String, AdminRole> all = new TreeMap<>(others);
        List.of("add", "control", "fence", "forget", "promote", "remove", "repair")
                .forEach(verb -> all.put("mirror_" + verb, AdminRole.ADMIN));
        List.of("diff", "log").forEach(verb -> all.put("mirror_" + verb, AdminRole.OPERATOR));
        return all;
    }

    /** Starts a server and returns its HTTP port. */
    private int serve(String more) throws IOException {
        return ports(alone("admin.rateLimiterIntervalInMS=0\n" + SUPER + more)).adminPort();
    }

    private static String ask(int port, String path, @Nullable String authorization, String... headers)
            throws IOException {
        StringBuilder text = new StringBuilder("GET " + path + " HTTP/1.1\r\nHost: here\r\n");
        if (authorization != null) {
            text.append("Authorization: ").append(authorization).append("\r\n");
        }
        for (String header : headers) {
            text.append(header).append("\r\n");
        }
        try (Wire wire = new Wire(port)) {
            wire.sendRaw(text.append("\r\n").toString().getBytes(StandardCharsets.US_ASCII));
            return wire.rest();
        }
    }

    private static int status(String answer) {
        return Integer.parseInt(answer.substring(9, 12));
    }

    /** Creates a token for each role and returns the headers. */
    private Map<AdminRole, String> tokens() throws IOException {
        Map<AdminRole, String> headers = new LinkedHashMap<>();
        AdminTokens all = AdminTokens.NONE;
        for (AdminRole role : AdminRole.values()) {
            AdminTokens.Created created = all.with(role.toString(), role);
            headers.put(role, "Bearer " + created.secret());
            all = created.all();
        }
        new TokenFile(folder.resolve(TokenFile.NAME)).write(all);
        return headers;
    }

    private static List<String> commands(int port) throws IOException {
        Matcher links = Pattern.compile("href=\"/commands/(\\w+)\"").matcher(ask(port, "/commands", null));
        List<String> names = new ArrayList<>();
        while (links.find()) {
            names.add(links.group(1));
        }
        return names;
    }

    /** Item 51: a new command is open to everyone unless the table above has it. */
    @Test
    @Tag("full")
    void onlyCallersWithTheRoleMayUseProtectedCommands() throws IOException {
        Map<AdminRole, String> tokens = tokens();
        int port = serve("");
        List<String> commands = commands(port);
        assertThat(commands).containsAll(PROTECTED.keySet()).hasSizeGreaterThan(20);
        String described = ask(port, RouteDescriptions.PATH, null);
        for (String command : commands) {
            AdminRole needed = PROTECTED.get(command);
            String path = "/commands/" + command;
            assertThat(described)
                    .containsPattern(path + "\" : [^}]*\"x-role\" : \"" + (needed == null ? "none" : needed) + "\"");
            assertThat(status(ask(port, path, null))).as(command).isEqualTo(needed == null ? 200 : 401);
            if (needed != null) {
                assertThat(status(ask(port, path, "Bearer wrong"))).as(command).isEqualTo(401);
                for (AdminRole role : AdminRole.values()) {
                    int given = status(ask(port, path, tokens.get(role)));
                    assertThat(given == 403).as(command + " as " + role).isEqualTo(!role.includes(needed));
                }
                assertThat(status(ask(port, path, "digest super:test"))).isNotIn(401, 403);
            }
        }
    }

    /** With the initial access list of the root znode, every name and password would do. */
    @Test
    void loginProvesNothingIfEveryoneOwnsTheRoot() throws IOException {
        int port = serve("admin.snapshot.enabled=true\n");
        assertThat(ask(port, "/commands/snapshot", "digest stranger:x"))
                .startsWith("HTTP/1.1 403 ")
                .contains("this login proves nothing. Use a token (synod token) or the super user");
        assertThat(status(ask(port, "/commands/snapshot", "ip"))).isEqualTo(403);
    }

    /** Item 53. */
    @Test
    void forwardedAddressIsIgnored() throws IOException {
        int port = serve("audit.enable=true\nsynod.audit.file=" + folder.resolve("audit") + "\n");
        ask(port, "/commands/snapshot", "Bearer wrong", "X-Forwarded-For: 10.0.0.1");
        awaitLine("user=<NA>\tip=127.0.0.1\toperation=admin.snapshot\tresult=failure");
    }

    private void awaitLine(String part) throws IOException {
        Path audit = folder.resolve("audit");
        Await.until(() -> Files.exists(audit) && Files.readString(audit).contains(part));
    }

    /** Item 54. */
    @Test
    void changedTokenFileIsReadAgain() throws IOException {
        int port = serve("");
        String header = tokens().get(AdminRole.ADMIN);
        Await.until(() -> status(ask(port, "/commands/upgrade_finish", header)) == 200);
        assertThat(Files.readString(folder.resolve(TokenFile.NAME)))
                .doesNotContain(String.valueOf(header).substring(7));
        Files.delete(folder.resolve(TokenFile.NAME));
        Await.until(() -> status(ask(port, "/commands/upgrade_finish", header)) == 401);
    }

    @Test
    void operatorCanKeepTheOverloadStepWithinARange() throws IOException {
        int port = serve("");
        String header = tokens().get(AdminRole.OPERATOR);
        Await.until(() -> status(ask(port, "/commands/flow_steps?at_least=2&at_most=3&seconds=60", header)) == 200);
        assertThat(ask(port, "/commands/flow", null)).containsPattern("\"step\" : 2");
        assertThat(status(ask(port, "/commands/flow_steps?at_least=9", header))).isEqualTo(400);
    }

    /** Item 56. */
    @Test
    void pagesOfOtherSitesCannotSendCommands() throws IOException {
        int port = serve("");
        String reset = "/commands/stat_reset";
        assertThat(status(ask(port, reset, null, "Origin: http://evil.example")))
                .isEqualTo(403);
        assertThat(status(ask(port, reset, null, "Sec-Fetch-Site: cross-site"))).isEqualTo(403);
        assertThat(status(ask(port, reset, null, "Origin: http://here", "Sec-Fetch-Site: same-origin")))
                .isEqualTo(200);
    }

    @Test
    void onlyHealthIsOpenIfConfigured() throws IOException {
        String viewer = tokens().get(AdminRole.VIEWER);
        int port = serve("""
                synod.admin.open=health
                metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
                metricsProvider.httpHost=127.0.0.1
                metricsProvider.httpPort=0
                """);
        int metricsPort = ServersTestCase.ports(servers.get(0)).metricsPort();
        assertThat(ask(metricsPort, "/metrics", null))
                .startsWith("HTTP/1.1 401")
                .contains("synod.admin.open=health");
        assertThat(status(ask(metricsPort, "/metrics", viewer))).isEqualTo(200);
        for (String path : List.of("/metrics", RouteDescriptions.PATH, "/commands/monitor", "/commands/stat_reset")) {
            assertThat(status(ask(port, path, null))).as(path).isEqualTo(401);
            assertThat(status(ask(port, path, viewer))).as(path).isEqualTo(200);
        }
        assertThat(status(ask(port, "/health/live", null))).isEqualTo(200);
    }
}
