package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.it.Commands;
import synod.it.cluster.Clients;
import synod.it.cluster.Filling;
import synod.journal.JournalScan;
import synod.kernel.FeatureLevel;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.JavaCommand;
import synod.testkit.ServerProcess;

/** Each release writes data directories, a history, a backup and an export, and the present code opens them. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
final class StoredDataIT {
    /** The servers take snapshots at different slots. */
    private static final String FREQUENT_SNAPSHOTS = "snapCount=60";

    static Stream<Release> releases() {
        return Release.selected();
    }

    static Stream<Release> releasesWithHistory() {
        return releases().filter(Release::hasHistory);
    }

    static Stream<Release> releasesWithExports() {
        return releases().filter(release -> !release.hasOnlyZnodes());
    }

    @ParameterizedTest
    @MethodSource("releases")
    void stoppedStandaloneServer(Release release) throws Exception {
        assertOpens(release, 1, false, FREQUENT_SNAPSHOTS);
    }

    /** Without snapshots, the start replays the commands of every service. */
    @ParameterizedTest
    @MethodSource("releases")
    void killedStandaloneServer(Release release) throws Exception {
        assertOpens(release, 1, true);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void stoppedEnsemble(Release release) throws Exception {
        assertOpens(release, 3, false, FREQUENT_SNAPSHOTS);
    }

    /** One follower has fallen behind, and the leader is absent at first. So only the other follower has all writes. */
    @ParameterizedTest
    @MethodSource("releases")
    void killedEnsemble(Release release) throws Exception {
        assertOpens(release, 3, true, FREQUENT_SNAPSHOTS);
    }

    private static void assertOpens(Release release, int size, boolean isKilled, String... settings) throws Exception {
        try (Installation site = new Installation(release, size, settings)) {
            Cluster cluster = site.cluster.startAndWait();
            Contents contents = new Contents(site);
            ServerProcess leader = cluster.awaitLeader();
            List<ServerProcess> first = new ArrayList<>(cluster.servers());
            if (isKilled && size > 1) {
                first.remove(leader);
                first.getFirst().kill();
            }
            PendingWrites writes = new PendingWrites(leader);
            contents.addZnodes("/late");
            cluster.servers().forEach(isKilled ? ServerProcess::kill : ServerProcess::stop);
            writes.stop();

            site.startPresent(first);
            assertHas(site, contents, writes);
            if (leader.isAlive()) {
                // A second start reads what the first one has converted and added.
                leader.kill();
            }
            site.startPresent(List.of(leader));
            assertHas(site, contents, writes);
            site.assertNothingIsQuarantined();
            for (ServerProcess server : cluster.servers()) {
                assertThat(server.countInLog("converted the data directory"))
                        .isEqualTo(release == Release.FORMAT_ONE ? 1 : 0);
            }
            contents.endSessions();
        }
    }

    private static void assertHas(Installation site, Contents contents, PendingWrites writes) throws Exception {
        contents.assertKept();
        for (ServerProcess server : site.cluster.servers()) {
            if (server.isAlive()) {
                writes.assertKeptBy(server);
            }
        }
        int level = (int) Filling.figure(site.cluster.awaitLeader(), "synod_feature_level");
        if (site.release == Release.FORMAT_ONE) {
            // That data has no level, so it gets one as a new ensemble does.
            assertThat(level).isGreaterThanOrEqualTo(FeatureLevel.SIXTH);
        } else {
            assertThat(level).isEqualTo(Math.max(site.release.level(), FeatureLevel.SIXTH));
        }
        site.awaitLevel(level);
    }

    @ParameterizedTest
    @MethodSource("releasesWithHistory")
    void history(Release release) throws Exception {
        try (Installation site = new Installation(release, 1, "snapCount=20")) {
            ServerProcess server = site.cluster.startAndWait().awaitLeader();
            Deletion deletion = Deletion.of(server, "/deleted");
            outliveTheJournal(server);
            // The second start must find a history that the first one has converted.
            for (int start = 0; start < 2; start++) {
                server.kill();
                site.startPresent(List.of(server));
                deletion.assertListedBy(site, server);
            }
            await("the history of level 2 is deleted")
                    .until(() -> names(server.folder().resolve("data/synod/history")).stream()
                            .noneMatch(name -> name.startsWith("journal-") || name.startsWith("snapshot-")));
            deletion.assertRestoredBy(site, server);
        }
    }

    /** Writes until the journal has dropped its present segments. Otherwise a start would record their changes again. */
    private static void outliveTheJournal(ServerProcess server) throws Exception {
        Path data = server.folder().resolve("data/synod");
        List<String> segments =
                names(data).stream().filter(JournalScan::isSegment).toList();
        assertThat(segments).isNotEmpty();
        ZooKeeper zk = Clients.connect(server.address());
        zk.create("/busy", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        await().until(() -> {
            for (int i = 0; i < 20; i++) {
                zk.setData("/busy", new byte[200_000], -1);
            }
            return Collections.disjoint(names(data), segments);
        });
        zk.close();
    }

    /** Returns the names of the files in the directories below this one. */
    private static List<String> names(Path parent) {
        return Stream.ofNullable(parent.toFile().listFiles())
                .flatMap(Stream::of)
                .flatMap(folder -> Stream.ofNullable(folder.list()).flatMap(Stream::of))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void backup(Release release) throws Exception {
        try (Installation site = new Installation(release, 1)) {
            ServerProcess server = site.cluster.startAndWait().awaitLeader();
            ZooKeeper zk = Znodes.connect(server.address());
            Znodes.write(zk, "/app");
            Map<String, String> written = Znodes.describe(zk, "/app");
            Path backup = site.takeBackup(server);
            zk.close();
            server.kill();
            server.wipe();

            Commands.Outcome seeded =
                    site.synod("seed", "--from", backup.toString(), "--data-dir", server.folder() + "/data");
            assertThat(seeded.code()).as(seeded.err()).isZero();
            site.startPresent(List.of(server));
            zk = Znodes.connect(server.address());
            assertThat(Znodes.describe(zk, "/app")).isEqualTo(written);
            zk.close();
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithExports")
    void export(Release release) throws Exception {
        byte[] binary = {0, -1, '"', '\n'};
        try (Installation site = new Installation(release, 1)) {
            ServerProcess server = site.cluster.startAndWait().awaitLeader();
            ZooKeeper zk = Clients.connect(server.address());
            zk.create("/app", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            zk.create("/app/größe \"1\"", binary, Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
            zk.create("/app/text", new byte[] {'a', '\\', '\t'}, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            zk.close();
            Path file = export(release, server);
            server.kill();
            server.wipe();

            site.startPresent(List.of(server));
            Commands.Outcome imported = site.synod("import", file.toString(), "--apply");
            assertThat(imported.code()).as(imported.toString()).isZero();
            zk = Clients.connect(server.address());
            assertThat(zk.getData("/app", false, null)).isNull();
            assertThat(zk.getData("/app/text", false, null)).containsExactly('a', '\\', '\t');
            assertThat(zk.getData("/app/größe \"1\"", false, null)).isEqualTo(binary);
            assertThat(zk.getACL("/app/größe \"1\"", new Stat())).isEqualTo(Ids.READ_ACL_UNSAFE);
            zk.close();
        }
    }

    private static Path export(Release release, ServerProcess server) throws Exception {
        Path file = server.folder().resolve("app.json");
        Path errors = server.folder().resolve("export.log");
        List<String> command = JavaCommand.withClasspath(
                release.classpath(), "synod.cli.Main", "export", "/app", "--server", server.address());
        Process process = new ProcessBuilder(command)
                .redirectOutput(file.toFile())
                .redirectError(errors.toFile())
                .start();
        await().until(() -> !process.isAlive());
        assertThat(process.exitValue()).as(Files.readString(errors)).isZero();
        return file;
    }
}
