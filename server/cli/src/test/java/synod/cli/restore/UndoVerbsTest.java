package synod.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import synod.cli.LocalServers;
import synod.cli.backup.SeedVerb;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.SingleCommand;
import synod.cli.client.VerbContext;
import synod.cli.output.JsonText;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.ServerErrorException;
import synod.kernel.JsonPart;
import synod.server.Server;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;
import synod.server.json.Json;
import synod.server.json.JsonReader;
import synod.testkit.Await;
import synod.testkit.Http;
import synod.testkit.ZooCfg;

/** Runs {@code history}, {@code undo}, {@code restore}, {@code import} and {@code seed} against servers in this process. */
@Tag("full")
@Timeout(300)
final class UndoVerbsTest {
    private static final String SUPER = "digest:super:test";
    private static final int LARGE_VALUES = 15;
    private static final List<AccessRule> READ_ONLY = List.of(new AccessRule(1, "world", "anyone"));

    @TempDir
    Path folder;

    private final LocalServers servers = new LocalServers();
    private final List<SingleCommand> contexts = new ArrayList<>();
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @AfterEach
    void stop() {
        contexts.forEach(SingleCommand::close);
        servers.close();
    }

    private Server alone(String home, String more) throws Exception {
        Server server = servers.start(ZooCfg.of(folder.resolve(home)).with(ZooCfg.SUPER_USER, more));
        Await.until(server::isServing);
        return server;
    }

    private SingleCommand context(Server server, String login) {
        ConnectionOptions options = CommandLine.populateCommand(
                new ConnectionOptions(), "--server", "127.0.0.1:" + server.clientPort(), "--auth", login);
        SingleCommand context = new SingleCommand(options, InputStream.nullInputStream(), printed, printed, false);
        contexts.add(context);
        return context;
    }

    /** Requires success, and returns the output and the messages. */
    private String run(Server server, String login, Function<VerbContext, Callable<Integer>> verb, String line)
            throws Exception {
        return run(0, server, login, verb, line.split(" ", -1));
    }

    private String run(
            int expected, Server server, String login, Function<VerbContext, Callable<Integer>> verb, String... words)
            throws Exception {
        printed.reset();
        SingleCommand context = context(server, login);
        int code;
        try {
            code = CommandLine.populateCommand(verb.apply(context), words).call();
        } finally {
            context.out().flush();
            context.err().flush();
        }
        String text = printed.toString(StandardCharsets.UTF_8);
        assertThat(code).as(text).isEqualTo(expected);
        return text;
    }

    private static <T> T send(Client client, Call<T> call) throws InterruptedException {
        return Client.await(client.send(call), ChronoUnit.FOREVER.getDuration());
    }

    private static void create(Client client, String path, String data) throws InterruptedException {
        send(client, Call.createWithoutStat(path, data.getBytes(StandardCharsets.UTF_8), AccessRule.OPEN));
    }

    private static String enqueue(Client client, String parent) throws InterruptedException {
        return send(client, Call.create(parent + "/n", null, AccessRule.OPEN, CreateOptions.PERSISTENT_SEQUENTIAL))
                .path();
    }

    private static Http admin(Server server) {
        return Http.at(server.adminPort()).as("digest super:test");
    }

    private Path backup(Server server) throws Exception {
        HttpResponse<Path> answer = admin(server)
                .send(
                        "GET",
                        "/commands/snapshot",
                        HttpRequest.BodyPublishers.noBody(),
                        HttpResponse.BodyHandlers.ofFile(folder.resolve("backup")));
        assertThat(answer.statusCode()).isEqualTo(200);
        return answer.body();
    }

    /** Starts three members, of which the first keeps no old files. Returns that one. */
    private Server ensemble() throws Exception {
        List<ZooCfg> files = servers.prepare(folder, 3, false);
        files.get(0).with("synod.history.keepHours=0");
        for (ZooCfg file : files) {
            servers.start(file.with(ZooCfg.SUPER_USER, "snapCount=20", "synod.electionTimeoutMillis=3000"));
        }
        servers.awaitServing();
        return servers.running().get(0);
    }

