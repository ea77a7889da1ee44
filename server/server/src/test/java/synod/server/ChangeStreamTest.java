package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.server.http.AdminRole;
import synod.service.mirror.state.Position;
import synod.testkit.FileTrees;
import synod.testkit.Http;

/** Tests of {@code GET /changes} against running servers: items 56 to 63 of the mirrors. */
@Tag("full")
final class ChangeStreamTest extends ShippingTestCase {
    private static final String LINES = "format=jsonl&path=/app&from=";
    private static final List<AccessRule> SECRET =
            List.of(new AccessRule(31, "digest", "bob:fyVmFCwVbTJYrznoSu1koqYEYF0="));

    private static String data(String event) {
        return new String(Base64.getDecoder().decode(field(event, "data")), StandardCharsets.UTF_8);
    }

    @Test
    void item56_copyAndChangesRebuildTheTreeUnderLoad() throws Exception {
        Server server = single("a", "");
        Client client = client(server);
        Map<String, String> expected = new TreeMap<>(Map.of("/app", ""));
        client.call(creation("/app", ""));
        client.call(creation("/other", ""));
        for (int i = 0; i < 5_000; i++) {
            expected.put("/app/" + i, "first");
            assertThat(client.send(creation("/app/" + i, "first"))).isNotCompletedExceptionally();
        }
        client.call(Call.sync("/"));
        AtomicBoolean isCopied = new AtomicBoolean();
        FutureTask<Void> load = new FutureTask<>(() -> {
            SplittableRandom random = new SplittableRandom(56);
            for (int i = 0; i < 200 || !isCopied.get(); i++) {
                String path = "/app/" + random.nextInt(6_000);
                if (expected.put(path, "v" + i) == null) {
                    client.call(creation(path, "v" + i));
                } else if (random.nextBoolean()) {
                    client.call(update(path, "v" + i));
                } else {
                    client.call(Call.delete(path, -1));
                    expected.remove(path);
                }
            }
            client.call(update("/other", "hidden"));
            client.call(creation("/app/end", ""));
            return null;
        });
        new Thread(load).start();
        Reader reader = changes(server, LINES + "start");
        Map<String, String> rebuilt = new TreeMap<>();
        String event = reader.event();
        for (; field(event, "op").equals("r"); event = reader.event()) {
            assertThat(rebuilt.put(field(event, "path"), data(event))).isNull();
        }
        assertThat(field(event, "op")).isEqualTo("snapshot-end");
        isCopied.set(true);
        for (event = reader.event(); !field(event, "path").equals("/app/end"); event = reader.event()) {
            String op = field(event, "op");
            String old = op.equals("d")
                    ? rebuilt.remove(field(event, "path"))
                    : rebuilt.put(field(event, "path"), data(event));
            assertThat(old == null).as(event).isEqualTo(op.equals("c"));
        }
        load.get();
        assertThat(rebuilt).isEqualTo(expected);
    }

    /** A reader drops an incomplete event, so a cut at any byte is a cut after an event. */
    @Test
    void item57_readerContinuesAfterEachEventAtAnotherServer() throws Exception {
        List<Server> three = ensemble(SUPER);
        Client client = client(three.get(0));
        Reader first = changes(three.get(0), LINES + "now");
        String begin = field(first.line(), "id");
        client.call(creation("/app", "0"));
        client.call(Call.multi(List.of(creation("/app/a", "1"), creation("/app/b", "2"), update("/app/a", "3"))));
        client.call(Call.delete("/app/b", -1));
        client.call(update("/app", "end"));
        List<String> all = new ArrayList<>();
        while (all.size() < 6) {
            all.add(first.event());
        }
        for (int had = 0; had < all.size(); had++) {
            Reader next = changes(
                    three.get(1 + had % 2),
                    LINES + "start",
                    "Last-Event-ID",
                    had == 0 ? begin : field(all.get(had - 1), "id"));
            for (String event : all.subList(had, all.size())) {
                assertThat(next.event()).isEqualTo(event);
            }
        }
    }

    @Test
    void item58_lostPositionNamesTheOldestOne() throws Exception {
        Server server = single("a", "synod.changes.maxMiB=8\n");
        Client client = client(server);
        client.call(creation("/app", ""));
        Reader first = changes(server, LINES + "now");
        String begin = field(first.line(), "id");
        first.lines().close();
        int versions = 0;
        while (versions < 40
                || field(get(server, "/commands/mirrors"), "oldest").equals(begin)) {
            versions = client.call(update("/app", "x".repeat(500_000))).version();
        }
        Reader next = changes(server, LINES + begin);
        assertThat(next.status()).isEqualTo(410);
        // The server may still be deleting files.
        String oldest = begin;
        while (next.status() == 410) {
            oldest = field(next.line(), "oldest");
            next = changes(server, "values=false&" + LINES + oldest);
        }
        long zxid = Position.parse(oldest).zxid();
        for (int version = 0; version < versions; ) {
            String event = next.event();
            assertThat(Long.decode(field(event, "zxid"))).isEqualTo(++zxid);
            assertThat(event).doesNotContain("\"data\":");
            version = Integer.parseInt(field(event, "version"));
        }
    }

