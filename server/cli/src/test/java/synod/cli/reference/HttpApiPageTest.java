package synod.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.output.JsonText;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.json.JsonReader;
import synod.service.zookeeper.history.ZnodeChange;
import synod.testkit.GeneratedTable;
import synod.testkit.Ports;
import synod.testkit.ZooCfg;
import synod.tree.ErrorCode;
import synod.tree.Paths;

/**
 * Generates the fields and errors in {@code docs/reference/http-api.md} from the answers of a server, and compares the examples with
 * them. Each test has its own znodes.
 */
@Timeout(120)
final class HttpApiPageTest {
    private static final String FILE = "docs/reference/http-api.md";
    private static final PageText PAGE = PageText.read(FILE);
    private static final PageText.Table ZNODES = PAGE.section("Znodes").table("Request");
    private static final PageText HISTORY = PAGE.section("History");
    private static final PageText STATE = PAGE.section("State and events");
    private static final PageText TOP = PAGE.section("The busiest clients");
    private static final PageText STREAM = PAGE.section("The change stream");
    private static final String SOURCES = "server/server/src/main/java/synod/";
    private static final List<ErrorCode> USUAL_ERRORS = List.of(
            ErrorCode.BAD_ARGUMENTS,
            ErrorCode.INVALID_ACL,
            ErrorCode.NO_AUTH,
            ErrorCode.NO_NODE,
            ErrorCode.BAD_VERSION,
            ErrorCode.NODE_EXISTS,
            ErrorCode.NOT_EMPTY,
            ErrorCode.QUOTA_EXCEEDED,
            ErrorCode.THROTTLED_OP,
            ErrorCode.SYSTEM_ERROR);

    private static PageServer server;

    private final FieldTable fields = new FieldTable("Answer to", "stat", "connection", "counts");

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        server = PageServer.serving(folder, "synod.backup.dir=" + folder.resolve("backups") + "\n");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** Sends a request such as {@code GET tree/a}, requires a status, and returns the whole answer. */
    private static Map<String, @Nullable Object> send(PageServer to, String request, int status) throws IOException {
        String[] words = request.split(" ", 2);
        HttpResponse<String> answer =
                to.admin().send(words[0], words[1].startsWith("/") ? words[1] : "/api/v1/" + words[1]);
        assertThat(answer.statusCode()).as(request + ": " + answer.body()).isEqualTo(status);
        return JsonReader.parse(answer.body());
    }

    /** Returns a successful answer, without the fields that all answers have. */
    private static Map<String, @Nullable Object> ok(String request) throws IOException {
        Map<String, @Nullable Object> answer = send(server, request, 200);
        Set<String> common = PAGE.sentence("Each answer also has").names();
        assertThat(answer.keySet()).containsAll(common);
        answer.keySet().removeAll(common);
        return answer;
    }

    /** Repeats a request until a list of its answer has an object. */
    private static Map<String, @Nullable Object> withRows(String request, String list) {
        return PageServer.patiently()
                .until(
                        () -> ok(request),
                        answer -> !Fields.top(answer.get(list)).isEmpty());
    }

    private static Map<String, @Nullable Object> example(PageText section) {
        return JsonReader.parse(section.between("```json", "```").text());
    }

    private static void createEphemeral(Client client, String path) throws InterruptedException {
        client.call(Call.create(path, null, AccessRule.OPEN, CreateOptions.EPHEMERAL));
    }

