package synod.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.CommandRun;
import synod.cli.Main;
import synod.cli.Verbs;
import synod.client.Call;
import synod.client.Client;
import synod.client.Event;
import synod.server.json.JsonReader;
import synod.testkit.Ports;

/** Generates the fields of {@code --json} in {@code docs/reference/commands.md} from the output of the commands. */
@Timeout(120)
final class JsonOutputPageTest {
    private static final String FILE = "docs/reference/commands.md";
    private static final PageText PAGE = PageText.read(FILE);
    private static final PageText API = PageText.read("docs/reference/http-api.md");

    private final FieldTable fields = new FieldTable("Command", "stat", "stats", "figures", "counts", "fingerprints");
    private final PageServer server;

    JsonOutputPageTest(@TempDir Path folder) throws IOException {
        server = PageServer.serving(folder, "admin.rateLimiterIntervalInMS=0");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void everyRowHasTheFieldsOfItsCommands(@TempDir Path folder)
            throws IOException, InterruptedException, ExecutionException {
        addZnodes();
        addSessions();
        addWatch();
        addHistory();
        addBackups(folder);
        addSnapshots(folder);
        Path export = Files.write(
                folder.resolve("export"),
                server.run("export /moved")
                        .text()
                        .lines()
                        .filter(line -> line.startsWith("{"))
                        .toList());
        server.json("set /moved changed");
        fields.add("`import`", server.json("import --diff " + export));
        addOperations(folder);
        fields.add("an error", PageServer.json(1, "get /missing --server " + server.address()));
        fields.check(FILE, "json");

        Set<String> withRow = new PageText(fields.rowNames()).names();
        Main.line(Verbs.ALL).getSubcommands().forEach((name, command) -> {
            if (Verbs.ofShell(Verbs.ALL).containsKey(name)
                    && command.getCommandSpec().findOption("--json") != null) {
                assertThat(withRow).contains(name);
            }
        });
    }

    private void addZnodes() {
        for (String line : List.of(
                "create /app", "create /app/secret", "set /app on", "stat /app", "acl /app/secret ip:10.0.0.1:r")) {
            fields.add("`set`, `stat`, `create`, `acl` with a new ACL", server.json(line));
        }
        fields.add("`acl --recursive`", server.json("acl --recursive /app/secret ip:10.0.0.1:ra"));
        fields.add("`get`", server.json("get /app"));
        fields.add("the object `stat`", Fields.at(server.json("get /app"), "stat"));
        fields.add("`ls`", server.json("ls -l /app"));
        fields.add("`tree`", PageServer.json(1, "tree /app --server " + server.address()));
        fields.add("`find`", server.json("find /app"));
        fields.add("`count`", server.json("count /app"));
        fields.add("`du`", server.json("du /app"));
        fields.add("`acl`", server.json("acl /app"));
        fields.add("`multi`", server.json("multi create+/old"));
        fields.add("`delete`", server.json("delete /old"));
        fields.add("`sync`", server.json("sync"));
        server.json("guard add /guarded --lock job");
        fields.add("`guard`", server.json("guard"));
        server.json("quota set /app --count 10");
        fields.add("`quota`", server.json("quota"));
        fields.add("`rate-limit`", server.json("rate-limit set /limited --rate 10"));
        server.json("create /copied");
        fields.add("`cp`, `mv`", server.json("cp /copied /copy"), server.json("mv /copy /moved"));
        fields.add("`acl --inherit`", server.json("acl --inherit /moved auth::all"));
    }

    private void addBackups(Path folder) throws IOException {
        assertThat(server.run("backup save " + folder).code()).isZero();
        List<Map<String, @Nullable Object>> listed = PageServer.json(0, "backup list " + folder);
        fields.add("`backup list`", listed);
        Files.writeString(folder.resolve("torn.backup"), "torn");
        List<Map<String, @Nullable Object>> verified = PageServer.json(1, "backup verify " + folder);
        fields.add("`backup verify`", verified);
        assertThat(Fields.at(verified, "good")).containsExactlyInAnyOrder(true, false);
        assertThat(Fields.at(verified, "zxid")).containsAll(Fields.at(listed, "zxid"));
    }

    private void addSnapshots(Path folder) {
        Path before = folder.resolve("before");
        Path after = folder.resolve("after");
        assertThat(server.run("backup save " + before).code()).isZero();
        server.json("create /later data");
        assertThat(server.run("backup save " + after).code()).isZero();
        fields.add("`snapshot stat`", PageServer.json(0, "snapshot stat " + after));
        Object verified = PageServer.json(1, "snapshot verify " + after + " " + folder.resolve("torn.backup"));
        assertThat(Fields.at(verified, "good")).containsExactly(true, false);
        fields.add("`snapshot verify`", verified);
        Object differences = PageServer.json(1, "snapshot diff --path /later " + before + " " + after);
        assertThat(Fields.at(differences, "change")).containsExactly("created");
        fields.add("`snapshot diff`, `recover diff`", differences);
    }

    private void addOperations(Path folder) throws InterruptedException {
        Object check = server.json("upgrade check");
        assertThat(Fields.at(check, "passed")).containsExactly(true);
        fields.add("`upgrade check`", check);
        fields.add("`upgrade status`, `upgrade finish`", server.json("upgrade status"), server.json("upgrade finish"));
        Object balance = server.json("balance --dry-run");
        assertThat(Fields.at(balance, "even")).containsExactly(true);
        fields.add("`balance`", balance);
        try (Client stuck = server.connect()) {
            Object preview = server.json("expire --dry-run 0x" + Long.toHexString(stuck.sessionId()));
            assertThat(Fields.at(preview, "ended")).containsExactly(false);
            fields.add("`expire`", preview);
        }
        Object silent = PageServer.json(3, "migrate status --admin 127.0.0.1:" + Ports.free());
        assertThat(Fields.at(silent, "error")).singleElement().asString().contains("no answer");
        fields.add("`migrate status`", server.json("migrate status"), silent);
        Object refused = PageServer.json(1, "migrate check --config zoo.cfg --server " + server.address());
        assertThat(Fields.at(refused, "passed")).containsExactly(false);
        assertThat(Fields.at(refused, "problems")).isNotEmpty();
        fields.add("`migrate check`, `migrate compare`", refused);
        String tokens = " --file " + folder.resolve("tokens");
        assertThat(CommandRun.of(List.of(("token create job --role viewer" + tokens).split(" ")))
                        .code())
                .isZero();
        fields.add("`token list`", PageServer.json(0, "token list" + tokens));
    }

    private void addSessions() throws IOException {
        fields.add("`whoami`", server.json("whoami"));
        fields.add("`ephemerals`", server.json("ephemerals"));
        fields.add("`status`", server.json("status --all --ensemble --timeout 1m"));
        try (ServerSocket silent = Ports.listen()) {
            fields.add(
                    "`session`",
                    server.json("session"),
                    server.json("session 0x1 --timeout 1m"),
                    PageServer.json(3, "session 0x1 --timeout 10ms --server 127.0.0.1:" + silent.getLocalPort()));
        }
    }

    private void addWatch() throws InterruptedException, ExecutionException {
        FutureTask<Object> watch = new FutureTask<>(() -> server.json("watch /app --count 1"));
        new Thread(watch).start();
        // The command does not show when its watch is set.
        PageServer.patiently().until(() -> {
            server.json("set /app again");
            return watch.isDone();
        });
        fields.add("`watch`, `--watch`", watch.get());
        assertThat(PAGE.sentence("The `event` of a watch is").names())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(Event.Kind.values()).map(Event.Kind::apiName).toList());
    }

