package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.feature.migration.SeedCommand;
import synod.journal.DiskFile;
import synod.kernel.Bytes;
import synod.replica.EnsembleSeed;
import synod.replica.LogReplay;
import synod.server.disk.FileDisk;
import synod.server.process.HostEnvironment;
import synod.snapshot.SnapshotFile;
import synod.testkit.FileTrees;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;
import synod.wire.zookeeper.OpCode;

/** Tests of {@code /api/v1/history}, against running servers. */
@Tag("full")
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
    void undoRefusesASearchTextAndTakesAllAuthorsOnlyOnRequest() throws IOException {
        Server server = alone("");
        ok(server, operator, "POST tree/a", "one");
        ok(server, owner, "POST tree/a/b", "two");
        List<String> zxids = ok(server, viewer, "GET history/a?subtree=true").all("zxid");
        String range = "undo/a?first=" + zxids.get(1) + "&last=" + zxids.get(0);

        for (String wrong : List.of(
                "by=ann",
                "by=",
                "by=ann&author=digest:ann",
                "allAuthors=true&author=digest:ann",
                "allAuthors=true&session=0x1")) {
            assertRefused(ask(server, admin, "GET " + range + "&" + wrong), 400, "bad_argument");
            assertRefused(ask(server, admin, "POST " + range + "&" + wrong), 400, "bad_argument");
        }

        assertThat(ok(server, admin, "GET " + range + "&allAuthors=false").field("selected"))
                .isEqualTo("1");
        assertThat(ok(server, admin, "POST " + range + "&allAuthors=true").field("total"))
                .isEqualTo("2");
        assertThat(ask(server, admin, "GET tree/a").status()).isEqualTo(404);
    }

    @Test
    void endOfASessionIsACause() throws IOException {
        Server server = alone("");
        try (Wire wire = session(server)) {
            byte[] create = create("/e", "mine");
            create[create.length - 1] = 1;
            wire.sendFrame(create);
            wire.receiveFrame();
            wire.sendFrame(ByteBuffer.allocate(8)
                    .putInt(2)
                    .putInt(OpCode.CLOSE_SESSION)
                    .array());
            wire.receiveFrame();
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

    @Test
    void valuesStayHiddenAfterTheirZnodeIsGone() throws IOException {
        Server server = alone("");
        ok(server, owner, "POST tree/open", "plain");
        for (String path : List.of("s", "p", "p/a", "p/b")) {
            ok(server, owner, "POST tree/" + path, "gold");
        }
        String cursor = ok(server, viewer, "GET history/?subtree=true&limit=1").field("next");
        ok(server, owner, "POST tree/s?op=acl&version=0&" + PRIVATE);
        ok(server, owner, "POST tree/p?op=acl&version=0&" + PRIVATE);
        ok(server, owner, "POST tree/s?op=move&to=/t");
        ok(server, owner, "DELETE tree/p?recursive=true");
        for (String request : List.of("s", "p?subtree=true", "?subtree=true", "?subtree=true&before=" + cursor)) {
            assertThat(ok(server, viewer, "GET history/" + request).body()).doesNotContain("gold");
            assertThat(ok(server, owner, "GET history/" + request).body()).contains("gold");
        }
        // A page can lose all its changes, and must still lead to the older ones.
        List<String> values = new ArrayList<>();
        for (String next = "0x7fffffffffffffff-0"; !next.equals("null"); ) {
            Answer page = ok(server, viewer, "GET history/?subtree=true&limit=2&before=" + next);
            values.addAll(page.all("data"));
            next = page.field("next");
        }
        assertThat(values).contains("plain").doesNotContain("gold");
    }

    /** The files of a folder. It counts how often they are listed. */
    private record ListedFolder(Path path, AtomicInteger listings) implements LogReplay.Folder {
        @Override
        public List<String> names() {
            listings.incrementAndGet();
            return List.of();
        }

        @Override
        public DiskFile read(String name) {
            return FileDisk.readOnly(path.resolve(name));
        }
    }

    @Test
    void replayDoesNotBeginAtASmallFileWithALargeTree() throws IOException {
        Server server = alone("snapCount=20\n");
        writeAll(server, family("/many", 500));
        await(() -> {
            ok(server, operator, "PUT tree/many?version=-1");
            return !ok(server, viewer, "GET now?series=false")
                    .field("snapshotBytes")
                    .matches("null|-1|[0-9]{1,4}");
        });
        close(server);
        Path snapshot;
        try (Stream<Path> files = Files.walk(folder)) {
            snapshot = files.filter(file -> SnapshotFile.slotOf(String.valueOf(file.getFileName())) > 0)
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
        String name = String.valueOf(snapshot.getFileName());
        LogReplay.Base base = new LogReplay.Base(SnapshotFile.slotOf(name), name);
        ListedFolder files = new ListedFolder(snapshot.resolveSibling(""), new AtomicInteger());
        long size = Files.size(snapshot);
        LogReplay replay = new LogReplay(files, files, base, base.slot(), Bytes.EMPTY, bytes -> bytes <= 2 * size);
        assertThat(replay.run(state -> {})).isNull();
        assertThat(replay.isTooLarge()).isTrue();
        assertThat(files.listings)
                .as("scans of the journal, with that for the index")
                .hasValue(1);
    }

    @Test
    void restoreIsWholeAfterManySnapshots() throws IOException {
        Server server = alone("snapCount=20\n");
        ok(server, operator, "POST tree/q");
        for (int i = 0; i < 10; i++) {
            ok(server, operator, "POST tree/q/n?sequential=true", "job");
        }
        for (int i = 0; i < 5; i++) {
            ok(server, operator, "DELETE tree/q/n000000000" + i + "?version=0");
        }
        ok(server, operator, "POST tree/q?op=acl&version=0&acl=world:anyone:r");
        ok(server, admin, "DELETE tree/q?recursive=true");
        // More than the first segment of the journal.
        for (int i = 0; i < 30; i++) {
            ok(server, operator, "POST tree/other" + i, "x".repeat(100_000));
        }
        Answer deletion = ok(server, viewer, "GET history/q?subtree=true&group=true&limit=1");
        assertThat(deletion.field("count")).isEqualTo("6");
        String restore = " restore/q?at=0x" + Long.toHexString(Long.decode(deletion.field("zxid")) - 1);
        assertThat(ok(server, viewer, "GET" + restore).all("op")).hasSize(7).endsWith("create", "sequence");
        assertThat(ask(server, viewer, "POST" + restore).status()).isEqualTo(403);
        assertRefused(ask(server, viewer, "GET tree/q"), 404, "no_node");
        ok(server, operator, "POST" + restore);
        assertThat(ok(server, viewer, "GET tree/q").body()).contains("[\"world:anyone:r\"]");
        assertThat(ok(server, viewer, "GET" + restore).field("total")).isEqualTo("0");
        assertThat(ok(server, admin, "POST tree/q/n?sequential=true").field("path"))
                .isEqualTo("/q/n0000000010");
        assertRefused(ask(server, viewer, "GET restore/q?at=1"), 409, "too_early");

        close(server);
        assertThat(keptFiles())
                .anyMatch(name -> name.startsWith("changes-"))
                .noneMatch(name -> name.startsWith("journal-") || name.startsWith("scratch-"));
        Server restarted = alone("");
        assertThat(ok(restarted, viewer, "GET history/q?subtree=true&group=true&op=delete")
                        .all("zxid"))
                .contains(deletion.field("zxid"));
        close(restarted);
        alone("synod.history.keepMiB=0\n");
        assertThat(keptFiles()).noneMatch(name -> name.startsWith("changes-"));
    }

    @Test
    void deleteallIsOneEntryAndFiltersFindItBehindLaterWrites() throws IOException {
        Server server = alone("");
        writeAll(server, family("/a", 201));
        ok(server, admin, "DELETE tree/a?recursive=true");
        long deletedMillis = System.currentTimeMillis();
        await(() -> System.currentTimeMillis() > deletedMillis);
        writeAll(server, family("/a", 1_100));

        Answer grouped = ok(server, viewer, "GET history/a?subtree=true&group=true&limit=30");
        assertThat(grouped.all("count")).containsExactly("1101", "202", "202");
        for (String filter : List.of("op=delete", "by=token:ada", "until=" + deletedMillis)) {
            Answer found = ok(server, viewer, "GET history/a?subtree=true&group=true&limit=1&" + filter);
            assertThat(found.field("zxid"))
                    .as(filter)
                    .isEqualTo(grouped.all("zxid").get(1));
            assertThat(found.field("count")).isEqualTo("202");
        }
        assertThat(ok(server, viewer, "GET history/a?subtree=true&group=true&since=" + (deletedMillis + 1))
                        .all("count"))
                .containsExactly("1101");
    }

    @Test
    void purgeNeedsAnAdminAndOutlastsTheReplayOfTheJournal() throws IOException {
        Server first = alone("");
        ok(first, operator, "POST tree/s", "gold");
        String restore = "GET restore/s?at=" + ok(first, viewer, "GET tree/s").field("czxid");
        ok(first, operator, "DELETE tree/s?version=0");
        assertThat(ask(first, operator, "POST history/?op=purge").status()).isEqualTo(403);
        assertRefused(ask(first, admin, "POST history/s?op=purge"), 400, "bad_argument");
        assertThat(ok(first, viewer, "GET history/s").body()).contains("gold");

        ok(first, admin, "POST history/?op=purge");
        ok(first, operator, "POST tree/later");

        assertThat(keptFiles()).noneMatch(name -> name.startsWith("changes-"));
        close(first);
        Server server = alone("");
        Answer history = ok(server, viewer, "GET history/?subtree=true");
        assertThat(history.all("path")).containsExactly("/later");
        assertThat(history.field("limitedBy")).isEqualTo("purge");
        assertRefused(ask(server, viewer, restore), 409, "too_early");
    }

    @Test
    void serverWithANewDiskRebuildsOnlyTheHistoryAfterAPurge() throws IOException {
        List<Server> three = ensemble(sharedTokens());
        Server first = three.get(0);
        ok(first, operator, "POST tree/s", "gold");
        ok(first, operator, "DELETE tree/s?version=0");
        ok(first, admin, "POST history/?op=purge");
        ok(first, operator, "POST tree/a", "one");

        close(three.get(2));
        FileTrees.delete(folder.resolve("3"));
        Server replaced = member(3, sharedTokens());
        await(replaced::isServing);

        for (Server server : List.of(replaced, three.get(1))) {
            await(() -> ask(server, viewer, "GET tree/a").status() == 200);
            Answer history = ok(server, viewer, "GET history/?subtree=true");
            assertThat(history.all("path")).containsExactly("/a");
            assertThat(history.field("limitedBy")).isEqualTo("purge");
        }
    }

    @Test
    void purgeOutlastsTheDeletionOfTheHistoryDirectory() throws IOException {
        Server first = alone(SUPER);
        ok(first, operator, "POST tree/s", "gold");
        ok(first, operator, "DELETE tree/s?version=0");
        ok(first, admin, "POST history/?op=purge");
        assertThat(getAsSuper(first, "/commands/snapshot?streaming=false")).startsWith("HTTP/1.1 200 ");
        ok(first, operator, "POST tree/later");

        close(first);
        FileTrees.delete(folder.resolve("synod/history"));

        Answer history = ok(alone(""), viewer, "GET history/?subtree=true");
        assertThat(history.all("path")).containsExactly("/later");
    }

    @Test
    void keptHoursAreAnUpperBound() throws IOException {
        AtomicLong aheadMillis = new AtomicLong();
        Server server = start(
                ZooCfg.of(folder).with("synod.history.keepHours=2\n"),
                new HostEnvironment(disk -> disk, () -> System.currentTimeMillis() + aheadMillis.get()));
        await(server::isServing);
        ok(server, operator, "POST tree/s", "gold");
        ok(server, operator, "DELETE tree/s?version=0");
        aheadMillis.set(TimeUnit.HOURS.toMillis(1));
        assertThat(ok(server, viewer, "GET history/s").body()).contains("gold");
        assertThat(scrape(server)).containsPattern("\nsynod_history_reach_seconds 3[67]\\d\\d\n");

        aheadMillis.set(TimeUnit.HOURS.toMillis(3));
        assertThat(ok(server, viewer, "GET history/s").body()).doesNotContain("gold");
        assertThat(scrape(server)).contains("\nsynod_history_reach_seconds 7200\n");
        await(() -> keptFiles().stream().noneMatch(name -> name.startsWith("changes-")));
        close(server);

        Server none = alone("synod.history.keepHours=0\n");
        ok(none, operator, "POST tree/s", "gold");
        ok(none, operator, "DELETE tree/s?version=0");
        assertThat(ok(none, viewer, "GET history/s").body()).doesNotContain("gold");
        assertThat(keptFiles()).noneMatch(name -> name.startsWith("changes-"));
    }

    @Test
    void doctorReportsAHistoryWithoutRoom() throws IOException {
        Server server = alone("synod.history.keepMiB=1\n");
        ok(server, operator, "POST tree/a");
        Random random = new Random(1);
        for (int i = 0; i < 30; i++) {
            byte[] value = new byte[100_000];
            random.nextBytes(value);
            assertThat(ask(server, operator, "PUT tree/a?version=-1", value).status())
                    .isEqualTo(200);
        }
        assertThat(ok(server, viewer, "GET history/a?limit=1").field("limitedBy"))
                .isEqualTo("size");

        assertThat(get(server, "/doctor")).contains("short-history", "synod.history.keepMiB", "history_reach_millis");
    }

    private List<String> keptFiles() {
        return Stream.of(Objects.requireNonNull(
                        folder.resolve("synod/history").toFile().listFiles()))
                .flatMap(journal -> Stream.of(Objects.requireNonNull(journal.list())))
                .toList();
    }

    @Test
    void restoreDoesNotPublishAZnodeThatWasClosedLater() throws IOException {
        Server server = alone("");
        ok(server, owner, "POST tree/s", "gold");
        String restore = "POST restore/s?at=" + ok(server, owner, "GET tree/s").field("czxid");
        ok(server, owner, "POST tree/s?op=acl&version=0&" + PRIVATE);
        ok(server, owner, "DELETE tree/s?version=0");
        assertRefused(ask(server, operator, restore), 403, "no_auth");
        ok(server, owner, restore);
        assertThat(ok(server, owner, "GET tree/s").field("data")).isEqualTo("gold");
    }

    /** A server that has fetched a snapshot has a gap in its journal. */
    @Test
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
        // It has the earlier changes, or says that it lacks them.
        Answer copied = ok(back, viewer, "GET history/a");
        assertThat(copied.all("op").contains("create")).isNotEqualTo(Boolean.valueOf(copied.field("isGap")));
        for (Server server : servers) {
            await(() -> ok(server, viewer, "GET tree/a").field("data").equals("two"));
            assertThat(ok(server, viewer, "GET history/a?limit=1").all("data")).containsExactly("one", "two");
        }
    }

    @Test
    void serverWithoutALeaderSaysThatItCanBeBehind() throws IOException {
        List<Server> three = ensemble(sharedTokens());
        Server last = three.get(0);
        ok(last, operator, "POST tree/a", "one");
        String restore = " restore/a?at=" + ok(last, viewer, "GET tree/a").field("czxid");
        assertThat(ok(last, viewer, "GET history/a").field("isBehind")).isEqualTo("false");
        assertThat(ok(last, operator, "POST" + restore).field("total")).isEqualTo("0");

        close(three.get(1));
        close(three.get(2));
        await(() -> !last.isServing());

        assertRefused(ask(last, operator, "POST" + restore), 503, "unavailable");
        assertThat(ok(last, viewer, "GET" + restore).field("isBehind")).isEqualTo("true");
        assertThat(ok(last, viewer, "GET history/a").field("isBehind")).isEqualTo("true");
    }

    private void awaitChange(Server server) {
        await(() -> ok(server, viewer, "GET history/a").all("op").contains("create"));
    }

    @Test
    void sourceAndMirrorBothHaveAHistory() throws IOException {
        Server source = alone(SUPER);
        Path home = folder.resolve("mirror");
        Files.writeString(Files.createDirectories(home.resolve("mirror-logins")).resolve("main"), "digest:super:test");
        Server mirror = start(ZooCfg.of(home).with(SUPER + sharedTokens()));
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
        ok(source, owner, "POST tree/a?op=acl&version=0&" + PRIVATE);
        ok(source, owner, "DELETE tree/a?version=1");
        await(() -> ask(mirror, viewer, "GET tree/a").status() == 404);
        assertThat(ok(mirror, viewer, "GET history/a").all("data")).isEmpty();
        ok(mirror, admin, "POST history/?op=purge");
        assertThat(ok(mirror, viewer, "GET history/?subtree=true").all("path")).isEmpty();
    }

    @Test
    void seedOfAMirrorSaysSoAndCanBeWritable() throws Exception {
        Server source = alone(SUPER);
        Path home = folder.resolve("mirror");
        Files.writeString(Files.createDirectories(home.resolve("mirror-logins")).resolve("main"), "digest:super:test");
        Server mirror = start(ZooCfg.of(home).with(SUPER + sharedTokens()));
        await(mirror::isServing);
        ok(source, operator, "POST tree/a", "one");
        getAsSuper(
                mirror,
                "/commands/mirror_add?name=main&from=127.0.0.1:" + ports(source).adminPort());
        await(() -> ask(mirror, viewer, "GET tree/a").status() == 200);
        Path backup = folder.resolve("backup");
        URLConnection download = URI.create("http://127.0.0.1:" + ports(mirror).adminPort() + "/commands/snapshot")
                .toURL()
                .openConnection();
        download.setRequestProperty("Authorization", "digest super:test");
        try (InputStream in = download.getInputStream()) {
            Files.copy(in, backup);
        }
        assertThat(SeedCommand.seed(backup, folder.resolve("same"), folder.resolve("same"))
                        .readOnly())
                .singleElement()
                .asString()
                .contains("mirror main", "is read-only");
        Path open = folder.resolve("open");
        EnsembleSeed.Options writable = EnsembleSeed.Options.DEFAULT.writable();
        assertThat(SeedCommand.seed(backup, open, open, writable))
                .isEqualTo(SeedCommand.seed(backup, folder.resolve("twin"), folder.resolve("twin"), writable));
        Server seeded = start(ZooCfg.of(open).with(sharedTokens()));
        await(seeded::isServing);
        ok(seeded, operator, "PUT tree/a?version=0", "two");
    }
}