    @Test
    void partOfAnActionNamesTheWhole() throws Exception {
        Server server = alone("alone", "");
        Client client = context(server, SUPER).client();
        List<String> paths = List.of("/prod", "/prod/a", "/prod/a/x", "/prod/b");
        create(client, "/log", "");
        for (String path : paths) {
            create(client, path, "");
        }
        long first = send(client, Call.set("/prod", null, -1)).mzxid() + 1;
        send(client, Call.delete("/prod/b", -1));
        // Other work of the same session does not end the action.
        send(client, Call.set("/log", null, -1));
        for (String path : paths.subList(0, 3).reversed()) {
            send(client, Call.delete(path, -1));
        }
        String range = JsonText.hex(first) + ".." + JsonText.hex(first + 4);
        String offer = " of the 4 changes of one action. To undo all of it, run synod undo /prod --change " + range;

        assertThat(run(server, SUPER, UndoVerb::new, "/prod/a --change " + JsonText.hex(first + 2)))
                .contains("only 2" + offer);
        assertThat(run(
                        server,
                        SUPER,
                        UndoVerb::new,
                        "/prod/b --session " + JsonText.hex(client.sessionId()) + " --op delete"))
                .contains("only 1" + offer);
        assertThat(run(server, SUPER, RestoreVerb::new, "/prod --before " + JsonText.hex(first + 3)))
                .contains("this zxid is inside an action", "use --before " + JsonText.hex(first));
        assertThat(run(server, SUPER, RestoreVerb::new, "/prod --before " + JsonText.hex(first)))
                .doesNotContain("inside an action");
        assertThat(run(server, SUPER, UndoVerb::new, "/prod --apply --change " + JsonText.hex(first + 4)))
                .contains("only 1" + offer, "they are only a part of an action");
        assertThat(run(server, SUPER, UndoVerb::new, "/prod --apply --change " + range))
                .contains(range + " is undone")
                .doesNotContain("one action");
        assertThat(send(client, Call.set("/prod/a/x", null, -1)).version()).isOne();
    }

    @Test
    void commandsUseTheHistoryOfAnotherMember() throws Exception {
        Server first = ensemble();
        Client client = context(first, SUPER).client();
        List<Client> others = List.of(
                context(servers.running().get(1), SUPER).client(),
                context(servers.running().get(2), SUPER).client());
        create(client, "/other", "");
        create(client, "/app", "gold");
        String at = "0x" + Long.toHexString(send(client, Call.exists("/app")).czxid());
        send(client, Call.delete("/app", -1));
        Await.until(() -> {
            for (int i = 0; i < 30; i++) {
                send(client, Call.set("/other", new byte[50_000], -1));
                // A member that falls behind would copy a snapshot, and lose its history too.
                for (Client other : others) {
                    send(other, Call.sync("/other"));
                }
            }
            return admin(first).get("/api/v1/restore/app?at=" + at).body().contains("too_early");
        });

        assertThat(run(first, SUPER, HistoryVerb::new, "/app"))
                .containsSubsequence("create", "delete")
                .containsPattern("the history of server [23] reaches");
        assertThat(run(first, SUPER, RestoreVerb::new, "/app --at " + at))
                .contains("create /app\n", "nothing was changed")
                .containsPattern("the history of server [23] reaches");
        assertThat(run(first, SUPER, RestoreVerb::new, "/app --apply --at " + at))
                .contains("/app is restored");

        send(client, Call.sync("/app"));
        assertThat(send(client, Call.data("/app", false)).data()).isEqualTo("gold".getBytes(StandardCharsets.UTF_8));

        assertThat(run(first, SUPER, HistoryVerb::new, "/ --purge")).contains("purged the history of 3 of 3 servers");
        assertThat(run(first, SUPER, HistoryVerb::new, "/app")).contains("no change of /app");
    }

    private static String found(String text, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as("%s in %s", pattern, text).isTrue();
        return matcher.group(1);
    }

    @Test
    void printedCommandStopsAtWhatWasNotPreviewed() throws Exception {
        Server server = alone("one", "");
        Client client = context(server, SUPER).client();
        create(client, "/a", "");
        create(client, "/a/x", "");
        String from = "--from " + backup(server);
        String at =
                "--at 0x" + Long.toHexString(send(client, Call.exists("/a/x")).czxid());
        send(client, Call.delete("/a/x", -1));
        List<String> commands = List.of(
                "/a " + found(run(server, SUPER, RestoreVerb::new, "/a " + at), "use (--at .* --apply)"),
                "/a " + from + " " + found(run(server, SUPER, RestoreVerb::new, "/a " + from), "add (.* --apply)"));
        create(client, "/a/order", "valuable");

        for (String command : commands) {
            assertThat(run(1, server, SUPER, RestoreVerb::new, command.split(" ", -1)))
                    .contains(
                            command.contains("--at")
                                    ? "another client has changed /a/order since the preview"
                                    : "have changed since the preview");
        }

        assertThat(send(client, Call.count("/a"))).isOne();
        for (String source : List.of(at, from)) {
            assertThat(run(server, SUPER, RestoreVerb::new, "/a --json " + source))
                    .contains(
                            "{\"path\":\"/a\",\"applied\":false,",
                            "[{\"op\":\"delete\",\"path\":\"/a/order\"},{\"op\":\"create\",\"path\":\"/a/x\"}]");
        }
        send(client, Call.delete("/a/order", -1));
        assertThat(run(server, SUPER, RestoreVerb::new, commands.get(0))).contains("/a is restored");
    }

