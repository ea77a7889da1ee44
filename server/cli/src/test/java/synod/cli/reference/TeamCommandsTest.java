package synod.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.CommandRun;
import synod.client.AccessRule;
import synod.client.Auth;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;

/** Tests the commands that give a team its subtree, and that keep its configuration in files. */
@Tag("full")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TeamCommandsTest {
    private static final String TEAM = "sasl:team:cdrwa";
    private static final String MARK = "synod:inherit:";

    private final Path folder;
    private final PageServer server;
    private final Client client;

    TeamCommandsTest(@TempDir Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        server = PageServer.serving(folder, "");
        client = server.connect();
        client.authenticate(Auth.parse("digest:super:test"));
    }

    @AfterAll
    void stop() {
        client.close();
        server.close();
    }

    private String run(int code, String line) {
        return checked(code, server.run(line));
    }

    private String runAs(String user, int code, String line) {
        String words = line + " --server " + server.address() + " --auth digest:" + user + ":secret";
        return checked(code, CommandRun.of(List.of(words.split(" ", -1))));
    }

    private static String checked(int code, CommandRun run) {
        assertThat(run.code()).as(run.text()).isEqualTo(code);
        return run.text();
    }

    private void createOpen(String... paths) throws InterruptedException {
        for (String path : paths) {
            client.call(Call.createWithoutStat(path, null, AccessRule.OPEN));
        }
    }

    private List<String> acl(String path) throws InterruptedException {
        return client.call(Call.acl(path)).acl().stream()
                .map(AccessRule::toString)
                .toList();
    }

    @Test
    void markingListsTheOpenZnodesAndOnlyNoInheritEndsIt() throws InterruptedException {
        createOpen("/m", "/m/old", "/m/old/a");
        assertThat(run(0, "acl --inherit /m " + TEAM)).contains("open /m/old\nopen /m/old/a\n", "2 open znodes");
        createOpen("/m/new");
        assertThat(acl("/m/new")).containsExactly(TEAM);

        run(0, "acl --inherit /m/new");
        run(0, "acl --recursive /m sasl:other:all");
        assertThat(acl("/m")).containsExactly("sasl:other:cdrwa", MARK);
        assertThat(acl("/m/new")).containsExactly("sasl:other:cdrwa", MARK);
        assertThat(acl("/m/old/a")).containsExactly("sasl:other:cdrwa");

        run(0, "create /m/copied");
        assertThat(acl("/m/copied")).containsExactly("sasl:other:cdrwa");
        runAs("eve", 1, "acl --no-inherit /m");
        run(0, "acl --no-inherit /m");
        createOpen("/m/last");
        assertThat(acl("/m/last")).containsExactly("world:anyone:cdrwa");
    }

    @Test
    void noInheritNamesAMarkAboveAndRemovesThoseBelow() throws InterruptedException {
        createOpen("/n", "/n/a", "/n/a/b");
        run(0, "acl --inherit /n " + TEAM);
        run(0, "acl --inherit /n/a/b " + TEAM);
        assertThat(run(0, "acl --no-inherit /n/a")).contains("still inherit their ACLs, because /n has the mark");
        assertThat(run(0, "acl --recursive --no-inherit /n " + TEAM)).doesNotContain("inherit");
        assertThat(List.of(acl("/n"), acl("/n/a/b"))).containsOnly(List.of(TEAM));
    }

    @Test
    void anOpenZnodeInheritsOnlyIfItsCopyEntersAMarkedSubtree() throws InterruptedException {
        createOpen("/r", "/r/public", "/r-other", "/r-outside");
        run(0, "acl --inherit /r " + TEAM);
        run(0, "acl --inherit /r-other " + TEAM);
        run(0, "mv /r/public /r/shared");
        run(0, "mv /r /renamed");
        run(0, "cp /renamed /r-copy");
        assertThat(List.of(acl("/renamed/shared"), acl("/r-copy/shared"))).containsOnly(List.of("world:anyone:cdrwa"));

        run(0, "cp /renamed/shared /r-other/a");
        run(0, "mv /r-outside /r-other/b");
        assertThat(List.of(acl("/r-other/a"), acl("/r-other/b"))).containsOnly(List.of(TEAM));
    }

    @Test
    void aHandwrittenFileShowsItsFinalAclsAndHasNoDriftAfterItsImport() throws Exception {
        String text = """
                {"path":"/g","data":null,"acl":["synod:inherit:","world:anyone:ra","digest:ann:%s:cdrwa"]}
                {"path":"/g/open","data":null,"acl":["world:anyone:cdrwa"]}
                """;
        Path file = Files.writeString(folder.resolve("g.json"), text.formatted("first-hash"));
        assertThat(runAs("eve", 0, "import --diff --apply " + file))
                .contains("create /g/open\n    + (no data)\n    + (ACL world:anyone:cdrwa)\n")
                .doesNotContain("auth:");
        assertThat(acl("/g/open")).containsExactly("world:anyone:cdrwa");
        run(0, "import --check " + file);

        Files.writeString(file, text.formatted("second-hash"));
        assertThat(run(4, "import --check --diff " + file))
                .contains("acl /g\n    (a password hash differs")
                .doesNotContain("-hash");
    }

    @Test
    void aMemberWhoSeesNoHashesCreatesBelowAMark() throws InterruptedException {
        createOpen("/h");
        runAs("ann", 0, "acl --inherit /h auth::cdrw");
        runAs("ann", 0, "create --parents /h/a/b");
        runAs("ann", 0, "create /h/a/c");
        assertThat(acl("/h/a/c")).isEqualTo(acl("/h").subList(0, 1));
    }

    @Test
    void theHttpApiNeitherSpreadsNorDropsMarks() throws Exception {
        createOpen("/w", "/w/plain", "/w/marked");
        run(0, "acl --inherit /w/marked " + TEAM);
        String acl = "&acl=" + TEAM + "%0A" + MARK;
        assertThat(server.admin()
                        .send("POST", "/api/v1/tree/w?op=acl&recursive=true&version=-1" + acl)
                        .statusCode())
                .isEqualTo(200);
        assertThat(server.admin().send("POST", "/api/v1/tree/w/new?op=create").statusCode())
                .isEqualTo(200);
        assertThat(List.of(acl("/w"), acl("/w/marked"))).containsOnly(List.of(TEAM, MARK));
        assertThat(List.of(acl("/w/plain"), acl("/w/new"))).containsOnly(List.of(TEAM));
    }

    @Test
    void undoAndRestoreBringBackAnOpenZnodeAsItWas() throws InterruptedException {
        createOpen("/u", "/u/open");
        run(0, "acl --inherit /u " + TEAM);
        String zxid = "0x" + Long.toHexString(client.call(Call.set("/u", null)).mzxid());
        client.call(Call.delete("/u/open"));
        run(0, "restore /u --apply --at " + zxid);
        assertThat(acl("/u/open")).containsExactly("world:anyone:cdrwa");

        try (Client other = server.connect()) {
            other.authenticate(Auth.parse("digest:super:test"));
            other.call(Call.delete("/u/open"));
            run(0, "undo /u --apply --session 0x" + Long.toHexString(other.sessionId()));
        }
        assertThat(acl("/u/open")).containsExactly("world:anyone:cdrwa");
    }

    @Test
    void rateLimitsAreSetFieldByField() throws InterruptedException {
        assertThat(run(0, "rate-limit set /app/100% --rate 5000 --burst 9000")).contains("/app/100% does not exist");
        assertThat(run(0, "rate-limit set /app/100% --burst -1 --bytes 7 --count-only"))
                .containsPattern("5,000 +- +7 .*count only +/app/100%");
        assertThat(client.call(Call.data("/synod/limits/subtree/app%2F100%25", false))
                        .data())
                .asString()
                .isEqualTo("rate=5000 bytes=7 dryRun=true");
        assertThat(run(0, "rate-limit set /app/100% --rate 100")).contains("--count-only=false");
        assertThat(run(0, "rate-limit set /app/100% --count-only=false")).doesNotContain("count");
        run(0, "rate-limit set x509:spiffe://example.org/shop --sessions 3");
        assertThat(Fields.at(server.json("rate-limit"), "target"))
                .containsExactly("x509:spiffe://example.org/shop", "/app/100%");

        assertThat(runAs("eve", 1, "rate-limit set default --rate 1")).contains("super user");
        assertThat(run(2, "rate-limit set digest:ann:password --rate 1")).doesNotContain("password");
        for (String wrong :
                List.of("/ --rate 1", "/a --sessions 1", "/a --weight 101", "/a --refusal no", "/a --rate -1")) {
            run(2, "rate-limit set " + wrong);
        }
        run(0, "rate-limit remove /app/100%");
        assertThat(run(1, "rate-limit remove /app/100%")).contains("has no rate limit");
    }

    @Test
    void copyTakesSeveralPiecesAndMoveOnlyOne() throws InterruptedException {
        createOpen("/c");
        List<Call<?>> creates = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            creates.add(Call.createWithoutStat("/c/" + i, new byte[] {'v'}, List.of(AccessRule.parse(TEAM))));
        }
        client.call(Call.multi(creates));
        client.call(Call.create("/c/own", null, AccessRule.OPEN, CreateOptions.EPHEMERAL));

        assertThat(run(0, "cp /c /c2")).isEqualTo("copied /c to /c2, 601 znodes\n");
        assertThat(acl("/c2/599")).containsExactly(TEAM);
        assertThat(run(1, "cp /c /c2")).contains("/c2");
        run(2, "cp /c /c/inside");
        assertThat(run(1, "cp /c/own /own")).contains("belongs to a session");
        assertThat(run(1, "mv /c2 /c3")).contains("at most 500");
        run(0, "mv /c2/7 /seven");
        assertThat(run(0, "get /seven")).startsWith("v");
        assertThat(client.call(Call.stat("/c2/7"))).isEmpty();
    }

    @Test
    void copyAndMoveWarnOfWhatBelongsToTheOldPath() throws InterruptedException {
        createOpen("/t1", "/t2");
        run(0, "acl --inherit /t1 " + TEAM);
        run(0, "acl --inherit /t2 sasl:other:all");
        createOpen("/t1/a", "/t1/a/b", "/t1/ab");
        run(0, "quota set /t1/a/b --count 9");
        run(0, "rate-limit set /t1/a/b --rate 9000");
        run(0, "rate-limit set /t1/ab --rate 9000");

        assertThat(run(0, "cp /t1/a /t1/copy")).doesNotContain("warning");
        assertThat(run(0, "cp /t1/a /t2/copy"))
                .contains("/t2/copy keeps the ACLs of /t1/a")
                .doesNotContain("stays");
        assertThat(run(0, "mv /t1/copy /t1/renamed")).doesNotContain("warning");
        assertThat(run(0, "mv /t1/a /t2/a"))
                .contains("keeps the ACLs", "quota at or below /t1/a stays", "rate limit of /t1/a/b stays")
                .doesNotContain("/t1/ab");
        run(0, "rate-limit remove /t1/a/b");
        run(0, "rate-limit remove /t1/ab");
    }

    @Test
    void aWrongEntryIsNotBlamedOnTheRelease() throws InterruptedException {
        createOpen("/x");
        assertThat(run(1, "acl --inherit /x x509:shop:cdrw")).contains("CN=").doesNotContain("upgrade");
        CommandRun anonymous =
                CommandRun.of(List.of("acl", "--inherit", "/x", "auth::all", "--server", server.address()));
        assertThat(checked(1, anonymous)).contains("needs credentials").doesNotContain("upgrade");
    }

    @Test
    void importWritesNothingIfAValueIsTooLong() throws Exception {
        String text = """
                {"path":"/big","data":null,"acl":["world:anyone:cdrwa"]}
                {"path":"/big/v","data":"%s","encoding":"utf-8","acl":["world:anyone:cdrwa"]}
                """;
        int longest = 1_048_575 - 53;
        Path file = Files.writeString(folder.resolve("big.json"), text.formatted("v".repeat(longest + 1)));
        assertThat(run(0, "import " + file)).contains("--apply will be refused");
        assertThat(run(1, "import --apply " + file))
                .contains("/big/v has " + (longest + 1) + " bytes", "jute.maxbuffer=1048576")
                .doesNotContain("repeat");
        assertThat(client.call(Call.stat("/big"))).isEmpty();

        Files.writeString(file, text.formatted("v".repeat(longest)));
        run(0, "import --apply " + file);
    }

    @Test
    void anAuthEntryIsImportedButNotReportedAsDrift() throws Exception {
        Path file = Files.writeString(folder.resolve("auth.json"), """
                {"path":"/auth","data":null,"acl":["auth::cdrwa"]}
                """);
        assertThat(run(0, "import --apply " + file)).contains("cannot be compared");
        assertThat(run(2, "import --check " + file)).contains("auth::");
    }

    @Test
    void importShowsValuesAndReportsDrift() throws Exception {
        createOpen("/i", "/i/config", "/i/gone");
        client.call(Call.set("/i/config", "a=1\nb=2\nc=3\nd=4".getBytes(StandardCharsets.UTF_8)));
        Path file = Files.write(
                folder.resolve("i.json"),
                run(0, "export /i").lines().filter(line -> line.startsWith("{")).toList());
        run(0, "import --check --delete " + file);

        client.call(Call.create("/i/own", null, AccessRule.OPEN, CreateOptions.EPHEMERAL));
        run(0, "import --check --delete " + file);
        run(0, "create /i/extra 5");
        run(0, "import --check " + file);
        run(4, "import --check --delete " + file);

        client.call(Call.set("/i/config", "a=9\nb=2\nd=4\ne=5".getBytes(StandardCharsets.UTF_8)));
        client.call(Call.delete("/i/gone"));
        run(0, "acl /i auth::all");
        assertThat(run(0, "import " + file)).doesNotContain("a=");
        assertThat(run(4, "import --check --delete --diff " + file))
                .contains(
                        "delete /i/extra\n    - 5\n",
                        "create /i/gone\n    + (no data)\n",
                        "set /i/config\n    - a=9\n    + a=1\n    + c=3\n    - e=5\n",
                        "acl /i\n    - digest:super:x:cdrwa\n    + world:anyone:cdrwa\n");
        run(2, "import --check --apply " + file);
        assertThat(Fields.at(server.json("import --delete --apply " + file), "applied"))
                .containsExactly(true);
        assertThat(Fields.at(server.json("import --delete --check " + file), "total"))
                .singleElement()
                .hasToString("0");
    }
}