    @Test
    void znodesHaveTheFieldsOfTheirRows() throws IOException, InterruptedException {
        fields.add("`POST`", ok("POST tree/app"));
        ok("POST tree/app/config");
        server.json("quota set /app --count 10");
        Map<String, @Nullable Object> example = example(PAGE.section("Znodes"));
        assertThat(Fields.paths(ok("GET tree/app/config"))).isEqualTo(Fields.paths(example));
        Map<String, @Nullable Object> written = ok("PUT tree/app?version=-1");
        fields.add("`PUT`", written);
        assertThat(Fields.names(written.get("stat"))).isEqualTo(Fields.names(example.get("stat")));
        try (Client client = server.connect()) {
            createEphemeral(client, "/app/" + "0".repeat(32) + "__lock__0000000001");
            for (String op : List.of("children", "search", "recipes", "count", "usage", "export")) {
                fields.add("`GET ?op=" + op + "`", ok("GET tree/app?text=config&op=" + op));
            }
        }
        fields.add("`POST ?op=copy`", ok("POST tree/app?op=copy&to=/copy"));
        fields.add("`POST ?op=move`", ok("POST tree/copy?op=move&to=/moved"));
        for (String how : List.of("version=-1", "recursive=true")) {
            fields.add("`POST ?op=acl`", ok("POST tree/moved?op=acl&acl=world:anyone:cdrwa&" + how));
        }
        for (String how : List.of("version=-1", "recursive=true", "recursive=true&atomic=true")) {
            ok("POST tree/old");
            fields.add("`DELETE`", ok("DELETE tree/old?" + how));
        }
        fields.check(FILE, "znodes");
    }

    @Test
    @SuppressWarnings("try") // The lock only has to stay held.
    void listsHaveTheFieldsOfTheirRows() throws IOException, InterruptedException {
        try (Client client = server.connect()) {
            Map<String, @Nullable Object> all = ok("GET sessions");
            fields.add("`GET /api/v1/sessions`", all);
            Map<String, @Nullable Object> one = ok("GET sessions/" + JsonText.hex(client.sessionId()));
            fields.add("`GET /api/v1/sessions/0x1f`", one);
            assertThat(Fields.names(one.get("connection"))).isEqualTo(Fields.names(all.get("sessions")));
            fields.add("`GET /api/v1/balance`", ok("GET balance"));
            fields.add("`POST /api/v1/balance`", ok("POST balance?ageMillis=600000"));
        }
        fields.add("`GET /api/v1/sessions?ended=true`", withRows("GET sessions?ended=true", "sessions"));
        try (LockClient client = LockClient.connect(LockClientSettings.of("127.0.0.1:" + server.lockPort));
                HeldLock held = client.acquire("job")) {
            fields.add("`GET /api/v1/locks`", ok("GET locks"));
            fields.add("`GET /api/v1/lock-sessions`", ok("GET lock-sessions"));
            String holder = "revocation/"
                    + client.locks().locks().get(0).holders().get(0).session();
            fields.add("`GET /api/v1/revocation/ID`", ok("GET " + holder));
            fields.add("`POST /api/v1/revocation/ID`", ok("POST " + holder));
        }
        fields.add("`GET /api/v1/lock-sessions?ended=true`", withRows("GET lock-sessions?ended=true", "sessions"));
        server.json("guard add /guarded --lock job");
        fields.add("`GET /api/v1/guards`", ok("GET guards"));
        Map<String, @Nullable Object> backups = withRows("GET backups", "backups");
        fields.add("`GET /api/v1/backups`", backups);
        fields.add(
                "`GET /api/v1/backups/NAME`",
                ok("GET backups/" + Fields.at(backups.get("backups"), "name").get(0)));
        fields.add("`GET /api/v1/settings`", ok("GET settings"));
        fields.add("`POST /api/v1/tokens/NAME/issue`", ok("POST tokens/job/issue?role=viewer"));
        fields.add("`GET /api/v1/tokens`", ok("GET tokens"));
        fields.add("`POST /api/v1/tokens/NAME/revoke`", ok("POST tokens/job/revoke"));
        fields.check(FILE, "lists");
    }

    @Test
    void historyAndRestoreHaveTheirFields() throws IOException, InterruptedException {
        ok("POST tree/undo");
        Object zxid =
                Fields.at(ok("PUT tree/undo?version=-1").get("stat"), "mzxid").get(0);
        assertThat(Fields.paths(ok("GET history/undo"))).isEqualTo(Fields.paths(example(HISTORY)));
        ok("PUT tree/undo?version=-1&null=true");
        try (Client client = server.connect()) {
            for (String path : List.of("/undo/a", "/undo/b")) {
                client.call(Call.createWithoutStat(path, null, AccessRule.OPEN));
            }
            createEphemeral(client, "/undo/a/own");
            Object changes = ok("GET history/undo?subtree=true&group=true").get("changes");
            fields.add("`group` in a change", Fields.at(changes, "group"));
            fields.add("`/api/v1/undo`", ok("GET undo/undo?session=" + JsonText.hex(client.sessionId())));
            Object preview = ok("GET restore/undo?at=" + zxid);
            assertThat(Fields.names(ok("POST restore/undo?at=" + zxid))).isEqualTo(Fields.names(preview));
            fields.add("`/api/v1/restore`", preview);
        }
        fields.check(FILE, "history");
        assertThat(HISTORY.sentence("`cause` is").names())
                .containsExactlyInAnyOrderElementsOf(Stream.of(ZnodeChange.Cause.values())
                        .map(JsonObject::word)
                        .toList());
    }

