package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.tls.StoreType;
import synod.kernel.FeatureLevel;
import synod.server.http.AdminRole;
import synod.server.http.TokenFile;
import synod.server.security.SelfMade;
import synod.testkit.Await;
import synod.testkit.Ports;

/** Tests of the link between running servers, and of the commands for mirrors. */
@Tag("full")
final class MirrorLinkTest extends ShippingTestCase {
    private void login(String text) throws IOException {
        Files.writeString(
                Files.createDirectories(folder.resolve("b/mirror-logins")).resolve("main"), text + "\n");
    }

    private static String command(Server server, String query) {
        return field(getAsSuper(server, "/commands/" + query), "error");
    }

    private static void add(Server mirror, String scheme, int port) {
        assertThat(command(mirror, "mirror_add?name=main&from=" + scheme + "127.0.0.1:" + port))
                .isEqualTo("null");
    }

    private String readAfterSync(Server mirror, String path) throws InterruptedException {
        awaitStatus(mirror, "\"apply\" : \"caught-up\"");
        Client client = client(mirror);
        client.call(Call.sync(path));
        return new String(
                Objects.requireNonNull(client.call(Call.data(path, false)).data()), StandardCharsets.UTF_8);
    }

    @Test
    void item10_withoutMirrorsNothingIsWritten() throws Exception {
        Server source = single("a", "");
        client(source).call(creation("/app", ""));
        assertThat(getAsSuper(source, "/commands/snapshot?streaming=false")).startsWith("HTTP/1.1 200 ");
        for (String log : List.of("changes", "relay")) {
            assertThat(folder.resolve("a/synod").resolve(log).toFile().list()).containsExactly("LOCK");
        }
    }

    @Test
    void item11_onlyTheRoleMirrorGetsContent() throws Exception {
        Server source = single("a", "");
        Server mirror = single("b", "");
        client(source).call(creation("/app", "content"));
        add(mirror, "", ports(source).adminPort());
        awaitStatus(mirror, "main is missing");
        login(token("a", AdminRole.OPERATOR));
        assertThat(awaitStatus(mirror, "needs a token with the role mirror"))
                .contains("\"io\" : \"refused\"", "\"received\" : null");
        assertThat(get(source, "/commands/mirrors")).contains("\"subscribers\" : [ ]");
        awaitLine(mirror, "synod_mirror_failed{mirror=\"main\"} 1");

        login(token("a", AdminRole.MIRROR));
        assertThat(readAfterSync(mirror, "/app")).isEqualTo("content");
        Files.delete(folder.resolve("a").resolve(TokenFile.NAME));
        awaitStatus(mirror, "\"io\" : \"refused\"");
    }

    @Test
    void item17_largestTransactionsPassOverTls() throws Exception {
        String tls = "admin.portUnification=true\n" + stores();
        Server source = single("a", tls);
        Server mirror = single("b", tls);
        login(token("a", AdminRole.MIRROR));
        add(mirror, "https://", ports(source).adminPort());
        awaitStatus(mirror, "\"apply\" : \"caught-up\"");
        byte[] random = new byte[750_000];
        new SplittableRandom(17).nextBytes(random);
        String large = Base64.getEncoder().encodeToString(random);
        Client client = client(source);
        client.call(creation("/large", large));
        client.call(Call.multi(IntStream.range(0, 10_000)
                .<Call<?>>mapToObj(i -> creation("/large/" + i, ""))
                .toList()));
        assertThat(readAfterSync(mirror, "/large")).isEqualTo(large);
        assertThat(client(mirror).call(Call.count("/large"))).isEqualTo(10_000);
    }

    @Test
    void fullDiskOfAMirrorStopsNeitherSide() throws Exception {
        Server source = single("a", "");
        Server mirror = single("b", "synod.changes.reserveMiB=2000000000\n");
        login(token("a", AdminRole.MIRROR));
        add(mirror, "", ports(source).adminPort());
        awaitStatus(mirror, "\"apply\" : \"caught-up\"");
        client(source).call(creation("/app", "in memory"));
        awaitStatus(mirror, "MiB are free on the disk");
        assertThat(readAfterSync(mirror, "/app")).isEqualTo("in memory");
    }

