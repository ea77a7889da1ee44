package synod.cli.incidents;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.cli.incidents.Site.awaitText;
import static synod.cli.incidents.Site.run;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import synod.cli.output.JsonText;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerErrorException;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;
import synod.testkit.Await;
import synod.testkit.Cluster;

/** Each test stages an incident, and asks a server that has no part in it. */
@Tag("full")
@Timeout(180)
final class IncidentsTest {
    private static final String PATIENT = " --timeout 1m";

    @TempDir
    Path folder;

    private String asSuper() throws IOException {
        return " --auth-file " + Files.writeString(folder.resolve("super.auth"), Site.SUPER + "\n");
    }

    private static void create(Client client, String path, int bytes) throws InterruptedException {
        client.call(Call.createWithoutStat(path, new byte[bytes], AccessRule.OPEN));
    }

    @ParameterizedTest
    @CsvSource({
        "true, synod.protocol=paxos, is not connected to",
        "false, synod.protocol=paxos, is not connected to",
        "true, synod.protocol=zab, no server listens there",
        "true, admin.enableServer=false, no server listens there"
    })
    void deadVoterIsNamed(boolean listsClientPorts, String setting, String state) throws IOException {
        try (Site site = new Site(folder, 3, listsClientPorts, id -> setting)) {
            List<Integer> followers = site.followers();
            String status = "status " + site.address(followers.get(0)) + PATIENT;
            // Without an admin port, the check of the quorum is missing, and a part is no success.
            Site.Result healthy = Await.await()
                    .until(
                            () -> run(status + " --ensemble"),
                            result -> setting.startsWith("admin")
                                    ? result.code() == 1 && result.text().contains("all members serve clients")
                                    : result.code() == 0);
            assertThat(healthy.text().lines().filter(line -> !line.contains("did not check")))
                    .hasSize(4)
                    .anyMatch(line -> line.contains(" leader yes "));

            site.stop(followers.get(1));
            Site.Result degraded = Await.await()
                    .until(
                            () -> run(status + " --ensemble"),
                            result -> result.text().contains(state));
            assertThat(degraded.code()).isOne();
            assertThat(degraded.text()).contains("server " + followers.get(1) + " is not ");
            assertThat(run(status + " --ensemble --json").text().lines()).hasSize(3);

            Site.Result plain = run(status);
            assertThat(plain.code()).isZero();
            assertThat(plain.text()).contains(setting.startsWith("admin") ? "the other members are unknown" : state);
            assertThat(run(status + " --json").text().lines()).hasSize(1);
            String all = site.address(1) + "," + site.address(2) + "," + site.address(3);
            assertThat(run("status " + all + PATIENT).text().lines()).hasSize(4);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void frozenClientGetsOneAnswer(boolean listsClientPorts, boolean hasLogin) throws IOException {
        try (Site site = new Site(folder, 3, listsClientPorts, id -> "")) {
            List<Integer> followers = site.followers();
            String id = JsonText.hex(site.openFrozenSession(followers.get(0), 1_000));
            String bystander = " --server " + site.address(followers.get(1));
            String command = "session " + id + bystander + PATIENT + (hasLogin ? asSuper() : "");
            awaitText(command, " all expired");
            String story = awaitText(command, " this server closed the connection");
            assertThat(story)
                    .contains(id + ": not open", "ended by this server: no message from the client", "Cause: ")
                    .doesNotContain("No answer", site.address(followers.get(1)));
            assertThat(run("sessions --ended --filter 127.0.0.1" + bystander + asSuper())
                            .text()
                            .lines())
                    .anyMatch(line ->
                            line.startsWith(id) && line.matches(".* 127.0.0.1 ended by server \\d: no message.*"));
        }
    }

    @Test
    void fullDataNamesTheSubtreeAndTheSmallestVoter() throws IOException, InterruptedException {
        Logger logger = (Logger) LoggerFactory.getLogger("synod");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        Level former = logger.getLevel();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try (Site site = new Site(folder, 3, true, id -> "synod.memory.dataMiB=" + (id == 2 ? 2 : 8));
                Client client = site.connect(1)) {
            String server = " --server " + site.address(1);
            for (String parent : List.of("/app", "/app/queue", "/images")) {
                create(client, parent, 0);
            }
            // The largest single znode is not in the largest subtree.
            create(client, "/images/logo", 250_000);
            int queued = fill(client, 0, 150);
            assertThat(awaitText("doctor" + server, "largest-subtrees at " + site.address(1)))
                    .containsPattern("of the data: /app/queue \\(8\\d %\\), /images/logo \\(1\\d %\\)")
                    .contains("The limit comes from server 2");
            int all = fill(client, queued, 1_000);
            assertThat(all).isLessThan(1_000);
            assertThat(run("status --ensemble" + server).text()).contains("does not accept all writes");
            assertThat(log.list)
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .anyMatch(line -> line.matches("refused a write .*/app/queue .*from server 2.*"));
            assertThat(run("du" + server).text().lines().skip(1).limit(4).map(line -> line.replaceAll(".* ", "")))
                    .containsExactly("/", "/app", "/app/queue", "/images");
            assertThat(run("du /app --depth 1 --json" + server).text().lines())
                    .hasSize(2)
                    .anyMatch(line -> line.contains("\"/app/queue\",\"znodes\":" + (all + 1) + ","));

            Path backup = folder.resolve("backup");
            assertThat(run("backup save " + backup + server + asSuper()).code()).isZero();
            assertThat(run("snapshot stat " + backup).text()).containsPattern(" 8\\d % .* /app/queue\n");

            // A new ACL needs room too.
            for (int i = 0; i < 3; i++) {
                client.call(Call.delete("/app/queue/" + i, -1));
            }
            assertThat(run("acl /app ip:10.0.0.1:r" + server).code()).isZero();
            assertThat(awaitText("doctor" + server, "may not read (8")).contains("/images/logo");
            Await.until(() -> !run("doctor" + server).text().contains("/app"));
            assertThat(run("doctor" + server + asSuper()).text()).contains("/app/queue");
            assertThat(run("du" + server).text())
                    .contains("leave out 1 subtree")
                    .doesNotContain("/app");
        } finally {
            logger.detachAppender(log);
            logger.setLevel(former);
        }
    }

    /** Adds znodes to the queue until it has {@code to}, or the server refuses one. Returns its length. */
    private static int fill(Client client, int from, int to) throws InterruptedException {
        for (int i = from; i < to; i++) {
            try {
                create(client, "/app/queue/" + i, 10_000);
            } catch (ServerErrorException refused) {
                return i;
            }
        }
        return to;
    }

    @Test
    void adminTokenSeesTheSameSizesAsTheSuperUser() throws Exception {
        AdminTokens.Created admin = AdminTokens.parse("").with("ada", AdminRole.ADMIN);
        AdminTokens.Created viewer = admin.all().with("vera", AdminRole.VIEWER);
        new TokenFile(folder.resolve("tokens")).write(viewer.all());
        try (Site site = new Site(folder, 1, false, id -> "synod.admin.tokens=" + folder.resolve("tokens"));
                Client client = site.connect(1)) {
            String server = " --server " + site.address(1);
            for (String path : List.of("/a", "/a/open", "/a/closed", "/a/closed/deep")) {
                create(client, path, 1_000 * path.length());
            }
            assertThat(run("acl /a/closed world:anyone:c" + server).code()).isZero();
            for (String du : List.of(
                    "du /a", "du /a/closed", "du /a --depth 1 --json", "du /a --depth 0", "du /a --limit 1000")) {
                assertThat(run(du + server + " --auth bearer:" + admin.secret()))
                        .isEqualTo(run(du + server + asSuper()));
                assertThat(run(du + server + " --auth bearer:" + viewer.secret())
                                .text())
                        .doesNotContain("deep");
            }
            assertThat(run("du" + server + " --auth bearer:wrong").text())
                    .contains("token was not used", "leave out 1 subtree");
        }
    }

    @Test
    void doctorFindsAllMembersWithoutAToken() throws IOException {
        try (Site site = new Site(folder, 3, false, id -> "")) {
            // Three names of one server are not three members.
            String names = site.adminAddress(1) + ",http://" + site.adminAddress(1) + ","
                    + site.adminAddress(1).replace("127.0.0.1", "localhost");
            assertThat(run("doctor --ensemble " + names).flat()).contains("server 2, server 3: availability");
            site.stop(3);
            assertThat(awaitText("doctor --server " + site.address(1), "Server 3 is unreachable"))
                    .startsWith("WARNING degraded")
                    .contains("Server 3 was not checked");
        }
    }

    @Test
    void leakingClientIsNamed() throws IOException {
        try (Site site = new Site(folder, 3, true, id -> id == 3 ? "maxClientCnxns=20" : "")) {
            for (int i = 0; i < 16; i++) {
                assertThat(site.openFrozenSession(3, Cluster.SESSION_MILLIS)).isNotZero();
            }
            String doctor = "doctor --server " + site.address(1);
            assertThat(run(doctor).flat())
                    .containsPattern(
                            "many-connections at server 3 The client at 127.0.0.1 has 1[67] connections to this"
                                    + " server, and maxClientCnxns is 20");
            site.closeSockets();
            Await.until(() -> !run(doctor).text().contains("many-connections"));
        }
    }

    @Test
    void leakIsNamedWithoutALimitForAnAddress() throws IOException {
        try (Site site = new Site(folder, 1, false, id -> "maxClientCnxns=0\nmaxCnxns=10")) {
            for (int i = 0; i < 8; i++) {
                site.openFrozenSession(1, Cluster.SESSION_MILLIS);
            }
            assertThat(run("doctor --ensemble " + site.adminAddress(1)).flat())
                    .contains("The client at 127.0.0.1 has 8 of the 8 connections");
        }
    }

    @Test
    void wrongPortAndWrongPasswordGetAHint() throws IOException {
        try (Site site = new Site(folder, 1, false, id -> "")) {
            for (String command : List.of("status", "session 0x1", "sessions")) {
                assertThat(run(command + " --server " + site.adminAddress(1)).text())
                        .contains("this is an HTTP port of the server, not its clientPort");
            }
            String server = " --server " + site.address(1);
            assertThat(run("create /closed --acl ip:10.0.0.1:r" + server).code())
                    .isZero();
            assertThat(run("get /closed" + server).text())
                    .contains("permission denied")
                    .doesNotContain("superDigest");
            String wrong = server + " --auth-file " + Files.writeString(folder.resolve("wrong"), "digest:super:guess");
            for (String command : List.of("get /closed", "sessions", "backup save " + folder.resolve("backup"))) {
                assertThat(run(command + wrong).text())
                        .as(command)
                        .contains("superDigest")
                        .doesNotContain("guess");
            }
        }
    }
}