    @Test
    void pastedTimeOfADeleteallIsUndoneOrWarnedOfAndTheRestoreCanBeUndone() throws Exception {
        Server server = alone("one", "");
        Client client = context(server, SUPER).client();
        create(client, "/a", "");
        for (int i = 0; i < 20; i++) {
            create(client, "/a/n" + i, "");
        }
        long createdMillis = System.currentTimeMillis();
        Await.until(() -> System.currentTimeMillis() > createdMillis + 1);
        for (int i = 0; i < 20; i++) {
            send(client, Call.delete("/a/n" + i, -1));
        }
        send(client, Call.delete("/a", -1));
        String lines = run(server, SUPER, HistoryVerb::new, "/a");
        String time = found(lines, "(?m)^(\\S+ \\S+ \\S+) +0x\\w+ +delete 21 znodes");
        String zxid = found(lines, "(0x\\w+) +delete 21 znodes");

        assertThat(run(0, server, SUPER, RestoreVerb::new, "/a", "--at", time))
                .contains("the state at " + time, "warning: this time is inside", "use --before " + zxid);
        assertThat(run(0, server, SUPER, RestoreVerb::new, "/a", "--before", time, "--apply"))
                .contains("the state before " + time, "(21 create)")
                .doesNotContain("warning");
        assertThat(send(client, Call.count("/a"))).isEqualTo(20);

        String restore = found(run(server, SUPER, HistoryVerb::new, "/a"), "(0x\\w+) +restore, 21 changes +/a ");
        assertThat(run(server, SUPER, RestoreVerb::new, "/a --apply --before " + restore))
                .contains("/a did not exist then", "(21 delete)");
        assertThat(admin(server).get("/api/v1/tree/a").statusCode()).isEqualTo(404);
    }

    private static String read(Client client, String path) throws InterruptedException {
        send(client, Call.sync(path));
        return new String(
                Objects.requireNonNull(send(client, Call.data(path, false)).data()), StandardCharsets.UTF_8);
    }

    /** The commands go to the member without a history. */
    @Test
    void undoTakesBackOneActionFromAnyAddress() throws Exception {
        Server first = ensemble();
        Client other = context(servers.running().get(1), SUPER).client();
        Client script =
                context(servers.running().get(1), "digest:script:secret").client();
        for (String path : List.of("/p", "/p/a", "/p/a/x", "/p/b", "/p/b/x", "/p/c")) {
            create(other, path, "old");
        }
        send(script, Call.delete("/p/a/x", -1));
        send(script, Call.delete("/p/b/x", -1));
        create(other, "/p/c/1", "valuable");
        for (Server server : servers.running()) {
            read(context(server, SUPER).client(), "/p/c/1");
        }
        String zxid = found(run(first, SUPER, HistoryVerb::new, "/p"), "(0x\\w+) +delete 2 znodes");

        String preview = run(first, SUPER, UndoVerb::new, "/p --change " + zxid);
        assertThat(preview)
                .startsWith("create /p/a/x\ncreate /p/b/x\nsynod: selected changes by digest:script, 127.0.0.1\n"
                        + "synod: nothing was changed");
        create(other, "/p/b/x", "theirs");
        send(script, Call.delete("/p/c/1", -1));
        create(other, "/p/c/1", "valuable");
        assertThat(run(1, first, SUPER, UndoVerb::new, ("/p " + found(preview, "use (.*--apply)")).split(" ", -1)))
                .startsWith("create /p/a/x\nconflict /p/b/x: it was created again later\n");

        assertThat(List.of(read(other, "/p/a/x"), read(other, "/p/b/x"), read(other, "/p/c/1")))
                .containsExactly("old", "theirs", "valuable");
        assertThat(run(1, first, SUPER, RestoreVerb::new, "/p", "--cancel")).contains("no restore or undo of /p");
    }

    private String token(String home, AdminRole role) throws IOException {
        AdminTokens.Created created = AdminTokens.NONE.with("ada", role);
        new TokenFile(folder.resolve(home).resolve(TokenFile.NAME)).write(created.all());
        return "bearer:" + created.secret();
    }

    @Test
    void undoOfASessionNeedsAnAdminAndIsAudited() throws Exception {
        Path audit = folder.resolve("audit.log");
        Server server = alone("one", "audit.enable=true\nsynod.audit.file=" + audit + "\n");
        Client client = context(server, SUPER).client();
        create(client, "/a", "threads=4");
        create(client, "/b", "");
        Client script = context(server, "digest:script:secret").client();
        send(script, Call.set("/a", "threads=0".getBytes(StandardCharsets.UTF_8), -1));
        send(script, Call.setAcl("/b", READ_ONLY, -1));
        create(script, "/c", "");
        assertThat(run(server, SUPER, HistoryVerb::new, "/"))
                .contains("\n    old: threads=4\n    new: threads=0\n", "\n    new: world:anyone:r\n");
        String[] words = {"/", "--session", "0x" + Long.toHexString(script.sessionId()), "--since", "1h", "--apply"};

        assertThat(run(1, server, token("one", AdminRole.OPERATOR), UndoVerb::new, words))
                .contains("needs the role admin");
        String admin = token("one", AdminRole.ADMIN);
        run(0, server, admin, UndoVerb::new, Arrays.copyOf(words, words.length - 1));
        assertThat(run(0, server, admin, UndoVerb::new, words)).startsWith("delete /c\nset /a\nacl /b\n");

        assertThat(read(client, "/a")).isEqualTo("threads=4");
        Await.until(() -> Files.readString(audit).contains("operation=setAcl\tznode=/b\tacl=world:anyone:cdrwa"));
        assertThat(audit).content().containsPattern("ada,undo-0x\\w+\t.*operation=delete\tznode=/c");
        assertThat(audit)
                .content()
                .containsOnlyOnce("operation=preview./api/v1/undo/\targuments=")
                .containsOnlyOnce("operation=admin./api/v1/undo/\targuments=");
    }