    @Test
    void items59And63_partsOfAMultiComeTogether() throws Exception {
        Server server = single("a", "");
        Client client = client(server);
        for (String path : List.of("/app", "/app/a", "/app/b", "/other")) {
            client.call(creation(path, ""));
        }
        AtomicBoolean isDone = new AtomicBoolean();
        FutureTask<Void> load = new FutureTask<>(() -> {
            while (!isDone.get()) {
                client.call(Call.multi(List.of(update("/app/a", ""), update("/other", ""), update("/app/b", ""))));
            }
            return null;
        });
        new Thread(load).start();
        for (int i = 0; i < 10; i++) {
            Reader reader = changes(server, LINES + "now");
            String one = reader.event();
            assertThat(one)
                    .contains(
                            "\"path\":\"/app/a\"",
                            "\"part\":0,\"parts\":2",
                            "\"before\":{\"version\":" + (Integer.parseInt(field(one, "version")) - 1) + "}");
            assertThat(reader.event())
                    .contains(
                            "\"path\":\"/app/b\"", "\"part\":1,\"parts\":2", "\"zxid\":\"" + field(one, "zxid") + "\"");
            reader.lines().close();
        }
        isDone.set(true);
        load.get();
    }

    @Test
    void item60_readerSeesOnlyWhatItMayReadNow() throws Exception {
        Server server = single("a", "");
        Client client = client(server);
        String viewer = token("a", AdminRole.VIEWER).replace(':', ' ');

        client.call(creation("/app", ""));
        Reader live = changes(server, LINES + "now", "Authorization", viewer);
        String begin = field(live.line(), "id");
        client.call(Call.multi(List.of(
                Call.create("/app/secret", null, SECRET, CreateOptions.PERSISTENT), creation("/app/open", ""))));
        assertThat(live.event()).contains("/app/open", "\"part\":0,\"parts\":1");
        client.call(Call.setAcl("/app/open", SECRET, -1));
        client.call(update("/app/open", "closed now"));
        client.call(Call.delete("/app/secret", -1));
        client.call(creation("/app/secret", "public"));
        String closing = live.event();
        assertThat(closing)
                .contains("\"op\":\"d\"", "/app/open", "\"what\":\"acl\"", "\"after\":null", "\"before\":null");
        assertThat(data(live.event())).isEqualTo("public");

        Reader late = changes(server, LINES + begin, "Authorization", viewer);
        assertThat(late.event()).isEqualTo(closing);
        assertThat(data(late.event())).isEqualTo("public");
        Reader copy = changes(server, LINES + "start", "Authorization", viewer);
        assertThat(List.of(field(copy.event(), "path"), field(copy.event(), "path"), field(copy.event(), "op")))
                .containsExactly("/app", "/app/secret", "snapshot-end");
        assertThat(changes(server, LINES + begin, "Authorization", viewer, "Synod-Login", "digest bob:secret")
                        .event())
                .contains("/app/secret", "\"parts\":2");
        assertThat(changes(
                                server,
                                LINES + begin,
                                "Authorization",
                                token("a", AdminRole.MIRROR).replace(':', ' '))
                        .event())
                .contains("/app/secret", "\"parts\":2");
    }

