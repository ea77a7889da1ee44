package synod.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.CommandRun;
import synod.cli.LocalServers;
import synod.server.Server;
import synod.server.http.AdminTokens;
import synod.server.http.RouteDescriptions;
import synod.server.json.JsonReader;
import synod.testkit.Await;
import synod.testkit.Http;
import synod.testkit.ZooCfg;

/** Issues and revokes tokens at three servers, each with a token file of its own. */
@Tag("full")
@Timeout(300)
final class EnsembleTokensTest {
    private static final String DATA = "/api/v1/tree/";

    private final LocalServers local = new LocalServers();
    private final Map<Integer, Server> running = new TreeMap<>();
    private final List<ZooCfg> files = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        local.close();
    }

    private void startAll(int size, String... settings) throws IOException {
        for (ZooCfg file : local.prepare(folder, size, true)) {
            files.add(file.with(ZooCfg.SUPER_USER, "synod.admin.open=health").with(settings));
            start(files.size());
        }
        Files.writeString(folder.resolve("super"), "digest:super:test");
        local.awaitServing();
    }

    private void start(int id) throws IOException {
        running.put(id, local.start(files.get(id - 1)));
    }

    private void stop(int id) {
        local.stop(Objects.requireNonNull(running.remove(id)));
    }

    private static CommandRun run(String line) {
        return CommandRun.of(List.of(line.split(" ", -1)));
    }

    /** Runs a command at the admin port of a server, as the super user. */
    private CommandRun at(int id, String line) {
        return run(line + " --admin 127.0.0.1:" + local.adminPort(id) + " --auth-file " + folder.resolve("super"));
    }

    private CommandRun inFile(int id, String line) {
        return run(line + " --data-dir " + folder.resolve(Integer.toString(id)));
    }

    private static String ok(CommandRun run) {
        assertThat(run.code()).as(run.text()).isZero();
        return run.text();
    }

    private static void assertFails(CommandRun run, String reason) {
        assertThat(run.code()).as(run.text()).isOne();
        assertThat(run.text()).contains(reason);
    }

    private static String secret(CommandRun run) {
        return ok(run).lines().findFirst().orElseThrow().substring("bearer:".length());
    }

    private String fileWith(String secret) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "token", ""), "bearer:" + secret)
                .toString();
    }

    private int status(int id, String secret, String path) throws IOException {
        return Http.at(local.adminPort(id)).as("Bearer " + secret).get(path).statusCode();
    }

    private void assertStatusAtAll(String secret, int expected) throws IOException {
        for (int id : running.keySet()) {
            // The first request makes a server catch up, which a scrape does not.
            for (String path : List.of(DATA, "/metrics")) {
                assertThat(status(id, secret, path))
                        .as("%s at server %d", path, id)
                        .isEqualTo(expected);
            }
        }
    }

    private String doctor(String more) {
        return run("doctor --ensemble 127.0.0.1:" + local.adminPort(1) + ",127.0.0.1:" + local.adminPort(2)
                        + ",127.0.0.1:" + local.adminPort(3) + more)
                .text();
    }

    @Test
    void revocationEndsTheCopiesInAllFiles() throws IOException {
        startAll(3, "synod.admin.open=all");
        String shared = AdminTokens.newSecret();
        for (int id = 1; id <= 3; id++) {
            assertThat(ok(inFile(id, "token create bob --role operator --from " + fileWith(shared))))
                    .contains("changed only the token file of this server")
                    .doesNotContain(shared);
            assertThat(status(id, shared, DATA)).isEqualTo(200);
        }
        String asSuper = " --auth-file " + folder.resolve("super");
        assertThat(doctor(asSuper)).doesNotContain("different-tokens");

        assertThat(ok(inFile(1, "token delete bob"))).contains("Other servers may still accept", "synod token revoke");
        Await.text(() -> doctor(asSuper), "The token bob (operator) works at server 2, server 3, but not at server 1");
        assertThat(doctor("")).contains("0 at server 1, 1 at server 2").doesNotContain("bob");

        for (String role : List.of("viewer", "mirror", "operator", "admin")) {
            String caller = fileWith(secret(at(1, "token issue caller --role " + role)));
            assertThat(doctor(" --auth-file " + caller).contains("bob"))
                    .as(role)
                    .isEqualTo(role.equals("admin"));
        }
        ok(at(1, "token revoke caller"));
        ok(at(1, "token forget caller"));

        String own = secret(inFile(3, "token create bob --role operator"));
        assertThat(ok(at(1, "token revoke bob"))).isEqualToIgnoringNewLines("Revoked the token of bob on all servers.");
        for (int id = 1; id <= 3; id++) {
            assertThat(List.of(status(id, shared, DATA), status(id, own, DATA))).containsOnly(401);
        }
        assertThat(doctor(asSuper)).doesNotContain("different-tokens");
        assertThat(ok(at(1, "token status"))).containsPattern("bob +operator +file of servers 2, 3 +revoked");
        assertFails(at(2, "token issue eve --role operator --from " + fileWith(shared)), "this secret is revoked");
        assertFails(at(2, "token revoke bo"), "nothing was revoked");

        assertFails(at(1, "token forget bob"), "synod token delete bob on servers 2, 3");
        ok(inFile(2, "token delete bob"));
        // A restarted pod hashes the revoked secret with a new salt.
        ok(inFile(3, "token create bob --role operator --from " + fileWith(shared)));
        assertFails(at(1, "token forget bob"), "synod token delete bob on server 3");
        assertThat(ok(at(1, "token status"))).containsPattern("bob +operator +file of server 3 +unknown");
        assertThat(status(3, shared, DATA)).isEqualTo(401);
        ok(inFile(3, "token delete bob"));
        ok(at(1, "token forget bob"));
        assertThat(ok(at(3, "token status --json")))
                .isEqualToIgnoringWhitespace("{\"tokens\":[],\"files\":{\"3\":[],\"1\":[],\"2\":[]}}");
    }

    @Test
    void serversLearnWhatTheyMissedAndRememberItWithoutAQuorum() throws IOException {
        startAll(3);
        String old = secret(at(1, "token issue old --role viewer"));
        assertStatusAtAll(old, 200);
        assertThat(Http.at(local.adminPort(2))
                        .as("Bearer " + old)
                        .send("POST", "/api/v1/tokens/old/issue?role=admin")
                        .statusCode())
                .isEqualTo(403);
        String ofFile = secret(inFile(1, "token create boot --role admin"));

        stop(3);
        Await.until(() -> at(2, "token issue warm-up --role operator").code() == 0);
        String scraper = secret(at(2, "token issue prometheus --role viewer"));
        ok(at(1, "token issue prometheus --role viewer --from " + fileWith(scraper)));
        assertFails(at(1, "token revoke old"), "Not revoked: any other token of old in the file of server 3");
        assertFails(at(2, "token revoke boot"), "those in the file of servers 2, 1");
        assertFails(at(1, "token forget old"), "may still be in the file of server 3");
        start(3);
        local.awaitServing();
        assertStatusAtAll(scraper, 200);
        assertStatusAtAll(old, 401);

        // An empty replacement has no file, and gets the tokens with the data.
        stop(3);
        Files.move(folder.resolve("3"), folder.resolve("lost"));
        ZooCfg.writeId(folder.resolve("3"), 3);
        start(3);
        Await.until(() -> status(3, scraper, "/metrics") == 200);

        List.of(3, 2, 1).forEach(this::stop);
        start(1);
        Await.until(() -> status(1, scraper, "/api/v1/now") == 200);
        assertThat(status(1, scraper, "/metrics")).isEqualTo(200);
        String rescue = secret(inFile(1, "token create rescue --role admin"));
        // Until the server knows that it is cut off, a leader may still bring a revocation of this token.
        assertThat(status(1, rescue, DATA)).isEqualTo(503);
        Await.until(() -> status(1, rescue, DATA) == 200);
        assertThat(status(1, scraper, DATA)).isEqualTo(503);
        assertStatusAtAll(old, 401);
        assertStatusAtAll(ofFile, 401);
        assertFails(at(1, "token revoke prometheus"), "nothing was changed, because this server has no quorum");
        for (String text : List.of("may be stale", "prometheus", "the list is incomplete")) {
            assertFails(at(1, "token status"), text);
        }
    }

    @Test
    void cutOffServerOpensOnlyDiagnosisAndRecoveryToIssuedTokens() throws IOException {
        startAll(3, "readonlymode.enabled=true");
        Http issued = Http.at(local.adminPort(1)).as("Bearer " + secret(at(1, "token issue ann --role admin")));
        Http ofFile = Http.at(local.adminPort(1)).as("Bearer " + secret(inFile(1, "token create bob --role admin")));
        assertThat(issued.send("POST", DATA + "private").statusCode()).isEqualTo(200);
        assertThat(issued.get(DATA + "private").body()).doesNotContain("isStale");
        stop(2);
        stop(3);

        Await.text(() -> issued.get(DATA + "private").body(), "cut off from a quorum");

        Map<?, ?> paths = (Map<?, ?>) Objects.requireNonNull(
                JsonReader.parse(issued.get(RouteDescriptions.PATH).body()).get("paths"));
        List<String> admitted = new ArrayList<>();
        for (Map.Entry<?, ?> path : paths.entrySet()) {
            for (Map.Entry<?, ?> method : ((Map<?, ?>) path.getValue()).entrySet()) {
                String verb = method.getKey().toString().toUpperCase(Locale.ROOT);
                boolean isOpen = List.of("none", "viewer").contains(((Map<?, ?>) method.getValue()).get("x-role"));
                // The parameter ends the stream of events at once.
                if (!isOpen
                        && !issued.send(verb, path.getKey() + "?member=x")
                                .body()
                                .contains("cut off from a quorum")) {
                    admitted.add(verb + " " + path.getKey());
                }
            }
        }
        assertThat(admitted)
                .containsExactlyInAnyOrder(
                        "GET /api/v1/backups/",
                        "GET /api/v1/balance",
                        "GET /api/v1/events",
                        "GET /api/v1/now",
                        "GET /api/v1/recovery",
                        "POST /api/v1/recovery",
                        "GET /api/v1/sessions/",
                        "GET /api/v1/settings",
                        "GET /api/v1/tokens/",
                        "GET /api/v1/top",
                        "GET /commands/member_transfer");
        assertThat(issued.get("/api/v1/recovery").statusCode()).isEqualTo(200);
        assertThat(issued.get("/api/v1/top?by=paths&window=600").body())
                .contains("hiddenShare")
                .doesNotContain("/private");
        assertThat(ofFile.get("/api/v1/top?by=paths&window=600").body()).contains("/private");
        for (Http reader : List.of(ofFile, logIn(1), ofFile.as("digest super:test"))) {
            HttpResponse<String> answer = reader.get(DATA + "private");
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
            assertThat(answer.body()).containsPattern("\"isStale\":true,\"ageMillis\":\\d{5}");
            assertThat(answer.headers().firstValue("synod-stale")).hasValue("true");
        }

        start(2);
        Await.until(() -> issued.get(DATA + "private").statusCode() == 200);
    }

    @Test
    void commandsSayWhereATokenFileStillDecides() throws IOException {
        startAll(3);
        String first = fileWith(secret(inFile(1, "token create ann --role admin")));
        ok(inFile(2, "token create ann --role admin --from " + first));
        assertThat(ok(at(3, "token issue ann --role viewer --from " + first)))
                .contains("ann keeps the role admin at server 1", "ann keeps the role admin at server 2");
        assertThat(ok(at(1, "token issue ann --role admin --from " + first))).isEmpty();

        String boot = secret(inFile(1, "token create boot --role admin"));
        String other = secret(inFile(2, "token create bob --role operator"));
        secret(inFile(1, "token create bob --role operator"));
        assertThat(status(1, boot, DATA)).isEqualTo(200);
        // The other servers run, but refuse the token of the caller.
        assertFails(
                run("token revoke bob --admin 127.0.0.1:" + local.adminPort(1) + " --auth-file " + fileWith(boot)),
                "Not revoked: any other token of bob in the file of servers 2, 3");
        assertThat(status(2, other, DATA)).isEqualTo(200);

        assertThat(ok(at(1, "token issue cy --role viewer --from " + fileWith(boot))))
                .contains("boot keeps the role admin at server 1");
    }

    @Test
    void detachWarnsThatIssuedTokensEnd() throws IOException {
        startAll(3);
        String issued = secret(at(1, "token issue ann --role operator"));
        String revoked = secret(inFile(1, "token create bob --role operator"));
        String kept = secret(inFile(1, "token create cy --role operator"));
        ok(at(1, "token revoke bob"));
        List.of(3, 2, 1).forEach(this::stop);

        String preview = inFile(1, "detach").text().strip();
        assertThat(preview).contains("all issued admin tokens end");
        ok(inFile(1, "detach --apply " + preview.substring(preview.lastIndexOf(' ') + 1)));
        Server alone = local.start(ZooCfg.of(folder.resolve("1")));
        Await.until(alone::isServing);
        for (String token : List.of(kept, issued, revoked)) {
            assertThat(Http.at(alone.adminPort())
                            .as("Bearer " + token)
                            .get(DATA)
                            .statusCode())
                    .isEqualTo(token.equals(kept) ? 200 : 401);
        }
    }

    /** Redeems a link of {@code synod login}, and returns a client with the cookie. */
    private Http logIn(int id) throws IOException {
        String address = "127.0.0.1:" + local.adminPort(id);
        String link = ok(inFile(id, "login ann --admin " + address)).strip();
        HttpResponse<String> answer = Http.at(address)
                .with("Origin", "http://" + address)
                .as("Link " + link.substring(link.indexOf("code=") + "code=".length()))
                .send("POST", "/api/v1/login");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return Http.at(address)
                .with(
                        "Cookie",
                        answer.headers().firstValue("set-cookie").orElseThrow().split(";", 2)[0])
                .with("X-Synod-Key", answer.headers().firstValue("x-synod-key").orElseThrow());
    }

    private static int statusAt(Http console, int member) throws IOException {
        return console.get("/api/v1/sessions?member=" + member).statusCode();
    }

    @Test
    void oneLoginReachesAllServersUntilItsTokenEnds() throws IOException {
        startAll(3);
        Http first = logIn(1);
        Http colleague = logIn(1);
        assertThat(List.of(statusAt(first, 2), statusAt(first, 3), statusAt(colleague, 2)))
                .containsOnly(200);
        assertThat(ok(at(2, "token status"))).containsPattern("ann@console +admin +ensemble +valid until");
        assertThat(doctor(" --auth-file " + folder.resolve("super"))).doesNotContain("different-tokens");
        ok(at(3, "token revoke ann@console"));
        assertThat(List.of(statusAt(first, 1), statusAt(colleague, 1))).containsOnly(401);

        Http second = logIn(1);
        ok(inFile(1, "token delete ann@console"));
        Await.until(() -> !ok(at(2, "token status")).contains("valid until"));
        assertThat(statusAt(second, 2)).isEqualTo(401);

        stop(2);
        stop(3);
        Await.until(() -> local.running().stream().noneMatch(Server::isServing));
        Http inOutage = logIn(1);
        assertThat(statusAt(inOutage, 1)).isEqualTo(200);
        start(2);
        Await.until(() -> statusAt(inOutage, 2) == 200);
    }

    @Test
    void copyFromABackupKeepsTheRevocationsAndNoIssuedToken() throws IOException {
        startAll(1);
        String issued = secret(at(1, "token issue ann --role admin"));
        String revoked = secret(inFile(1, "token create bob --role operator"));
        String kept = secret(inFile(1, "token create cy --role operator"));
        ok(at(1, "token revoke bob"));
        Path backup = folder.resolve("backup");
        ok(at(1, "backup save " + backup));
        stop(1);
        start(1);
        local.awaitServing();
        assertStatusAtAll(issued, 200);

        stop(1);
        Path old = Files.move(folder.resolve("1"), folder.resolve("old"));
        ZooCfg.writeId(folder.resolve("1"), 1);
        Files.copy(old.resolve("admin-tokens"), folder.resolve("1/admin-tokens"));
        ok(inFile(1, "seed --from " + backup));
        start(1);
        local.awaitServing();
        assertStatusAtAll(kept, 200);
        assertStatusAtAll(issued, 401);
        assertStatusAtAll(revoked, 401);
        ok(at(1, "token issue ann --role admin --from " + fileWith(issued)));
        assertStatusAtAll(issued, 200);
    }

    @Test
    void revocationAfterTheBackupOutlastsTheRestore() throws IOException {
        startAll(1);
        String first = secret(inFile(1, "token create first --role admin"));
        String kept = secret(inFile(1, "token create cy --role operator"));
        ok(at(1, "backup save " + folder.resolve("backup")));
        ok(at(1, "token revoke first"));

        restore();
        assertStatusAtAll(first, 401);
        assertStatusAtAll(kept, 200);
        assertThat(ok(at(1, "token status"))).containsPattern("first +admin +file of server 1 +revoked");
        assertFails(at(1, "token issue first --role admin --from " + fileWith(first)), "this secret is revoked");
        assertThat(ok(inFile(1, "token create first --role admin --from " + fileWith(first))))
                .contains("is revoked");
        assertStatusAtAll(first, 401);
        assertStatusAtAll(secret(inFile(1, "token create first --role admin")), 200);
        ok(inFile(1, "token delete first"));
        assertThat(ok(inFile(1, "token list"))).doesNotContain("first");
    }

    /** Restores the only server as the manual does. Returns the output of {@code seed}. */
    private String restore() throws IOException {
        stop(1);
        Files.move(folder.resolve("1/synod"), folder.resolve("1/synod.old"));
        String output = ok(inFile(1, "seed --from " + folder.resolve("backup")));
        start(1);
        local.awaitServing();
        return output;
    }

    @Test
    void tokenOfAMirrorOnlyOpensItsLinkAfterARestore() throws IOException {
        startAll(1);
        String west = secret(at(1, "token issue west --role mirror"));
        String north = secret(at(1, "token issue north --role mirror"));
        String south = secret(at(1, "token issue south --role mirror"));
        String admin = secret(at(1, "token issue ann --role admin"));
        ok(at(1, "token revoke south"));
        ok(at(1, "backup save " + folder.resolve("backup")));

        restore();
        ok(at(1, "token revoke north"));
        // The endpoint answers 400 to a caller whom it admits, but who asks for no WebSocket.
        assertThat(status(1, west, "/mirror")).isEqualTo(400);
        assertThat(List.of(status(1, north, "/mirror"), status(1, south, "/mirror"), status(1, admin, "/mirror")))
                .containsOnly(401);
        assertThat(List.of(status(1, west, "/changes"), status(1, west, DATA))).containsOnly(401);
        assertThat(ok(at(1, "token status"))).containsPattern("west +mirror +ensemble +restored");

        ok(at(1, "token issue west --role mirror --from " + fileWith(west)));
        assertStatusAtAll(west, 200);
    }

    @Test
    void zabHasOnlyFilesAndARollbackToItNeedsConsent() throws IOException {
        startAll(3, "synod.protocol=zab");
        assertFails(at(1, "token issue ann --role operator"), "uses ZAB");
        assertThat(statusAt(logIn(1), 1)).isEqualTo(200);

        String all = " --admin 127.0.0.1:" + local.adminPort(1) + ",127.0.0.1:" + local.adminPort(2) + ",127.0.0.1:"
                + local.adminPort(3) + " --auth-file " + folder.resolve("super");
        ok(run("migrate switch" + all));
        Await.until(() -> at(1, "token issue warm-up --role operator").code() == 0);
        String issued = secret(at(1, "token issue ann --role operator"));
        assertStatusAtAll(issued, 200);
        Await.text(() -> run("migrate switch --to zab" + all).text(), "add --drop tokens");
        ok(run("migrate switch --to zab --drop locks,tokens" + all));
        assertStatusAtAll(issued, 401);
    }
}