    @Test
    void multiIsOneEntryAndIsUndoneWholeFromAnyOfItsPaths() throws Exception {
        Server server = alone("one", "");
        Client client = context(server, SUPER).client();
        for (String path : List.of("/todo", "/done", "/todo/job")) {
            create(client, path, "work");
        }
        for (String scope : List.of("/", "/done/job", "/todo", "/ --op create")) {
            send(
                    client,
                    Call.multi(List.of(
                            Call.delete("/todo/job", -1), Call.createWithoutStat("/done/job", null, AccessRule.OPEN))));
            String zxid = JsonText.hex(send(client, Call.exists("/done/job")).czxid());
            assertThat(run(server, SUPER, HistoryVerb::new, scope))
                    .containsOnlyOnce(" " + zxid + " ")
                    .containsPattern(zxid + " +multi, 2 changes");

            assertThat(run(server, SUPER, UndoVerb::new, scope + " --apply --change " + zxid))
                    .startsWith("delete /done/job\ncreate /todo/job\n")
                    .contains(" is undone");

            assertThat(read(client, "/todo/job")).isEqualTo("work");
            assertThat(send(client, Call.exists("/todo")).pzxid())
                    .isEqualTo(send(client, Call.exists("/done")).pzxid());
        }
    }

    /** The values exceed one request, so no multi can bring them back. */
    private static void createLargeSubtree(Client client) throws InterruptedException {
        for (String path : List.of("/p", "/p/a", "/p/b")) {
            create(client, path, "x".repeat(500_000));
        }
    }

    @Test
    void largeDeleteallIsRefusedWithTheOptionsThatUndoIt() throws Exception {
        Server server = alone("one", "");
        Client client = context(server, SUPER).client();
        createLargeSubtree(client);
        send(client, Call.multi(List.of(Call.delete("/p/b", -1), Call.delete("/p/a", -1), Call.delete("/p", -1))));
        String zxid = found(run(server, SUPER, HistoryVerb::new, "/p"), "(0x\\w+) +delete 3 znodes");

        String refusal = run(1, server, SUPER, UndoVerb::new, "/p", "--change", zxid, "--apply");

        assertThat(refusal).contains("does not fit in one request", "cannot undo");
        assertThat(send(client, Call.children("/")).names()).doesNotContain("p");
        String preview = run(server, SUPER, UndoVerb::new, "/p " + found(refusal, "deleteall, preview them with (.*)"));
        assertThat(run(server, SUPER, UndoVerb::new, "/p " + found(preview, "use (.*--apply)")))
                .contains("is undone (3 create");
    }

    @Test
    void largeRecursiveDeleteNeedsNoSplit() throws Exception {
        Server server = alone("one", "");
        Client client = context(server, SUPER).client();
        createLargeSubtree(client);
        send(client, Call.deleteRecursive("/p", 3));
        String zxid = found(run(server, SUPER, HistoryVerb::new, "/p"), "(0x\\w+) +delete 3 znodes");

        assertThat(run(server, SUPER, UndoVerb::new, "/p --apply --change " + zxid))
                .contains("is undone (3 create");
    }

    @Test
    void rangeOfSeveralSessionsSaysWhatStaysAndHowToIncludeIt() throws Exception {
        Server server = alone("one", "");
        Client client = context(server, SUPER).client();
        List<String> users = List.of("ann1", "ann2", "ann3", "bob");
        create(client, "/a", "");
        for (String user : users) {
            create(client, "/a/" + user, "");
        }
        List<String> zxids = new ArrayList<>();
        for (String user : users) {
            send(context(server, "digest:" + user + ":secret").client(), Call.delete("/a/" + user, -1));
            zxids.add(JsonText.hex(send(client, Call.exists("/a")).pzxid()));
        }
        String range = "/a --change " + zxids.get(0) + ".." + zxids.get(3);

        for (String line : List.of(range, range + " --apply")) {
            assertThat(run(server, SUPER, UndoVerb::new, line))
                    .contains(
                            "delete /a/bob by digest:bob", "3 changes in this range are not selected", "--all-authors")
                    .doesNotContain(" is undone", "partly");
        }
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("are undone (1 create); 3 other changes stay");
        String preview = run(server, SUPER, UndoVerb::new, "/a --author digest:ann2 --since 1h");
        run(server, SUPER, UndoVerb::new, "/a " + found(preview, "use (.*--apply)"));
        assertThat(send(client, Call.count("/a"))).isEqualTo(2);
        preview = run(server, SUPER, UndoVerb::new, range + " --all-authors");
        assertThat(run(server, SUPER, UndoVerb::new, "/a " + found(preview, "use (.*--all-authors --apply)")))
                .contains(" is undone (2 create)");
    }

