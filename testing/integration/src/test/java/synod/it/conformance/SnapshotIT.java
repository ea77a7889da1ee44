package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.Cluster;
import synod.testkit.Http;
import synod.testkit.Ports;
import synod.testkit.Shape;
import synod.testkit.SharesServers;
import synod.testkit.ZooCfg;

/** Test of the HTTP commands {@code snapshot} and {@code restore}: item 212. It also compares the error texts. */
@Tag("full")
@ParameterizedClass
@MethodSource("synod.it.conformance.ConformanceTestCase#standalone")
@SharesServers
class SnapshotIT extends ConformanceTestCase {
    private static final String ADMIN = "digest admin:secret";

    /** Interval that allows only one snapshot. ZooKeeper reads the value as microseconds in one place. */
    private static final String ONE_SNAPSHOT = "admin.rateLimiterIntervalInMS=" + Integer.MAX_VALUE;

    /** Headers that do not authenticate a client. */
    private static final List<String> INVALID_HEADERS = List.of(
            "nothing x",
            "digest",
            "digest admin:secret more",
            "world anyone",
            "x509 CN=admin",
            "sasl admin",
            "super",
            "Basic Ym9zczpzZWNyZXQ=");

    private int port;

    SnapshotIT(Shape shape) {
        super(shape);
    }