    /** Returns the state of a voter without a quorum, which has a problem and needs attention. */
    private static Map<String, @Nullable Object> stateWithAProblem(Path folder) throws IOException {
        ZooCfg.writeId(folder, 1);
        try (ServerSocket silent = Ports.listen();
                PageServer voter = new PageServer(
                        folder,
                        "server.1=127.0.0.1:" + Ports.free() + ":1\nserver.2=127.0.0.1:" + silent.getLocalPort()
                                + ":2\n")) {
            return PageServer.patiently()
                    .until(
                            () -> JsonReader.parse(
                                    voter.admin().get("/api/v1/now").body()),
                            now -> now.get("problem") != null);
        }
    }

    @Test
    void stateHasTheFieldsOfItsTable(@TempDir Path folder) throws IOException {
        Map<String, @Nullable Object> now = PageServer.patiently()
                .until(
                        () -> ok("GET now"),
                        state -> Fields.at(state.get("server"), "serving").contains(true));
        List<Object> both = List.of(now, stateWithAProblem(folder));
        FieldTable parts = new FieldTable("Part");
        for (String part :
                List.of("caller", "server", "ensemble", "problem", "attention", "storage", "current", "events")) {
            parts.add("`" + part + "`", Fields.at(both, part));
        }
        parts.check(FILE, "state");
        assertThat(now.keySet())
                .isEqualTo(new PageText(parts.rowNames()
                                + STATE.sentence("Besides these").text())
                        .names());
        assertThat(Fields.names(now.get("series"))).isEqualTo(Fields.names(now.get("current")));
        assertThat(Fields.top(now.get("members")))
                .isEqualTo(ok("GET /commands/members").keySet());
    }

    @Test
    void kindsOfEventsAreThoseOfTheSources() {
        Set<String> kinds = new TreeSet<>();
        for (String file : List.of("ServerEvents", "EventFeed")) {
            // The kind stands before the level.
            kinds.addAll(PageText.read(SOURCES + "feature/console/" + file + ".java")
                    .all("\"(\\w+)\",\\s+[^\",;]*Level\\."));
        }
        assertThat(STATE.sentence("The kinds of events are").names()).isEqualTo(kinds);
    }

    @Test
    void topHasTheFieldsOfItsExample() throws IOException, InterruptedException {
        try (Client client = server.connect()) {
            // Only recent requests have a row.
            Map<String, @Nullable Object> top = PageServer.patiently()
                    .until(
                            () -> {
                                client.call(Call.exists("/"));
                                return ok("GET top");
                            },
                            answer -> !Fields.top(answer.get("rows")).isEmpty());
            assertThat(Fields.paths(top)).isEqualTo(Fields.paths(example(TOP)));
        }
    }

    @Test
    void changeStreamHasTheFieldsAndOperationsOfThePage() throws IOException {
        ok("POST tree/stream");
        List<Map<String, @Nullable Object>> events = new ArrayList<>();
        try (Stream<String> lines = server.admin()
                .send(
                        "GET",
                        "/changes?path=/stream&from=start&format=jsonl",
                        BodyPublishers.noBody(),
                        BodyHandlers.ofLines())
                .body()) {
            Iterator<String> rest = lines.iterator();
            readUpTo("snapshot-end", rest, events);
            ok("POST tree/stream/a");
            ok("PUT tree/stream/a?version=-1");
            ok("DELETE tree/stream/a?version=-1");
            readUpTo("d", rest, events);
        }
        assertThat(Fields.paths(events))
                .isEqualTo(Fields.paths(
                        JsonReader.parse(STREAM.between("\ndata: ", "\n").text())));
        // This stream has no reason to fail.
        Set<Object> ops = new HashSet<>(
                PageText.read(SOURCES + "feature/mirror/ChangeWriter.java").all("begin\\(\"([\\w-]+)\""));
        ops.addAll(Fields.at(events, "op"));
        assertThat(ops).isEqualTo(STREAM.table("`op`").column(0).names());
    }

