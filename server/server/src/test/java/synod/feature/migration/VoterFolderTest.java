package synod.feature.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.journal.JournalSettings;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.NodeStorage;
import synod.replica.snapshot.SnapshotSettings;
import synod.replica.zab.ZabData;
import synod.replica.zab.ZabMemory;
import synod.replica.zab.ZabReplicaSettings;
import synod.replica.zab.ZabStart;
import synod.server.Features;
import synod.server.config.ServerConfiguration;
import synod.server.config.ZooConfig;
import synod.server.disk.FileDisk;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.testkit.Ports;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.OrderedTransaction;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Transaction;
import synod.zab.ZabSettings;
import synod.zab.Zxid;

/** Tests which files of Apache ZooKeeper are enough for a voter. */
class VoterFolderTest {
    private static List<Transaction> log(long... zxids) {
        return Arrays.stream(zxids)
                .mapToObj(zxid -> new Transaction(
                        zxid,
                        TransactionCodec.encode(new OrderedTransaction(
                                zxid, 0, zxid, 0, TransactionCodec.CREATE_SESSION, 4_000, null))))
                .toList();
    }

    private static VoterFolder write(Path root, List<Transaction> log) throws Exception {
        VoterFolder folder = new VoterFolder(root.resolve("data"), root.resolve("log"));
        folder.block();
        assertThat(folder.belongsToApache()).isFalse();
        folder.write(
                new ZabData(new ZooKeeperState(new Tree(), new Sessions(Sessions.ZOOKEEPER_SECRET), 0, 0), log, 4, 3));
        assertThat(folder.belongsToApache()).isTrue();
        return folder;
    }

    @Test
    void logAndEpochsSurviveAnUnfinishedSnapshot(@TempDir Path root) throws Exception {
        List<Transaction> log = log(Zxid.of(1, 1), Zxid.of(1, 2), Zxid.of(2, 1));
        VoterFolder folder = write(root, log);
        Files.writeString(root.resolve("data/version-2/snapshot.100000002"), "ZKSN");

        assertThat(folder.read())
                .extracting(ZabData::log, ZabData::acceptedEpoch, ZabData::currentEpoch)
                .containsExactly(log, 4L, 3L);
    }

    @Test
    void damagedSnapshotFromALeaderIsRefused(@TempDir Path root) throws Exception {
        VoterFolder folder = write(root, log(Zxid.of(1, 1), Zxid.of(2, 1)));
        Files.writeString(root.resolve("data/version-2/snapshot.100000009"), "ZKSN");

        assertThatThrownBy(folder::read).hasMessageContaining("snapshot.100000009 cannot be used");
    }