    @Test
    void sourceThatIsAskedToFollowSuggestsASwitchover() throws Exception {
        Server source = single("a", "");
        Server mirror = single("b", "");
        client(source).call(creation("/app", "content"));
        String reverse = "mirror_add?name=back&from=127.0.0.1:" + ports(mirror).adminPort();
        assertThat(command(source, reverse)).contains("--replace").doesNotContain("mirror switch");

        login(token("a", AdminRole.MIRROR));
        add(mirror, "", ports(source).adminPort());
        awaitStatus(mirror, "\"apply\" : \"caught-up\"");
        assertThat(command(source, reverse)).contains("is the source of main@", "synod mirror switch");
        assertThat(get(mirror, "/commands/mirrors")).contains("\"sourceSendsLockFiles\" : true");
        // The command asks an older source for these without a login.
        awaitLine(source, "synod_locks_nodes 2");
        awaitLine(source, "synod_feature_level " + FeatureLevel.SUPPORTED.highest());
        assertThat(get(source, "/commands/initial_configuration"))
                .contains("dataDir=")
                .doesNotContain("synod.locks.port");
    }

    @Test
    void wrongAddressesAndArgumentsAreExplained() throws Exception {
        Server source = single("a", "");
        Server mirror = single("b", "");
        login(token("a", AdminRole.MIRROR));
        assertThat(command(mirror, "mirror_add?name=main&from=db1")).contains("an address looks like HOST:PORT");
        assertThat(command(mirror, "mirror_add?name=main&from=db1:1&credentials=../myid"))
                .contains("the name of a file in the directory");
        assertThat(command(mirror, "mirror_add?name=main&from=db1:1&exclude=/a"))
                .contains("name the included subtrees");
        assertThat(command(mirror, "mirror_control?name=other&io=false"))
                .contains("there is no mirror other", "run synod mirror add first");
        assertThat(command(mirror, "mirror_promote?name=main&step=drain")).contains("position is missing");
        assertThat(getAsSuper(source, "/mirror")).startsWith("HTTP/1.1 400 ").contains("WebSocket");
        add(mirror, "https://", ports(source).adminPort());
        awaitStatus(mirror, "needs the stores ssl.quorum");
        add(mirror, "", source.clientPort());
        awaitStatus(mirror, "Check that this is the admin port");
        add(mirror, "", ports(mirror).adminPort());
        login("digest:super:test");
        awaitStatus(mirror, "remove one mirror of the cycle");
    }

