package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.server.ApiTestCase.ask;
import static synod.server.ApiTestCase.assertRefused;
import static synod.server.ApiTestCase.ok;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.feature.migration.SeedCommand;
import synod.server.http.AdminRole;
import synod.service.zookeeper.tree.SubtreeDeletion;
import synod.testkit.Http;
import synod.tree.Stat;

/** The writes of ClickHouse Keeper in everything that copies the tree or its changes: mirrors, streams, the history and backups. */
@Tag("full")
final class KeeperCopiesTest extends ShippingTestCase {
    private static final String CHANGES = "format=jsonl&path=/app&from=now";

    /** The changes of {@link #writeEachKind}. */
    private static final List<String> EVENTS = List.of(
            "c /app",
            "c /app/a",
            "c /app/a/b",
            "c /app/c",
            "d /app/c",
            "d /app/a/b",
            "d /app/a",
            "c /app/a",
            "c /app/end");

    private static Call<String> ifMissing(String path) {
        return Call.createIfMissing(path, new byte[] {'k'}, AccessRule.OPEN, CreateOptions.PERSISTENT);
    }

    /** Sends writes with and without an effect. Returns the last zxid before the first delete. */
    private static long writeEachKind(Client client) throws InterruptedException {
        for (String path : List.of("/app", "/app", "/app/a", "/app/a/b", "/app/c")) {
            client.call(ifMissing(path));
        }
        Stat last = client.call(Call.exists("/app/c"));
        client.call(Call.tryDelete("/app/a", -1));
        client.call(Call.multi(List.of(Call.checkStat("/app/c", last), Call.tryDelete("/app/c", -1))));
        client.call(Call.deleteRecursive("/app/c", 1));
        client.call(Call.multi(
                List.of(Call.deleteRecursive("/app/a", 2), Call.checkMissing("/app/a"), ifMissing("/app/a"))));
        client.call(ifMissing("/app/end"));
        return last.czxid();
    }

    private String login(String server) throws IOException {
        return "Authorization: " + token(server, AdminRole.ADMIN).replace(':', ' ');
    }

    private static void assertSameApp(Client one, Client other) throws InterruptedException {
        assertThat(other.call(Call.descendants("/app", 9))).containsExactlyInAnyOrder("/app/a", "/app/end");
        for (String path : List.of("/app", "/app/a", "/app/end")) {
            assertThat(other.call(Call.exists(path))).as(path).isEqualTo(one.call(Call.exists(path)));
        }
    }

    @Test
    void streamsOfSourceAndMirrorHaveOneEventForEachChangedZnode() throws Exception {
        Server source = single("a", "");
        Server mirror = mirrorOf(source);
        List<Reader> readers = List.of(changes(source, CHANGES), changes(mirror, CHANGES));
        Client client = client(source);

        writeEachKind(client);

        for (Reader reader : readers) {
            for (String expected : EVENTS) {
                String event = reader.event();
                assertThat(field(event, "op") + " " + field(event, "path")).isEqualTo(expected);
            }
        }
        assertThat(ok(mirror, login("b"), "GET tree/app").body())
                .isEqualTo(ok(source, login("a"), "GET tree/app").body());
    }

    @Test
    void historyListsEachZnodeAndRestoresThemAfterARestart() throws Exception {
        Server first = single("a", "");
        String admin = login("a");
        long whole;
        try (Client client = client(first)) {
            whole = writeEachKind(client);
        }
        close(first);
        Server server = single("a", "");

        ApiTestCase.Answer history = ok(server, admin, "GET history/app?subtree=true");
        List<String> events = new ArrayList<>();
        for (int i = history.all("op").size() - 1; i >= 0; i--) {
            events.add(history.all("op").get(i).charAt(0) + " "
                    + history.all("path").get(i));
        }
        assertThat(events).isEqualTo(EVENTS);
        assertThat(history.all("cause")).containsOnly("request");

        ok(server, admin, "POST restore/app?at=0x" + Long.toHexString(whole));
        Client client = client(server);
        assertThat(client.call(Call.descendants("/app", 9))).containsExactlyInAnyOrder("/app/a", "/app/a/b", "/app/c");
        assertThat(client.call(Call.data("/app/a/b", false)).data()).asString().isEqualTo("k");
    }

    @Test
    void backupHasTheResults() throws Exception {
        Server server = single("a", "");
        Client client = client(server);
        writeEachKind(client);

        Path backup = folder.resolve("backup");
        try (InputStream in = Http.at(ports(server).adminPort())
                .as(SUPER_USER)
                .send(
                        "GET",
                        "/commands/snapshot",
                        HttpRequest.BodyPublishers.noBody(),
                        HttpResponse.BodyHandlers.ofInputStream())
                .body()) {
            Files.copy(in, backup);
        }
        assertThat(SeedCommand.seed(backup, folder.resolve("b"), folder.resolve("b"))
                        .readOnly())
                .isEmpty();

        assertSameApp(client, client(single("b", "")));
    }

    /** Its changes are several times longer than the longest request. */
    @Test
    void largestRecursiveDeleteReachesMirrorStreamAndHistory() throws Exception {
        Server source = single("a", "");
        Server mirror = mirrorOf(source);
        String admin = login("a");
        Client client = client(source);
        client.call(ifMissing("/app"));
        String prefix = "/app/" + "n".repeat(195);
        int size = SubtreeDeletion.MAX_ZNODES;
        for (int from = 0; from < size; from += 1_000) {
            List<Call<?>> parts = new ArrayList<>();
            for (int i = from; i < from + 1_000; i++) {
                parts.add(ifMissing(prefix + i));
            }
            client.call(Call.multi(parts));
        }
        String delete = "DELETE tree/app?recursive=true&atomic=true";
        assertRefused(ask(source, admin, delete), 413, "too_large");
        client.call(Call.tryDelete(prefix + 0, -1));
        String atMirror = login("b");
        await(() -> ask(mirror, atMirror, "GET tree/app").all("cversion").equals(List.of(Integer.toString(size + 1))));
        Reader reader = changes(source, CHANGES);

        ok(source, admin, delete);

        for (int part = 0; part < size; part++) {
            assertThat(reader.event()).contains("\"op\":\"d\"", "\"part\":" + part + ",\"parts\":" + size);
        }
        await(() -> ask(mirror, atMirror, "GET tree/app").status() == 404);
        assertThat(ok(mirror, atMirror, "GET history/app?limit=1").field("op")).isEqualTo("delete");
        ApiTestCase.Answer deletion = ok(source, admin, "GET history/app?limit=1");
        String before = "0x" + Long.toHexString(Long.decode(deletion.field("zxid")) - 1);
        assertThat(ok(source, admin, "GET restore/app?limit=0&at=" + before).field("create"))
                .isEqualTo(Integer.toString(size));
    }
}
