package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.gateway.Wire;
import synod.wire.zookeeper.OpCode;

/** Tests of {@code /api/v1/history}, against running servers. */
final class HistoryApiTest extends ApiTestCase {
    /** Item 114. */
    @Test
    void historyShowsWhoChangedWhatAlsoAfterARestart() throws IOException {
        Server first = alone("");
        ok(first, operator, "POST tree/a", "one");
        ok(first, operator, "POST tree/ab", "other");
        ok(first, owner, "PUT tree/a?version=0", "two");
        assertThat(ask(first, owner, "PUT tree/a?version=0").status()).isEqualTo(409);
        ok(first, admin, "POST tree/a?op=acl&version=0&acl=world:anyone:rw");
        ok(first, operator, "DELETE tree/a?version=1");
        close(first);
        Server server = alone("");
        ok(server, operator, "POST tree/a", "two");
        Answer history = ok(server, viewer, "GET history/a?subtree=true");
        assertThat(history.all("op")).containsExactly("create", "delete", "acl", "set", "create");
        assertThat(history.all("data")).containsExactly("two", "two", "two", "two", "one", "two", "one");
        assertThat(history.all("address")).containsOnly("127.0.0.1");
        assertThat(history.all("session")).allMatch(id -> id.startsWith("0x")).doesNotHaveDuplicates();
        assertThat(history.body())
                .contains("\"identities\":[\"digest:ann\",\"token:otto\"]", "\"identities\":[\"token:ada\"]");
    }

    @Test
    void endOfASessionIsACause() throws IOException {
        Server server = alone("");
        try (Wire wire = session(server)) {
            byte[] create = create("/e", "mine");
            create[create.length - 1] = 1;
            wire.frame(create);
            wire.frame();
            wire.frame(ByteBuffer.allocate(8)
                    .putInt(2)
                    .putInt(OpCode.CLOSE_SESSION)
                    .array());
            wire.frame();
        }
        Answer history = ok(server, viewer, "GET history/e");
        assertThat(history.all("cause")).containsExactly("session_closed", "request");
        assertThat(history.all("data")).containsExactly("mine", "mine");
    }

    @Test
    void pagesDivideOneTransaction() throws IOException {
        Server server = alone("");
        writeAll(server, family("/a", 9));
        ok(server, operator, "DELETE tree/a?recursive=true");
        Answer page = ok(server, viewer, "GET history/a?subtree=true&limit=7");
        List<String> paths = new ArrayList<>(page.all("path"));
        while (!page.field("next").equals("null")) {
            page = ok(server, viewer, "GET history/a?subtree=true&limit=7&before=" + page.field("next"));
            paths.addAll(page.all("path"));
        }
        assertThat(paths)
                .hasSize(20)
                .isEqualTo(ok(server, viewer, "GET history/a?subtree=true").all("path"));
    }

    @Test
    void laterAccessListHidesEarlierValues() throws IOException {
        Server server = alone("");
        ok(server, owner, "POST tree/a", "gold");
        ok(server, owner, "POST tree/a?op=acl&version=0&" + PRIVATE);
        ok(server, owner, "POST tree/b?" + PRIVATE, "gold");
        ok(server, owner, "PUT tree/b?version=0", "public");
        ok(server, owner, "POST tree/b?op=acl&version=0&acl=world:anyone:r");
        assertThat(ok(server, viewer, "GET history/?subtree=true").body()).doesNotContain("gold");
    }

    /** A server that has fetched a snapshot has a gap in its journal. */
    @Test
    @Tag("full")
    void everyMemberHasAHistoryAfterSnapshotsAndElections() throws IOException {
        String settings = sharedTokens() + "snapCount=200\n";
        List<Server> three = ensemble(settings);
        ok(three.get(0), operator, "POST tree/a", "one");
        three.forEach(this::awaitChange);
        Server leader = awaitLeader();
        Server other = three.get(leader == three.get(0) ? 1 : 0);
        close(leader);
        awaitLeader();
        awaitReady(other);
        writeAll(other, family("/many", 2_000));
        Server back = member(three.indexOf(leader) + 1, settings);
        await(back::isServing);
        ok(back, operator, "PUT tree/a?version=0", "two");
        for (Server server : servers) {
            await(() -> ok(server, viewer, "GET tree/a").field("data").equals("two"));
            assertThat(ok(server, viewer, "GET history/a?limit=1").all("data")).containsExactly("one", "two");
        }
    }

    private void awaitChange(Server server) {
        await(() -> ok(server, viewer, "GET history/a").all("op").contains("create"));
    }

    @Test
    @Tag("full")
    void sourceAndMirrorBothHaveAHistory() throws IOException {
        Server source = alone(SUPER);
        Path home = folder.resolve("mirror");
        Files.writeString(Files.createDirectories(home.resolve("mirror-logins")).resolve("main"), "digest:super:test");
        Server mirror = start("dataDir=" + home + "\n" + SUPER + sharedTokens());
        await(mirror::isServing);
        ok(source, operator, "POST tree/a", "one");
        getAsSuper(
                mirror,
                "/commands/mirror_add?name=main&from=127.0.0.1:" + ports(source).adminPort());
        await(() -> ask(mirror, viewer, "GET tree/a").status() == 200);
        ok(source, operator, "PUT tree/a?version=0", "two");
        await(() -> ok(mirror, viewer, "GET tree/a").field("data").equals("two"));
        assertThat(ok(source, viewer, "GET history/a").all("cause")).containsExactly("request", "request");
        Answer copied = ok(mirror, viewer, "GET history/a");
        assertThat(copied.all("cause")).containsExactly("mirror", "mirror");
        assertThat(copied.all("data")).containsExactly("one", "two", "one");
        assertThat(ask(mirror, operator, "PUT tree/a?version=1").status()).isIn(403, 503);
    }
}