    /** Writes three quarters of a memory limit of 4 MiB below a new znode, and returns the last zxid. */
    private static long fill(Client client, String parent) throws InterruptedException {
        create(client, parent, "");
        for (int i = 0; i < LARGE_VALUES; i++) {
            create(client, parent + "/" + i, "x".repeat(200_000));
        }
        return send(client, Call.exists(parent)).pzxid();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothingIsWrittenIfTheDataDoesNotFitIntoTheMemory(boolean deletes) throws Exception {
        Server server = alone("one", "synod.memory.dataMiB=4");
        Client client = context(server, SUPER).client();
        fill(client, "/a");
        Path export = Files.writeString(folder.resolve("export"), run(server, SUPER, ExportVerb::new, "/a"));
        long full = send(client, Call.set("/a", null, -1)).mzxid();
        for (int i = 0; i < LARGE_VALUES; i++) {
            if (deletes) {
                send(client, Call.delete("/a/" + i, -1));
            } else {
                send(client, Call.set("/a/" + i, new byte[0], -1));
            }
        }
        String undo = "/a --change " + JsonText.hex(full + 1) + ".." + JsonText.hex(full + LARGE_VALUES);
        String restore = "/a --at " + JsonText.hex(full);
        assertThat(run(server, SUPER, UndoVerb::new, undo)).doesNotContain("memory");
        assertThat(run(server, SUPER, RestoreVerb::new, restore)).doesNotContain("memory");

        long before = send(client, Call.exists("/a")).czxid();
        fill(client, "/b");

        assertThat(run(server, SUPER, UndoVerb::new, undo)).contains("the undo will be refused", "about 3.");
        assertThat(run(server, SUPER, RestoreVerb::new, restore)).contains("the restore will be refused", "about 3.");
        assertThat(run(1, server, SUPER, UndoVerb::new, (undo + " --apply").split(" ", -1)))
                .contains("nothing was written", "memory limit");
        assertThat(run(1, server, SUPER, RestoreVerb::new, (restore + " --apply").split(" ", -1)))
                .contains("nothing was written", "memory limit");
        assertThat(run(server, SUPER, ImportVerb::new, export.toString())).contains("--apply will be refused");
        assertThat(run(1, server, SUPER, ImportVerb::new, export.toString(), "--apply"))
                .contains("nothing was written", "memory limit");
        assertThat(send(client, Call.count("/a"))).isEqualTo(deletes ? 0 : LARGE_VALUES);
        assertThat(run(server, SUPER, HistoryVerb::new, "/a")).doesNotContain("restore", "undo");
        assertThat(run(server, SUPER, RestoreVerb::new, "/b --at " + JsonText.hex(before)))
                .as("a restore that frees memory")
                .doesNotContain("memory");
    }

    @Test
    void wholeNameSelectsNoLongerOne() throws Exception {
        Server server = alone("one", "");
        Client client = context(server, SUPER).client();
        create(client, "/a", "");
        for (String user : List.of("app", "app-billing", "webapp")) {
            create(context(server, "digest:" + user + ":secret").client(), "/a/" + user, "");
        }

        for (String part : List.of("127.0.0.", "digest:ap", "app", "ip:")) {
            assertThat(run(1, server, SUPER, UndoVerb::new, "/a", "--author", part, "--apply"))
                    .contains("no such write", "a whole name, such as digest:app");
        }
        assertThat(send(client, Call.count("/a"))).isEqualTo(3);
        assertThat(run(server, SUPER, HistoryVerb::new, "/a --author digest:app"))
                .contains("/a/app ")
                .doesNotContain("billing");
        assertThat(run(server, SUPER, HistoryVerb::new, "/a --by app")).contains("billing", "webapp");

        String preview = run(server, SUPER, UndoVerb::new, "/a --author digest:app");
        run(server, SUPER, UndoVerb::new, "/a " + found(preview, "use (.*--author digest:app --apply)"));
        assertThat(send(client, Call.count("/a"))).isEqualTo(2);
        assertThat(run(server, SUPER, UndoVerb::new, "/a --author digest:app-billing --apply"))
                .contains("selected changes by digest:app-billing");
        assertThat(send(client, Call.count("/a"))).isEqualTo(1);
        assertThat(run(server, SUPER, UndoVerb::new, "/a/webapp --author 127.0.0.1 --apply"))
                .contains("is undone (1 delete)");
    }

    @Test
    void undoWarnsIfAnAncestorHasLostItsAcl() throws Exception {
        Server server = alone("one", "");
        Client client = context(server, SUPER).client();
        Client other = context(server, SUPER).client();
        for (String root : List.of("/recreated", "/replaced", "/opened", "/same")) {
            send(client, Call.createWithoutStat(root, null, READ_ONLY));
            create(client, root + "/keys", "");
            create(client, root + "/keys/one", "");
            send(client, Call.deleteRecursive(root.equals("/recreated") ? root : root + "/keys", 10));
            String zxid = found(run(server, SUPER, HistoryVerb::new, root), "(0x\\w+) +delete");
            if (root.equals("/opened")) {
                send(other, Call.setAcl(root, AccessRule.OPEN, -1));
            } else {
                if (!root.equals("/recreated")) {
                    send(other, Call.delete(root, -1));
                }
                send(other, Call.createWithoutStat(root, null, root.equals("/same") ? READ_ONLY : AccessRule.OPEN));
            }

            String preview = run(server, SUPER, UndoVerb::new, root + " --change " + zxid);

            assertThat(preview.contains("warning: znodes come back below " + root + ", whose ACL"))
                    .as(preview)
                    .isEqualTo(!root.equals("/same"));
        }
    }

    @Test
    void commandsSayThatTheHistoryIsOff() throws Exception {
        Server server = alone("one", "synod.history.keepMiB=0\n");
        create(context(server, SUPER).client(), "/a", "");

        assertThat(List.of(
                        run(server, SUPER, HistoryVerb::new, "/a"),
                        run(1, server, SUPER, RestoreVerb::new, "/a", "--at", "1m"),
                        run(1, server, SUPER, UndoVerb::new, "/a", "--change", "0x2"),
                        run(1, server, SUPER, UndoVerb::new, "/a", "--session", "0x2")))
                .allSatisfy(text -> assertThat(text)
                        .contains("no history, because it is turned off")
                        .doesNotContain("expired", "reaches back"));
    }

    /** The restore needs a plan and 19 pieces, and each of them lets the other request pass. */
    @Test
    void cancelledRestoreStopsAndCanBeCompleted() throws Exception {
        Server server = alone("one", "");
        Client client = context(server, SUPER).client();
        create(client, "/a", "");
        for (int i = 0; i < 20; i++) {
            List<Call<?>> creates = new ArrayList<>();
            for (int n = 0; n < 900; n++) {
                creates.add(Call.createWithoutStat("/a/" + i + "-" + n, null, AccessRule.OPEN));
            }
            send(client, Call.multi(creates));
        }
        String at = "0x" + Long.toHexString(send(client, Call.exists("/a")).pzxid());
        send(client, Call.deleteRecursive("/a", 20_000));
        assertThat(run(1, server, SUPER, RestoreVerb::new, "/a", "--cancel")).contains("no restore or undo");
        assertThat(admin(server).send("POST", "/api/v1/restore/a?cancel=true").statusCode())
                .isEqualTo(200);
        FutureTask<HttpResponse<String>> restore =
                new FutureTask<>(() -> admin(server).send("POST", "/api/v1/restore/a?at=" + at));
        new Thread(restore, "restore").start();

        Await.until(() -> {
            admin(server).send("POST", "/api/v1/restore/a?cancel=true");
            return restore.isDone();
        });

        assertThat(restore.get().body()).contains("the request was cancelled");
        assertThat(run(server, SUPER, RestoreVerb::new, "/a --apply --at " + at))
                .contains("/a is restored");
        assertThat(send(client, Call.count("/a"))).isEqualTo(18_000);
    }

    @Test
    void exportsOfTheRootCanBeImported() throws Exception {
        Server source = alone("source", "");
        Client client = context(source, SUPER).client();
        create(client, "/a", "one\r\n");
        enqueue(client, "/a");
        send(client, Call.delete(enqueue(client, ""), -1));
        send(client, Call.set("/", new byte[] {-1}, -1));
        create(client, "/zookeeper/quota/a", "");
        create(client, "/synod", "");
        create(client, "/synod/guards", "");
        create(client, "/synod/guards/a", "/lock");
        String ofCommand = run(source, SUPER, ExportVerb::new, "/");
        // The console writes one line for each object of this answer.
        String ofConsole = new JsonPart(JsonReader.parse(
                        admin(source).get("/api/v1/tree/?op=export").body()))
                .at("znodes").list().stream()
                        .map(znode -> Json.compact(znode.value()) + "\n")
                        .collect(Collectors.joining());
        assertThat(ofConsole).contains("/zookeeper/config");

        for (String text : List.of(ofCommand, ofConsole)) {
            Server target = alone("target" + text.length(), "");
            create(context(target, SUPER).client(), "/stale", "");
            Path file = Files.writeString(folder.resolve("root.jsonl"), text);

            run(target, SUPER, ImportVerb::new, file + " --delete --assume-complete --apply");

            assertThat(run(target, SUPER, ExportVerb::new, "/")).isEqualTo(ofCommand);
        }
    }

    @Test
    void historyHasPagesAndFilters() throws Exception {
        Server server = alone("one", "");
        Client client = context(server, SUPER).client();
        create(client, "/a", "");
        create(client, "/a/x", "");
        send(context(server, "digest:ann:secret").client(), Call.delete("/a/x", -1));
        for (int i = 0; i < 11; i++) {
            send(client, Call.multi(Collections.nCopies(100, Call.set("/a", null, -1))));
        }

        assertThat(run(server, SUPER, HistoryVerb::new, "/a --each --limit 2000")
                        .lines())
                .filteredOn(line -> line.contains(" 0x"))
                .hasSize(1_103);
        String page = found(run(server, SUPER, HistoryVerb::new, "/a --each --limit 1100"), "use (--page \\S+),");
        for (String options : List.of(page, "--op delete", "--by ann --since 1h --until 0s")) {
            assertThat(run(server, SUPER, HistoryVerb::new, "/a " + options))
                    .containsPattern("delete +/a/x +digest:ann")
                    .doesNotContain(" set ");
        }
    }

    @Test
    void previewsNameAGuard() throws Exception {
        Server server = alone("one", "");
        Client client = context(server, SUPER).client();
        create(client, "/a", "");
        String at = "0x" + Long.toHexString(send(client, Call.exists("/a")).czxid());
        String backup = backup(server).toString();
        create(client, "/a/x", "");
        create(client, "/synod", "");
        create(client, "/synod/guards", "");
        create(client, "/synod/guards/a", "/lock");

        assertThat(run(1, server, SUPER, RestoreVerb::new, "/a", "--at", at)).contains("synod guard remove /a");
        assertThat(run(1, server, SUPER, RestoreVerb::new, "/a", "--from", backup))
                .contains("synod guard remove /a");
    }

    @Test
    void missingParentIsRefusedBeforeThePlan() throws Exception {
        Server server = alone("one", "");
        Client client = context(server, SUPER).client();
        create(client, "/big", "");
        create(client, "/big/d", "");
        String at =
                "--at=0x" + Long.toHexString(send(client, Call.exists("/big/d")).czxid());
        String from = "--from=" + backup(server);
        send(client, Call.deleteRecursive("/big", 100));

        for (String options : List.of(at, at + " --apply", from, from + " --apply")) {
            assertThat(run(1, server, SUPER, RestoreVerb::new, ("/big/d " + options).split(" ", -1)))
                    .contains("/big does not exist either: restore or create it first")
                    .doesNotContain("create /big/d", "changes were made");
        }

        send(client, Call.createWithoutStat("/big", null, List.of(new AccessRule(4, "world", "anyone"))));
        assertThat(run(server, "digest:ann:secret", RestoreVerb::new, "/big/d --apply " + from))
                .as("a parent that the session may not read")
                .contains("1 of 1 changes were made");
    }

    @Test
    void backupWithinAQuotaComesBack() throws Exception {
        Server server = alone("one", "enforceQuota=true\n");
        Client client = context(server, SUPER).client();
        create(client, "/q", "");
        create(client, "/q/a", "x".repeat(900));
        create(client, "/q/b", "");
        create(client, "/zookeeper/quota/q", "");
        create(client, "/zookeeper/quota/q/zookeeper_limits", "count=-1,bytes=-1=;byteHardLimit=1000");
        create(client, "/zookeeper/quota/q/zookeeper_stats", "count=0,bytes=0");
        Path backup = backup(server);
        send(client, Call.delete("/q/a", -1));
        send(client, Call.set("/q/b", new byte[900], -1));

        assertThat(run(server, SUPER, RestoreVerb::new, "/q --apply --from " + backup))
                .contains("2 of 2 changes were made");
    }

    @Test
    void restoreThatAQuotaStopsHalfWayIsCompleteAfterARepetition() throws Exception {
        Server server = alone("one", "enforceQuota=true\n");
        Client client = context(server, SUPER).client();
        create(client, "/app", "");
        for (int i = 0; i < 10; i++) {
            enqueue(client, "/app");
        }
        send(client, Call.delete("/app/n0000000000", -1));
        send(client, Call.delete("/app/n0000000001", -1));
        send(client, Call.setAcl("/app", READ_ONLY, -1));
        String line = "/app --apply --from " + backup(server);
        send(client, Call.deleteRecursive("/app", 100));
        create(client, "/zookeeper/quota/app", "");
        create(client, "/zookeeper/quota/app/zookeeper_limits", "count=-1,bytes=-1=;countHardLimit=4");
        create(client, "/zookeeper/quota/app/zookeeper_stats", "count=0,bytes=0");

        assertThatThrownBy(() -> run(server, "digest:ann:secret", RestoreVerb::new, line))
                .isInstanceOf(ServerErrorException.class);
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("4 of 10 changes were made; repeat the command");
        assertThat(send(client, Call.acl("/app")).acl()).hasSize(2);
        send(client, Call.deleteRecursive("/zookeeper/quota/app", 100));
        run(server, "digest:ann:secret", RestoreVerb::new, line);

        assertThat(send(client, Call.acl("/app")).acl()).isEqualTo(READ_ONLY);
        assertThat(send(client, Call.count("/app"))).isEqualTo(8);
        assertThat(enqueue(client, "/app")).isEqualTo("/app/n0000000010");
    }

    /** Without the permission admin, a mark raises the counter by one, as it does below feature level 2. */
    @Test
    void commandRaisesACounterInSingleStepsAndNamesEphemeralZnodes() throws Exception {
        Server server = alone("one", "");
        Client client = context(server, SUPER).client();
        Call<String> parent = Call.createWithoutStat("/app", null, List.of(new AccessRule(15, "world", "anyone")));
        send(client, parent);
        create(client, "/app/taken", "");
        create(client, "/app/.synod-next-0000001200", "");
        send(client, Call.delete("/app/.synod-next-0000001200", -1));
        String at = "0x" + Long.toHexString(send(client, Call.exists("/app")).pzxid());

        Map<String, String> logins = Map.of("--at " + at, SUPER, "--from " + backup(server), "digest:ann:secret");
        for (String source : logins.keySet().stream().sorted().toList()) {
            send(client, Call.deleteRecursive("/app", 100));
            send(client, parent);
            send(client, Call.create("/app/taken", null, AccessRule.OPEN, CreateOptions.EPHEMERAL));

            assertThat(run(
                            1,
                            server,
                            Objects.requireNonNull(logins.get(source)),
                            RestoreVerb::new,
                            ("/app --apply " + source).split(" ", -1)))
                    .contains("sequence /app\n", "/app/taken stays: it is ephemeral now");

            assertThat(enqueue(client, "/app")).isEqualTo("/app/n0000001200");
        }
    }

    /** Returns the messages on the standard error. */
    private String seed(Path backup, String home, String... more) {
        List<String> words = new ArrayList<>(List.of("--from=" + backup, "--data-dir=" + folder.resolve(home)));
        words.addAll(List.of(more));
        StringWriter err = new StringWriter();
        int code = new CommandLine(new SeedVerb())
                .setOut(new PrintWriter(new StringWriter()))
                .setErr(new PrintWriter(err, true))
                .execute(words.toArray(String[]::new));
        assertThat(code).as("%s", err).isZero();
        return err.toString();
    }

    @Test
    void seedWarnsAboutTheBackupOfAMirrorUnlessItIsMadeWritable() throws Exception {
        Server source = alone("source", "");
        Files.writeString(
                Files.createDirectories(folder.resolve("mirror/mirror-logins")).resolve("main"), SUPER);
        Server mirror = alone("mirror", "");
        create(context(source, SUPER).client(), "/a", "one");
        admin(mirror).get("/commands/mirror_add?name=main&from=127.0.0.1:" + source.adminPort());
        Await.until(() -> admin(mirror).get("/api/v1/tree/a").statusCode() == 200);
        Path backup = backup(mirror);

        assertThat(seed(backup, "same"))
                .contains(
                        "warning: the backup has the mirror main", "is read-only", "seed every voter with --writable");
        assertThat(seed(backup, "open", "--writable")).isEmpty();

        Client client = context(alone("open", ""), SUPER).client();
        assertThat(send(client, Call.set("/a", null, 0)).version()).isOne();
    }

    @Test
    void restoreFromAFileWarnsOfAContainerThatVanishesWithTheData() throws Exception {
        Server server = alone("data", "");
        Client client = context(server, SUPER).client();
        List<String> leaves = List.of("/a/box", "/a/plain");
        create(client, "/a", "");
        for (String path : leaves) {
            create(client, path, "saved");
        }
        Path backup = backup(server);
        Path file = Files.writeString(folder.resolve("export"), run(server, SUPER, ExportVerb::new, "/a"));
        for (String path : leaves) {
            send(client, Call.delete(path, -1));
            send(
                    client,
                    Call.create(
                            path,
                            null,
                            AccessRule.OPEN,
                            path.endsWith("box") ? CreateOptions.CONTAINER : CreateOptions.PERSISTENT));
            send(client, Call.create(path + "/live", null, AccessRule.OPEN, CreateOptions.EPHEMERAL));
        }

        for (String text : List.of(
                run(server, SUPER, RestoreVerb::new, "/a --from " + backup),
                run(server, SUPER, ImportVerb::new, file.toString()))) {
            assertThat(text).contains("/a/box is a container now, so").doesNotContain("/a/plain is");
        }
        assertThat(run(server, "digest:guest:guest", ImportVerb::new, file.toString()))
                .contains("/a/box is a container now, so");
        Path withoutKinds = Files.writeString(
                folder.resolve("old"), Files.readString(file).replace("\"hasKinds\":true", "\"hasKinds\":false"));
        assertThat(run(server, SUPER, ImportVerb::new, withoutKinds + " --apply"))
                .contains("/a/box is a container now, so");
        assertThat(run(server, SUPER, ImportVerb::new, withoutKinds.toString())).doesNotContain("container");
        assertThat(run(1, server, SUPER, ImportVerb::new, file.toString(), "--apply"))
                .contains("It was saved as a persistent znode", "the result is incomplete");
    }
}