    /** A single server uses the same zxids again, so its history fits the position of the mirror after some writes. */
    @Test
    void mirrorDoesNotJoinSourceThatWasSetBack() throws Exception {
        Server source = single("a", "");
        Server mirror = single("b", "");
        login(token("a", AdminRole.MIRROR));
        client(source).call(creation("/app", ""));
        add(mirror, "", ports(source).adminPort());
        awaitStatus(mirror, "\"apply\" : \"caught-up\"");
        servers.remove(source);
        source.close();
        try (Stream<Path> files = Files.walk(folder.resolve("a"))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file, folder.resolve("old").resolve(folder.resolve("a").relativize(file)));
            }
        }
        source = single("a", "");
        Client client = client(source);
        for (int i = 0; i < 10; i++) {
            client.call(creation("/lost" + i, "newer"));
        }
        add(mirror, "", ports(source).adminPort());
        awaitStatus(mirror, "\"applied\" : \"" + field(get(source, "/commands/mirrors"), "position"));

        Server old = single("old", "");
        add(mirror, "", ports(old).adminPort());
        awaitStatus(mirror, "\"io\" : \"refused\"");
        awaitStatus(mirror, "\"receives\" : false");
        client = client(old);
        for (int i = 0; i < 20; i++) {
            client.call(update("/app", "other"));
        }
        assertThat(awaitStatus(mirror, "was set back")).contains("\"io\" : \"refused\"");

        assertThat(command(mirror, "mirror_repair?name=main&start_over=true")).isEqualTo("null");
        assertThat(command(mirror, "mirror_control?name=main&io=true")).isEqualTo("null");
        assertThat(readAfterSync(mirror, "/app")).isEqualTo("other");
    }

    @Test
    void delayedMirrorLosesItsDelayOnlyOnRequest() throws Exception {
        Server source = single("a", "");
        Server mirror = single("b", "");
        login(token("a", AdminRole.MIRROR));
        Client client = client(source);
        client.call(creation("/app", "right"));
        String add = "mirror_add?name=main&delay_millis=3600000&from=127.0.0.1:"
                + ports(source).adminPort() + "&include=/app";
        assertThat(command(mirror, add)).isEqualTo("null");
        awaitStatus(mirror, "\"apply\" : \"caught-up\"");
        client.call(update("/app", "mistake"));
        awaitStatus(mirror, "\"apply\" : \"delayed\"");

        assertThat(command(mirror, add)).isEqualTo("null");
        assertThat(command(mirror, add + "&ephemerals=false")).contains("--skip-delay");
        assertThat(command(mirror, "mirror_repair?name=main&path=/app/other")).contains("--skip-delay");
        assertThat(command(mirror, "mirror_control?name=main&io=false")).isEqualTo("null");
        assertThat(command(mirror, "mirror_promote?name=main&step=switch")).contains("has no link to its source");
        assertThat(get(mirror, "/commands/mirrors")).contains("\"apply\" : \"delayed\"");

        assertThat(command(mirror, "mirror_repair?name=main&skip_delay=true")).isEqualTo("null");
        assertThat(get(mirror, "/commands/mirrors")).contains("\"copying\" : true");
        assertThat(command(mirror, "mirror_control?name=main&io=true")).isEqualTo("null");
        assertThat(readAfterSync(mirror, "/app")).isEqualTo("mistake");
    }

    @Test
    void readersOfChangesCannotKeepOutMirrors() throws Exception {
        Server source = single("a", "");
        Server mirror = single("b", "");
        login(token("a", AdminRole.MIRROR));
        client(source).call(creation("/app", "content"));
        int status = 200;
        while (status == 200) {
            status = changes(source, "").status();
        }
        add(mirror, "", ports(source).adminPort());
        assertThat(readAfterSync(mirror, "/app")).isEqualTo("content");
    }

    private String stores() throws IOException, GeneralSecurityException {
        SelfMade certificate = SelfMade.of("CN=server");
        return "ssl.quorum.hostnameVerification=false\nssl.quorum.keyStore.location="
                + certificate.writeKeys(folder.resolve("keys.p12"), StoreType.PKCS12)
                + "\nssl.quorum.keyStore.password=" + SelfMade.SECRET + "\nssl.quorum.trustStore.location="
                + certificate.writeTrust(folder.resolve("trust.p12"), StoreType.PKCS12)
                + "\nssl.quorum.trustStore.password=" + SelfMade.SECRET + "\n";
    }

    @Test
    void delayedMirrorReceivesTheEndOfASessionWithManyLongEphemerals() throws Exception {
        Server source = single("a", "");
        Server mirror = single("b", "");
        login(token("a", AdminRole.MIRROR));
        Client owner = client(source);
        owner.call(creation("/app", ""));
        String prefix = "/app/" + "n".repeat(1_000);
        for (int first = 0; first < 20_000; first += 500) {
            owner.call(Call.multi(IntStream.range(first, first + 500)
                    .<Call<?>>mapToObj(i -> Call.create(prefix + i, null, AccessRule.OPEN, CreateOptions.EPHEMERAL))
                    .toList()));
        }
        String add = "mirror_add?name=main&from=127.0.0.1:" + ports(source).adminPort();
        assertThat(command(mirror, add + "&delay_millis=3600000")).isEqualTo("null");
        awaitStatus(mirror, "\"apply\" : \"caught-up\"");

        owner.close();
        awaitStatus(source, "\"ephemerals\" : 0");
        client(source).call(update("/app", "later"));
        String end = field(get(source, "/commands/mirrors"), "position");
        assertThat(awaitStatus(mirror, "\"received\" : \"" + end))
                .contains("\"apply\" : \"delayed\"", "\"ephemerals\" : 20000");

        assertThat(command(mirror, add)).isEqualTo("null");
        assertThat(readAfterSync(mirror, "/app")).isEqualTo("later");
        assertThat(get(mirror, "/commands/mirrors")).contains("\"ephemerals\" : 0");
        assertThat(client(mirror).call(Call.exists("/app")))
                .isEqualTo(client(source).call(Call.exists("/app")));
    }

    @Test
    void switchNeedsASourceThatIsKnownToSendItsLockFiles() throws Exception {
        Server mirror = single("b", "");
        login("unused");
        add(mirror, "", Ports.free());

        String order = "mirror_promote?name=main&step=switch";
        assertThat(command(mirror, order)).contains("could lose the lock files");
        assertThat(command(mirror, order + "&accept_lock_loss=true")).contains("no complete copy yet");
    }

    @Test
    void repeatedAddDoesNotReplaceAPromotedSite() throws Exception {
        Server source = single("a", "");
        Server mirror = single("b", "");
        login(token("a", AdminRole.MIRROR));
        String add = "mirror_add?name=main&replace=true&from=127.0.0.1:"
                + ports(source).adminPort();
        assertThat(command(mirror, add)).isEqualTo("null");
        awaitStatus(mirror, "\"apply\" : \"caught-up\"");
        assertThat(command(mirror, "mirror_promote?name=main&step=switch")).isEqualTo("null");
        awaitStatus(mirror, "\"phase\" : \"finished\"");

        assertThat(command(mirror, add)).contains("synod mirror remove main");
        client(mirror).call(creation("/new", ""));
        assertThat(command(mirror, "mirror_remove?name=main")).isEqualTo("null");
        assertThat(command(mirror, add)).isEqualTo("null");
    }

    /** The third server stands for a source that was recovered from data older than its first mirror. */
    @Test
    void sourceThatDoesNotKnowItsPromotedMirrorCanFollowIt() throws Exception {
        Server lost = single("a", "");
        client(lost).call(creation("/app", "old"));
        Server promoted = mirrorOf(lost);
        Server recovered = single("c", "");
        client(recovered).call(creation("/app", "recovered"));
        login(token("c", AdminRole.MIRROR));
        add(promoted, "", ports(recovered).adminPort());
        String applied = field(awaitStatus(promoted, "the source is another ensemble"), "applied");
        assertThat(command(promoted, "mirror_promote?name=main&step=as_it_is&position=" + applied))
                .isEqualTo("null");
        assertThat(awaitStatus(promoted, "takes writes too")).doesNotContain("--discard-branch");
        client(promoted).call(update("/app", "promoted"));

        Files.writeString(
                Files.createDirectories(folder.resolve("c/mirror-logins")).resolve("back"),
                token("b", AdminRole.MIRROR));
        String follow = "mirror_add?name=back&from=127.0.0.1:" + ports(promoted).adminPort();
        assertThat(command(recovered, "mirror_fence")).isEqualTo("null");
        assertThat(get(recovered, "/health/ready")).startsWith("HTTP/1.1 200 ");
        assertThat(command(recovered, follow)).contains("synod backup save", "--replace");
        assertThat(command(recovered, follow + "&replace=true")).isEqualTo("null");
        assertThat(readAfterSync(recovered, "/app")).isEqualTo("promoted");
        awaitStatus(promoted, "\"lastIoError\" : null");

        assertThat(command(promoted, "mirror_remove?name=main")).isEqualTo("null");
        client(promoted).call(update("/app", "later"));
        assertThat(readAfterSync(recovered, "/app")).isEqualTo("later");
    }

    @Test
    void recoveryPreviewNamesAMirrorTokenUntilTheDataKnowsAMirror() throws Exception {
        Server source = ensemble(SUPER).get(0);
        login(token("1", AdminRole.MIRROR));
        Callable<String> preview = () -> getAsSuper(source, "/api/v1/recovery").replaceAll("\\s", "");
        Await.text(preview, "\"unexplainedMirrorTokens\":[\"mirror\"]");

        add(single("b", ""), "", ports(source).adminPort());
        Await.text(preview, "\"unexplainedMirrorTokens\":[]");
    }
}