    @Test
    void item61_readersThatDoNotReadAreCutOff() throws Exception {
        Server server = single("a", "");
        Client client = client(server);
        client.call(creation("/app", ""));
        List<Reader> stalled = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            stalled.add(changes(server, LINES + "now"));
        }
        Reader healthy = changes(server, LINES + "now");
        // If the server kept all of this for each reader, the heap of the test would not be enough.
        for (int version = 1; version <= 600; version++) {
            client.call(update("/app", "x".repeat(100_000)));
            assertThat(field(healthy.event(), "version")).isEqualTo(Integer.toString(version));
        }
        awaitStatus(server, "\"links\" : 1,");
        String had = stalled.get(0).event();
        assertThat(field(changes(server, LINES + field(had, "id")).event(), "version"))
                .isEqualTo("2");
    }

    /** A path cannot have a line feed, but it can have the line separators of Unicode. */
    @Test
    void item62_namesAndDataSurviveBothFormats() throws Exception {
        Server server = single("a", "");
        Client client = client(server);
        Reader lines = changes(server, "format=jsonl");
        Reader events = changes(server, "");
        client.call(creation("/\"a\\ b\u2028\u00e4\u4e2d:", "one\r\n\ndata: two"));
        String event = lines.event();
        assertThat(field(event, "path")).isEqualTo("/\\\"a\\\\ b\\" + "u2028\u00e4\u4e2d:");
        assertThat(data(event)).isEqualTo("one\r\n\ndata: two");
        String line = events.line();
        while (!line.endsWith("/0")) {
            line = events.line();
        }
        assertThat(List.of(line, events.line(), events.line()))
                .containsExactly("id: " + field(event, "id"), "data: " + event, "");
    }

    @Test
    void item57_readerContinuesWithinMultiAfterLossOfPermission() throws Exception {
        Server server = single("a", "");
        Client client = client(server);
        String viewer = token("a", AdminRole.VIEWER).replace(':', ' ');
        client.call(creation("/app", ""));
        Reader live = changes(server, LINES + "now", "Authorization", viewer);
        client.call(Call.multi(List.of(creation("/app/a", ""), creation("/app/b", ""))));
        String had = field(live.event(), "id");
        String next = field(live.event(), "id");
        client.call(Call.setAcl("/app/a", SECRET, -1));
        client.call(creation("/app/end", ""));

        assertThat(changes(server, LINES + had, "Authorization", viewer).event())
                .contains("/app/b", next);
    }

    @Test
    void item60_readerCannotListTheChildrenOfHiddenZnode() throws Exception {
        Server server = single("a", "");
        Client client = client(server);
        String viewer = token("a", AdminRole.VIEWER).replace(':', ' ');
        client.call(creation("/app", ""));
        client.call(Call.create("/app/secret", null, SECRET, CreateOptions.PERSISTENT));
        client.call(creation("/app/secret/name", ""));
        client.call(creation("/app/secret/name/below", ""));

        Reader all = changes(server, LINES + "start", "Authorization", viewer);
        assertThat(List.of(field(all.event(), "path"), field(all.event(), "op")))
                .containsExactly("/app", "snapshot-end");
        client.call(update("/app/secret/name/below", ""));
        client.call(update("/app", ""));
        assertThat(field(all.event(), "path")).isEqualTo("/app");
        Reader named = changes(server, "format=jsonl&from=start&path=/app/secret/name", "Authorization", viewer);
        assertThat(field(named.event(), "path")).isEqualTo("/app/secret/name");
    }

    @Test
    void lateReaderLosesZnodesThatAreClosedByNow() throws Exception {
        Server server = single("a", "");
        Client client = client(server);
        String viewer = token("a", AdminRole.VIEWER).replace(':', ' ');
        for (String path : List.of("/app", "/app/a", "/app/b", "/app/b/below")) {
            client.call(creation(path, ""));
        }
        String begin =
                field(changes(server, LINES + "now", "Authorization", viewer).line(), "id");
        client.call(Call.delete("/app/a", -1));
        client.call(Call.create("/app/a", null, SECRET, CreateOptions.PERSISTENT));
        client.call(Call.setAcl("/app/b", SECRET, -1));
        client.call(Call.setAcl("/app/b/below", SECRET, -1));
        client.call(update("/app", "end"));

        Reader late = changes(server, LINES + begin, "Authorization", viewer);
        for (String expected : List.of("d /app/a", "d /app/b", "u /app")) {
            String event = late.event();
            assertThat(field(event, "op") + " " + field(event, "path")).isEqualTo(expected);
        }
        client.call(Call.setAcl("/app", SECRET, -1));
        assertThat(late.event()).contains("\"op\":\"d\"", "\"path\":\"/app\"");
        client.call(Call.setAcl("/app", AccessRule.OPEN, -1));
        assertThat(late.event()).contains("\"op\":\"u\"", "\"path\":\"/app\"", "\"what\":\"acl\"");
    }

    @Test
    void item60_readerNeedsTheLoginThatClientsNeed() throws Exception {
        Server server = single("a", "enforce.auth.enabled=true\nenforce.auth.schemes=digest\n");
        String viewer = token("a", AdminRole.VIEWER).replace(':', ' ');

        Reader refused = changes(server, "", "Authorization", viewer);
        assertThat(refused.status()).isEqualTo(403);
        assertThat(refused.line()).contains("[digest]");
        assertThat(changes(server, "", "Authorization", viewer, "Synod-Login", "digest bob:secret")
                        .status())
                .isEqualTo(200);
        assertThat(changes(
                                server,
                                "",
                                "Authorization",
                                token("a", AdminRole.MIRROR).replace(':', ' '))
                        .status())
                .isEqualTo(200);
    }

    /** The mirror has everything before the last event of the reader. */
    @Test
    void readerOfTheFirstLostChangeGetsConflict() throws Exception {
        Server source = single("a", "");
        Server mirror = mirrorOf(source);
        Client client = client(source);
        Reader atMirror = changes(mirror, LINES + "now");
        client.call(creation("/app", ""));
        String kept = field(atMirror.event(), "id");
        getAsSuper(mirror, "/commands/mirror_control?name=main&io=false&apply=false");
        client.call(update("/app", "lost"));
        String lost = field(changes(source, LINES + kept).event(), "id");
        getAsSuper(mirror, "/commands/mirror_promote?name=main&step=as_it_is&position=" + kept.replace("/0", ""));
        client(mirror).call(update("/app", "new"));

        assertThat(changes(mirror, LINES + lost).status()).isEqualTo(409);
        assertThat(data(changes(mirror, LINES + kept).event())).isEqualTo("new");
    }

    @Test
    void readerOfFencedSourceIsSentToTheSuccessor() throws Exception {
        Server source = single("a", "");
        Server mirror = mirrorOf(source);
        Reader reader = changes(source, LINES + "now");
        client(source).call(creation("/app", ""));
        getAsSuper(mirror, "/commands/mirror_promote?name=main&step=switch");
        awaitStatus(mirror, "\"phase\" : \"finished\"");
        client(mirror).call(update("/app", "new"));

        assertThat(field(reader.event(), "op")).isEqualTo("c");
        String last = field(reader.line(), "id");
        String line = reader.line();
        // A slow machine has a regular heartbeat before the last one.
        for (int i = 0; i < 2 && field(line, "op").equals("heartbeat"); i++) {
            last = field(line, "id");
            line = reader.line();
        }
        assertThat(line).contains("is fenced");
        assertThat(data(changes(mirror, LINES + last).event())).isEqualTo("new");
    }

    @Test
    void wrongRequestsGetAStatusAndAReason() throws Exception {
        Server server = single("a", "");
        assertThat(get(server, "/changes")).startsWith("HTTP/1.1 401 ");
        assertThat(get(server, "/commands/mirrors"))
                .as("a stranger cannot start the change log")
                .contains("\"oldest\" : null");
        assertThat(getAsSuper(server, "/changes?from=yesterday"))
                .startsWith("HTTP/1.1 400 ")
                .contains("a position looks like");
        assertThat(getAsSuper(server, "/changes?path=app"))
                .startsWith("HTTP/1.1 400 ")
                .contains("not a valid path");
        assertThat(getAsSuper(server, "/changes?format=xml"))
                .startsWith("HTTP/1.1 400 ")
                .contains("[sse, jsonl]");
        assertThat(getAsSuper(server, "/changes?from=00000002:0x1"))
                .startsWith("HTTP/1.1 409 ")
                .contains("does not contain 00000002:0x1");
    }

    @Test
    void readersCannotKeepOutHealthChecks() throws Exception {
        Server server = single("a", "");
        for (int i = 0; i < 64; i++) {
            assertThat(changes(server, "").status()).isEqualTo(200);
        }
        assertThat(changes(server, "").status()).isEqualTo(503);
        assertThat(get(server, "/health/live")).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void purgeClosesEarlierPositionsAlsoAfterARestartAndWithoutAHistory() throws Exception {
        String settings = "synod.history.keepHours=0\n";
        Server server = single("a", settings);
        Client client = client(server);
        client.call(creation("/app", ""));
        Reader live = changes(server, LINES + "now");
        String begin = field(live.line(), "id");
        client.call(update("/app", "gold"));
        client.call(update("/app", "harmless"));
        String ofSecret = field(live.event(), "id");
        String lastPurged = field(live.event(), "id").replace("/0", "");
        String log = "/commands/mirror_log?after=" + begin;
        assertThat(getAsSuper(server, log)).contains("Z29sZA==");

        assertThat(Http.at(server.adminPort())
                        .as(SUPER_USER)
                        .send("POST", "/api/v1/history/?op=purge")
                        .statusCode())
                .isEqualTo(200);

        client.call(update("/app", "later"));
        assertThat(data(live.event())).isEqualTo("later");
        for (int start = 0; start < 3; start++) {
            for (String from : List.of(begin, ofSecret)) {
                Reader refused = changes(server, LINES + from);
                assertThat(refused.status()).isEqualTo(410);
                String oldest = field(refused.line(), "oldest");
                assertThat(data(changes(server, LINES + oldest).event())).isEqualTo("later");
            }
            assertThat(getAsSuper(server, log)).contains("isPurged").doesNotContain("Z29sZA==");
            assertThat(getAsSuper(server, "/commands/mirror_log?after=" + lastPurged))
                    .contains("bGF0ZXI=");
            if (start == 1) {
                // Only the snapshot is left to tell of the purge.
                assertThat(getAsSuper(server, "/commands/snapshot?streaming=false"))
                        .startsWith("HTTP/1.1 200 ");
                close(server);
                FileTrees.delete(folder.resolve("a/synod/history"));
            } else {
                close(server);
            }
            server = single("a", settings);
        }
    }
}
