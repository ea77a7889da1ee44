package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.feature.migration.ServerReplacement;
import synod.kernel.Bytes;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.clients.SessionlessCaller;
import synod.testkit.Wire;
import synod.tree.Paths;

/** Tests of the rights that the ACL of the root gives at the admin port, and of the findings about it. */
@Tag("full")
final class OpenRootTest extends ApiTestCase {
    private static final String GUEST = "Authorization: digest guest:pass";
    private static final String SNAPSHOTS = "admin.snapshot.enabled=true\n";
    private static final String TAKE_ROOT = "POST tree/?op=acl&version=-1&acl=world:anyone:cdrw%0Aauth::cdrwa";

    private static String raw(Server server, String path, String headers) throws IOException {
        try (Wire wire = new Wire(ports(server).adminPort())) {
            wire.sendRaw(("GET " + path + " HTTP/1.1\r\n" + headers + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            return wire.rest();
        }
    }

    private Server takenByGuest(String settings) throws IOException {
        Server server = alone("admin.rateLimiterIntervalInMS=0\n" + settings);
        ok(server, operator + "\r\nSynod-Login: digest guest:pass", TAKE_ROOT);
        return server;
    }

    @Test
    void ownerOfTheRootGetsNoSnapshotByDefault() throws IOException {
        Server server = takenByGuest("");
        for (String command : List.of("snapshot", "snap", "restore")) {
            assertThat(raw(server, "/commands/" + command, GUEST))
                    .startsWith("HTTP/1.1 403")
                    .contains("needs a token with the role operator (synod token) or the super user");
        }
        assertThat(raw(server, "/commands/snapshot?streaming=false", operator)).startsWith("HTTP/1.1 200");
    }

    @Test
    void migrationWarnsUnlessTheSettingsNameTheSnapshotCommand() {
        String file = "dataDir=" + folder + "\nclientPort=2181\n";
        assertThat(ServerReplacement.warningsOf(parse(file)))
                .anyMatch(warning -> warning.contains("set admin.snapshot.enabled=true"));
        for (String setting : List.of(SNAPSHOTS, "admin.snapshot.enabled=false", "admin.enableServer=false")) {
            assertThat(ServerReplacement.warningsOf(parse(file + setting))).isEmpty();
        }
    }

    @Test
    void ownerOfTheRootGetsOnlyTheCommandsOfZooKeeper() throws IOException {
        Server server = takenByGuest(SNAPSHOTS);
        assertThat(raw(server, "/commands/snapshot?streaming=false", GUEST)).startsWith("HTTP/1.1 200");
        for (String path : List.of("/commands/mirror_log", "/commands/flow_steps?at_least=5")) {
            assertThat(raw(server, path, GUEST))
                    .startsWith("HTTP/1.1 403")
                    .contains("needs a token with the role operator (synod token) or the super user");
        }
        assertThat(ask(server, GUEST, "GET sessions").status()).isEqualTo(403);
        assertThat(get(server, "/doctor")).contains("\"open-root\"", "one identity owns it");
    }

    @ParameterizedTest
    @ValueSource(strings = {"synod.admin.open=health", "serializeLastProcessedZxid.enabled=false"})
    void settingLeavesSnapshotsToTokens(String setting) throws IOException {
        Server server = takenByGuest(SNAPSHOTS + setting + "\n");
        String snapshot = "/commands/snapshot?streaming=false";
        assertThat(raw(server, snapshot, GUEST)).startsWith("HTTP/1.1 403").contains("with " + setting);
        assertThat(raw(server, snapshot, operator)).startsWith("HTTP/1.1 200");
        assertThat(raw(server, "/doctor", viewer)).contains("\"access\"").doesNotContain("open-root");
    }

    @Test
    void loginByAddressIsRefusedUnderAName() throws IOException {
        Server server = alone(SNAPSHOTS);
        ok(server, admin, "POST tree/?op=acl&version=-1&acl=ip:127.0.0.1:cdrwa");
        // This command changes nothing, and answers 503 to a caller with the right.
        String restore = "/commands/restore";
        for (String host : List.of("127.0.0.1:8080", "[::1]:8080", "localhost")) {
            assertThat(raw(server, restore, "Authorization: ip x\r\nHost: " + host))
                    .startsWith("HTTP/1.1 503");
        }
        for (String host : List.of("evil.example:8080", "127.0.0.1.evil.example", "localhost.evil.example")) {
            assertThat(raw(server, restore, "Authorization: ip x\r\nHost: " + host))
                    .startsWith("HTTP/1.1 403");
        }
    }

    @Test
    void doctorFindsOpenListsAndItsProposalsEndThat() throws IOException {
        Server server = alone("");
        Bytes id = SessionlessCaller.of(ClientRules.DEFAULTS, Bytes.EMPTY, Paths.of("digest"), Paths.of("ann:secret"))
                .identities()
                .get(0)
                .id();
        String limit = "digest:" + Paths.text(id).replace("/", "%252F");
        for (String path : List.of("", "/limits", "/limits/principal", "/limits/principal/" + limit)) {
            ok(server, admin, "POST tree/synod" + path, "rate=5");
        }
        assertThat(get(server, "/doctor"))
                .contains("\"open-root\"", "synod acl / world:anyone:cdrw ")
                .doesNotContain("listed-hash", Paths.text(id));
        for (String request : List.of("tree/synod?op=search&text=ann", "tree/?op=export", "history/?subtree=true")) {
            assertThat(ok(server, viewer, "GET " + request).body()).doesNotContain("digest:ann:");
        }
        ok(server, admin, "POST tree/?op=acl&version=-1&acl=world:anyone:cdrw");
        // A server reuses its findings for some seconds.
        close(server);
        Server closed = alone("");
        assertThat(get(closed, "/doctor")).contains("\"access\"").doesNotContain("open-root", "listed-hash");
        close(closed);
        assertThat(get(alone("skipACL=yes\n"), "/doctor")).contains("\"open-root\"", "With skipACL");
    }
}