    private Cluster start(String... settings) {
        port = Ports.free();
        List<String> lines = new ArrayList<>(List.of(
                "admin.enableServer=true",
                "admin.serverAddress=127.0.0.1",
                "admin.serverPort=" + port,
                "admin.restore.enabled=false",
                ZooCfg.SUPER_USER));
        lines.addAll(List.of(settings));
        if (!lines.contains("admin.snapshot.enabled=false")) {
            // Synod applies ZooKeeper's rule for the root only if the file names this setting.
            lines.add("admin.snapshot.enabled=true");
        }
        Cluster servers = Cluster.start(shape(), TICK_MILLIS, lines);
        await("the HTTP port is open")
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> ask("GET", "ruok", null).statusCode() == 200);
        return servers;
    }

    private HttpResponse<byte[]> ask(String method, String command, @Nullable String authorization) throws Exception {
        Http http = authorization == null ? Http.at(port) : Http.at(port).as(authorization);
        return http.send(
                method,
                "/commands/" + command,
                method.equals("POST")
                        ? HttpRequest.BodyPublishers.ofByteArray(new byte[100_000])
                        : HttpRequest.BodyPublishers.noBody(),
                HttpResponse.BodyHandlers.ofByteArray());
    }

    /** Sends a request and checks the status and the error text, which is null if there is no error. */
    private void expect(int status, @Nullable String error, String method, String command, @Nullable String who)
            throws Exception {
        HttpResponse<byte[]> reply = ask(method, command, who);
        String what = method + " " + command + " as " + who;
        assertThat(reply.statusCode()).as(what).isEqualTo(status);
        assertThat(reply.headers().firstValue("content-type").orElse(""))
                .as(what)
                .startsWith("application/json");
        JsonNode events = new ObjectMapper().readTree(reply.body());
        // A refusal contains the requested name, and other replies the main name of the command.
        String asked = command.replaceFirst("[?].*", "");
        String first = command.startsWith("rest") ? "restore" : "snapshot";
        assertThat(events.get("command").asText()).as(what).isEqualTo(status == 401 || status == 403 ? asked : first);
        assertThat(events.get("error").isNull() ? null : events.get("error").asText())
                .as(what)
                .isEqualTo(error);
        assertThat(events).as(what).hasSize(2);
    }

    private void expectInvalidHeadersRefused(String method, String command) throws Exception {
        expect(401, "Auth info is missing for the command", method, command, null);
        for (String header : INVALID_HEADERS) {
            expect(401, "Not authenticated", method, command, header);
        }
    }

    /** Gives all permissions on the root to one user, and only READ to others. */
    private static void closeRoot(Cluster servers) throws Exception {
        String admin = DigestAuthenticationProvider.generateDigest("admin:secret");
        try (RawSession session = RawSession.open(servers.servers().get(0), RawSession.TIMEOUT_MILLIS)) {
            session.setAcl(
                            "/",
                            List.of(
                                    new ACL(Perms.READ, new Id("world", "anyone")),
                                    new ACL(Perms.ALL & ~Perms.READ, new Id("digest", admin))))
                    .ok();
        }
    }

    private void expectOtherUsersRefused(String method, String command) throws Exception {
        for (String other : List.of("digest other:secret", "digest admin:wrong", "digest super:wrong", "ip", "ip x")) {
            expect(403, "Not authorized", method, command, other);
        }
    }

    @Test
    void item212SnapshotAndRestoreCheckPermissionsRateAndSettings() throws Exception {
        checkPermissions();
        checkSnapshotWithoutDownload();
        checkWithoutRateLimit();
        checkDisabledCommands();
    }

    private void checkPermissions() throws Exception {
        try (Cluster servers = start(ONE_SNAPSHOT)) {
            closeRoot(servers);
            for (String command : List.of("snapshot", "snap", "snapshot?streaming=false")) {
                expectInvalidHeadersRefused("GET", command);
                expectOtherUsersRefused("GET", command);
            }
            HttpResponse<byte[]> given = ask("GET", "snapshot", ADMIN);
            assertThat(given.statusCode()).isEqualTo(200);
            assertThat(given.headers().firstValue("content-type").orElse("")).isEqualTo("application/octet-stream");
            assertThat(given.headers().firstValue("last_zxid").orElse("")).matches("0x[0-9a-f]+");
            assertThat(given.headers().firstValue("snapshot_size")).contains(Integer.toString(given.body().length));
            assertThat(given.body()).hasSizeGreaterThan(100);
            expect(429, null, "GET", "snapshot", ADMIN);
            expect(429, null, "GET", "snap?streaming=false", ADMIN);
            expect(403, "Not authorized", "GET", "snapshot", "ip");
        }
    }

    private void checkSnapshotWithoutDownload() throws Exception {
        try (Cluster servers = start(ONE_SNAPSHOT);
                RawSession session = RawSession.open(servers.servers().get(0), RawSession.TIMEOUT_MILLIS)) {
            long zxid = session.create("/a").ok().zxid();
            closeRoot(servers);
            // Every value except "true" means false.
            HttpResponse<byte[]> taken = ask("GET", "snap?streaming=what", "digest super:test");
            assertThat(taken.statusCode()).isEqualTo(200);
            String last = taken.headers().firstValue("last_zxid").orElse("");
            assertThat(Long.decode(last)).isGreaterThan(zxid);
            assertThat(taken.headers().firstValueAsLong("snapshot_size").orElse(0))
                    .isGreaterThan(100);
            JsonNode events = new ObjectMapper().readTree(taken.body());
            assertThat(events.get("error").isNull()).isTrue();
            assertThat(events).hasSize(2);
            String newest = new String(ask("GET", "lsnp", null).body(), StandardCharsets.UTF_8);
            assertThat(new ObjectMapper().readTree(newest).get("zxid").asText()).isEqualTo(last.substring(2));
        }
    }

    private void checkWithoutRateLimit() throws Exception {
        try (Cluster servers = start("admin.rateLimiterIntervalInMS=0")) {
            closeRoot(servers);
            // Without a limit, a second snapshot is possible at once.
            for (int given = 0; given < 2; given++) {
                await("a snapshot").until(() -> ask("GET", "snapshot", ADMIN).statusCode() == 200);
            }
        }
    }

    private void checkDisabledCommands() throws Exception {
        try (Cluster servers = start("admin.snapshot.enabled=false", ONE_SNAPSHOT)) {
            closeRoot(servers);
            expectInvalidHeadersRefused("GET", "snapshot");
            expectOtherUsersRefused("GET", "snapshot");
            for (int i = 0; i < 3; i++) {
                expect(503, null, "GET", "snapshot", ADMIN);
                expect(503, null, "GET", "snap?streaming=false", "digest super:test");
            }
            expectInvalidHeadersRefused("POST", "restore");
            expectOtherUsersRefused("POST", "rest");
            for (int i = 0; i < 3; i++) {
                expect(503, null, "POST", "restore", ADMIN);
            }
        }
    }
}
