package synod.cli.incidents;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.cli.incidents.Site.awaitText;
import static synod.cli.incidents.Site.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.Client;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;
import synod.testkit.Await;
import synod.testkit.Http;

/** A command that has seen only a part, or a server that takes no writes, must not look complete or healthy. */
@Tag("full")
@Timeout(180)
final class PartialAnswersTest {
    private static final String PATIENT = " --timeout 1m";

    @TempDir
    Path folder;

    private String asSuper() throws IOException {
        return " --auth-file " + Files.writeString(folder.resolve("super.auth"), Site.SUPER + "\n");
    }

    @Test
    void readsSayWhatAnAclHidesAndThatATokenDoesNotHelp() throws IOException {
        AdminTokens.Created admin = AdminTokens.NONE.with("ada", AdminRole.ADMIN);
        new TokenFile(folder.resolve("tokens")).write(admin.all());
        try (Site site = new Site(folder, 1, false, id -> "synod.admin.tokens=" + folder.resolve("tokens"))) {
            String server = " --server " + site.address(1) + PATIENT;
            for (String line : List.of(
                    "create /a/b --parents", "create /a/closed/deep --parents", "acl /a/closed world:anyone:c")) {
                assertThat(run(line + server).code()).as(line).isZero();
            }

            for (String line : List.of(
                    "get /a/closed",
                    "ls /a/closed",
                    "ls -l /a",
                    "tree /a --max-children 1",
                    "tree /a --json",
                    "find /a",
                    "delete /a --recursive --dry-run",
                    "export /a")) {
                assertThat(run(line + server + " --auth bearer:" + admin.secret())
                                .flat())
                        .as(line)
                        .contains("--auth", "A token works only on the admin port");
                assertThat(run(line + server).flat())
                        .as(line)
                        .contains("--auth")
                        .doesNotContain("token");
                assertThat(run(line + server).code()).as(line).isNotZero();
                Site.Result complete = run(line + server + asSuper());
                assertThat(complete.flat()).as(line).doesNotContain("--auth");
                assertThat(complete.code()).as(line).isZero();
            }
            assertThat(run("du /a" + server).code()).isOne();
            assertThat(run("ls -l /a" + server).text()).contains("closed (NoAuth)");
        }
    }

    @Test
    void fencedEnsembleLooksHealthyNowhere() throws Exception {
        try (Site site = new Site(folder, 1, false, id -> "")) {
            String server = " --server " + site.address(1);
            Http console = Http.at(site.adminPort(1)).as(Site.SUPER.replaceFirst(":", " "));
            assertThat(run("mirror fence" + server + asSuper()).code()).isZero();

            assertThat(awaitText("doctor" + server, "WARNING fenced")).contains("synod mirror fence --end");
            Site.Result status = run("status --ensemble" + server + PATIENT);
            assertThat(status.text()).contains("is fenced");
            assertThat(status.code()).isOne();
            Await.text(() -> console.send("GET", "/api/v1/now").body(), "is fenced");

            assertThat(run("mirror fence --end" + server + asSuper()).code()).isZero();

            assertThat(run("doctor" + server).text()).doesNotContain("fenced");
            assertThat(run("status --ensemble" + server + PATIENT).code()).isZero();
        }
    }

    @Test
    void memberListOfAServerWithoutALeaderSaysSo() throws IOException {
        try (Site site = new Site(folder, 3, false, id -> "synod.stop.patienceMillis=0")) {
            List<Integer> followers = site.followers();
            int last = followers.get(0);
            site.stop(followers.get(1));
            site.stop(1 + 2 + 3 - last - followers.get(1));

            assertThat(awaitText("member list --server " + site.address(last) + asSuper(), "knows no leader"))
                    .contains(last + " voter follows no leader", "There is none now");
        }
    }

    @Test
    void reportsWithoutOneMemberFail() throws IOException {
        try (Site site = new Site(folder, 3, false, id -> "synod.stop.patienceMillis=0")) {
            List<Integer> followers = site.followers();
            String server = " --server " + site.address(followers.get(0)) + asSuper();
            List<String> reports = List.of("top --once", "token status", "sessions");
            for (String report : reports) {
                Await.until(() -> run(report + server).code() == 0);
            }

            site.stop(followers.get(1));

            for (String report : reports) {
                assertThat(run(report + server).code()).as(report).isOne();
            }
        }
    }

    @Test
    void sessionsFailsIfItsDefaultLimitCutsTheList() throws Exception {
        List<Client> clients = new ArrayList<>();
        try (Site site = new Site(folder, 1, false, id -> "maxClientCnxns=0")) {
            String sessions = "sessions --server " + site.address(1) + asSuper();
            try {
                while (clients.size() <= 1_000) {
                    clients.add(site.connect(1));
                }
                assertThat(run(sessions).code()).isOne();
                assertThat(run(sessions + " --limit 5").code()).isZero();
            } finally {
                clients.forEach(Client::close);
            }
        }
    }

    @Test
    void statusSaysIfItCannotCheckTheFaultTolerance() throws IOException {
        try (Site site = new Site(folder, 3, true, id -> "admin.enableServer=false")) {
            site.followers();

            Site.Result status = run("status --ensemble " + site.address(1) + PATIENT);
            assertThat(status.flat()).contains("did not check whether a voter may fail", "no admin port");
            assertThat(status.code()).isEqualTo(1);
        }
    }
}