    private void addHistory() throws InterruptedException {
        try (Client open = server.connect()) {
            open.call(Call.sync("/"));
            fields.add("`sessions`", server.json("sessions"));
        }
        Object history = server.json("history /app --each");
        Object example = JsonReader.parse(
                API.section("History").between("```json", "```").text());
        assertThat(Fields.paths(history)).isEqualTo(Fields.paths(Fields.at(example, "changes")));
        fields.add("`history`", history);
        Object zxid = Fields.at(Fields.at(server.json("set /app last"), "stat"), "mzxid")
                .get(0);
        fields.add("`undo`", server.json("undo /app --change " + zxid));
        fields.add("`restore`", server.json("restore /app --before " + zxid));
        assertThat(Fields.top(server.json("restore /app --at 0s"))).contains("timeMillis");
    }

    @Test
    void topHasTheFieldsOfItsTable() throws IOException {
        // Only recent requests have a row.
        List<?> report = PageServer.patiently()
                .until(
                        () -> {
                            server.json("ls /");
                            return server.json("top --once");
                        },
                        lines -> !Fields.top(Fields.at(lines, "rows")).isEmpty());
        fields.add("`top`", report);
        fields.check(FILE, "top");
        Object example = JsonReader.parse(
                API.section("The busiest clients").between("```json", "```").text());
        assertThat(Fields.names(Fields.at(report, "rows"))).isEqualTo(Fields.names(Fields.at(example, "rows")));
    }
}