    private static void readUpTo(String op, Iterator<String> lines, List<Map<String, @Nullable Object>> events) {
        while (!Fields.at(events, "op").contains(op)) {
            events.add(JsonReader.parse(lines.next()));
        }
    }

    /** Requires that the refusal of a wrong value lists the documented ones. */
    private static void assertValues(String request, Collection<String> documented) throws IOException {
        PageText refusal = new PageText(
                String.valueOf(send(server, request + "=wrong", 400).get("error")));
        assertThat(refusal.between("[", "]").all("(\\w+)")).as(request).containsExactlyInAnyOrderElementsOf(documented);
    }

    @Test
    void argumentsHaveTheirValues() throws IOException {
        PageText.Table top = TOP.table("Argument");
        assertValues("GET top?by", top.cell("`by`", 1).names());
        assertValues("GET top?order", top.cell("`order`", 1).names());
        assertValues("GET top?window", top.cell("`window`", 1).all("(\\d+)"));
        assertValues(
                "GET tree/?op=search&text=a&in",
                ZNODES.column(1).between("`in` (", ")").names());
        assertValues(
                "POST tree/a?kind", ZNODES.column(1).between("`kind` (", ")").names());
        // The page shows the default operation without its name.
        assertValues(
                "GET tree/?op",
                Stream.concat(Stream.of("read"), ZNODES.column(0).all("GET \\?op=(\\w+)").stream())
                        .toList());
        assertValues(
                "POST tree/a?op",
                Stream.concat(Stream.of("create"), ZNODES.column(0).all("POST \\?op=(\\w+)").stream())
                        .toList());
    }

    /** Returns the codes of the errors that the routes create themselves, each with its status. */
    private static Map<String, Integer> codesOfTheSources() throws IOException {
        Map<String, Integer> statuses = new TreeMap<>(Map.of("HttpResponseStatus.BAD_GATEWAY.code()", 502));
        PageText.read(SOURCES + "server/api/ApiException.java")
                .all("int (\\w+ = \\d+);")
                .forEach(constant -> {
                    String[] parts = constant.split(" = ", 2);
                    statuses.put(parts[0], Integer.valueOf(parts[1]));
                });
        Pattern refusal = Pattern.compile(
                "new (?:ApiException|AdminAnswer)\\(\\s*(?:ApiException\\.)?([\\w.()]+),\\s*(?:[\\w.]+\\(\"code\","
                        + " )?\"(\\w+)\"");
        Map<String, Integer> codes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(Path.of("../..", SOURCES))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                refusal.matcher(Files.readString(file))
                        .results()
                        .filter(found -> statuses.containsKey(found.group(1)))
                        .forEach(found -> codes.put(found.group(2), statuses.get(found.group(1))));
            }
        }
        return codes;
    }

    @Test
    void errorsHaveTheCodesAndStatusesOfTheSources() throws IOException {
        Map<String, Integer> codes = codesOfTheSources();
        for (ErrorCode error : USUAL_ERRORS) {
            codes.putIfAbsent(
                    JsonObject.word(error),
                    ApiException.of(error, Paths.ROOT).answer().status());
        }
        Map<Integer, String> byStatus = new TreeMap<>();
        codes.forEach((code, status) -> byStatus.merge(status, "`" + code + "`", (a, b) -> a + ", " + b));
        GeneratedTable table = new GeneratedTable("Status", "Codes");
        byStatus.forEach((status, names) -> table.add(List.of(status.toString(), names)));
        table.check(FILE, "errors");
        assertThat(send(server, "GET tree/missing", 404).keySet())
                .containsAll(PAGE.sentence("A failed request has").names());
    }
}