    @Test
    void cutLogWarnsATakeoverButNotTheCheckOfARunningServer(@TempDir Path root) throws Exception {
        VoterFolder folder = write(root, log(Zxid.of(1, 1), Zxid.of(1, 2)));
        Path file = root.resolve("log/version-2/log.100000001");
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 5));

        List<String> warnings = new ArrayList<>();
        assertThat(folder.read(LossPolicy.ACCEPT, warnings::add).lastZxid()).isEqualTo(Zxid.of(1, 1));
        assertThat(warnings).singleElement().asString().contains(file + " ends", "data ends at zxid 0x100000001.");
        assertThat(TrialLoad.of(folder, 1 << 20).lines())
                .singleElement()
                .asString()
                .startsWith("Synod has loaded");

        ZooKeeperFiles.writeLog(root.resolve("log/version-2"), log(Zxid.of(2, 1)));
        warnings.clear();
        assertThat(folder.read(LossPolicy.ACCEPT, warnings::add).lastZxid()).isEqualTo(Zxid.of(2, 1));
        assertThat(warnings).singleElement().asString().contains("before the next log ends at zxid 0x100000001.");
    }

    private static ServerConfiguration member(Path root, int voters, String more) throws Exception {
        Files.writeString(root.resolve("data/myid"), "1");
        StringBuilder text = new StringBuilder("dataDir=" + root.resolve("data") + "\ndataLogDir=" + root.resolve("log")
                + "\nclientPort=" + Ports.free() + "\nstandaloneEnabled=false\ninitLimit=5\nsyncLimit=2\n" + more);
        for (int id = 1; id <= voters; id++) {
            text.append("\nserver." + id + "=127.0.0.1:" + Ports.free() + ":" + Ports.free());
        }
        return ServerReplacement.read(Features.ALL.parser(), Files.writeString(root.resolve("zoo.cfg"), text), null);
    }

    @Test
    @Tag("full")
    void onlyAVoterWithOthersTakesOverACutLogByDefault(@TempDir Path root) throws Exception {
        for (String name : List.of("single", "member")) {
            write(root.resolve(name), log(Zxid.of(1, 1), Zxid.of(1, 2)));
            Path file = root.resolve(name + "/log/version-2/log.100000001");
            Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 5));
        }
        Path single = root.resolve("single");

        assertThatThrownBy(() -> MigrationFeature.openFolder(member(single, 1, "")))
                .hasMessageContainingAll("WRITES MAY BE MISSING", "synod.import.acceptLoss=true");
        assertThat(single.resolve("data/synod")).doesNotExist();
        MigrationFeature.openFolder(member(single, 1, "synod.import.acceptLoss=true"))
                .close();
        MigrationFeature.openFolder(member(root.resolve("member"), 3, "")).close();
        assertThat(List.of(single, root.resolve("member"))).allMatch(each -> Files.exists(each.resolve("data/synod")));
    }

    @Test
    @Tag("full")
    void firstStartOfAStandaloneServerRefusesACutLog(@TempDir Path root) throws Exception {
        write(root, log(1, 2));
        Path file = root.resolve("log/version-2/log.1");
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 5));
        String text = "dataDir=" + root.resolve("data") + "\ndataLogDir=" + root.resolve("log") + "\nclientPort="
                + Ports.free() + "\nsynod.import=auto\n";
        ZooConfig parser = Features.ALL.parser();

        assertThatThrownBy(() -> FirstImport.run(parser.parse(text, "zoo.cfg", new TreeMap<>(), folder -> null)))
                .hasMessageContainingAll("WRITES MAY BE MISSING", "synod.import.acceptLoss=true");
        assertThat(root.resolve("data/synod")).doesNotExist();
        FirstImport.run(
                parser.parse(text + "synod.import.acceptLoss=true", "zoo.cfg", new TreeMap<>(), folder -> null));
        assertThat(root.resolve("data/synod")).exists();
    }

    @Test
    void gapInTheLogIsRefused(@TempDir Path root) throws Exception {
        assertThatThrownBy(write(root, log(Zxid.of(1, 1), Zxid.of(1, 3)))::read)
                .hasMessageContaining("missing between (1,1) and (1,3)");
    }

    /** ZooKeeper continues to change znodes while it writes a snapshot. */
    @Test
    void fuzzySnapshotSurvivesTakeoverAndImport(@TempDir Path root) throws Exception {
        Tree tree = new Tree();
        tree.execute(
                new Request.Create(Paths.of("/later"), null, Acl.OPEN, CreateMode.PERSISTENT, false),
                new Caller(1, List.of()),
                Zxid.of(1, 3),
                0,
                new Changes());
        VoterFolder folder = new VoterFolder(root.resolve("data"), root.resolve("data"));
        folder.block();
        folder.write(new ZabData(
                new ZooKeeperState(tree, new Sessions(Sessions.ZOOKEEPER_SECRET), Zxid.of(1, 1), 0),
                log(Zxid.of(1, 2)),
                1,
                1));

        try (FileDisk disk = FileDisk.open(root.resolve("synod"))) {
            folder.read().write(disk, disk, JournalSettings.tiny());
            ZabStart start = new ZabStart(
                    new ZabReplicaSettings(
                            NodeId.of(1),
                            Membership.ofVoters(1),
                            0,
                            ZabSettings.tiny(),
                            SnapshotSettings.TINY,
                            ZooKeeperSettings.tiny(),
                            1_000,
                            ZabMemory.TINY),
                    null);
            NodeStorage storage = NodeStorage.open(disk, disk, JournalSettings.tiny(), start);
            ZabData taken = start.data(storage.opened());
            storage.journal().close();
            assertThat(Objects.requireNonNull(taken.snapshot()).tree().contentDigest())
                    .isEqualTo(tree.contentDigest());
            assertThat(taken.lastZxid()).isEqualTo(Zxid.of(1, 2));
            assertThat(taken.log())
                    .as("the fuzzy range, which ZooKeeper must not replay")
                    .isEmpty();
        }
        Tree imported = SavedState.read(root.resolve("data"), null).state().tree();
        assertThat(imported.contentDigest()).isEqualTo(tree.contentDigest());
        assertThat(imported.beginSnapshot().zxid()).isEqualTo(Zxid.of(1, 3));
    }

    @Test
    void trialLoadReportsOnlyWhatItHasRead(@TempDir Path root) throws Exception {
        VoterFolder good = write(root.resolve("good"), log(Zxid.of(1, 1), Zxid.of(1, 2)));
        TrialLoad loaded = TrialLoad.of(good, 1 << 20);
        assertThat(loaded.isLoaded()).isTrue();
        assertThat(loaded.shortestSessionMillis()).isEqualTo(4_000);
        assertThat(loaded.lines()).singleElement().asString().endsWith("5 znodes at zxid 0x100000002.");

        VoterFolder withGap = write(root.resolve("gap"), log(Zxid.of(1, 1), Zxid.of(1, 3)));
        assertThatThrownBy(() -> TrialLoad.of(withGap, 1 << 20))
                .hasMessageContainingAll("cannot load", "missing between");
        TrialLoad skipped = TrialLoad.of(withGap, 1_000);
        assertThat(skipped.isLoaded()).isFalse();
        assertThat(skipped.lines()).singleElement().asString().contains("NOT CHECKED");
    }
}
