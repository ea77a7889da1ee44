package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.Membership;
import synod.replica.log.LogSettings;
import synod.replica.log.UpgradeSettings;
import synod.replica.members.list.ServerList;
import synod.replica.snapshot.SnapshotNote;
import synod.service.zookeeper.tree.Znode;
import synod.snapshot.WrongStateMark;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Request;
import synod.tree.Stat;

/** Servers whose configuration files differ, and requests that read {@code /zookeeper/config}. */
final class ServerLinesInResultsTest {
    private static final String CONFIG = "/zookeeper/config";
    private static final String LINES = "server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2\n";
    private static final Membership USUAL = ServerList.parse(LINES).membership();
    private static final Membership OTHER_SPELLING =
            ServerList.parse(LINES.replace("=c:", "=0.0.0.0:")).membership();
    private static final Membership NO_LINES = Membership.ofVoters(1, 2, 3);

    private final Ensemble ensemble = new Ensemble(USUAL, settings -> settings);
    private final Ensemble.Node odd = ensemble.node(3);

    private TestClient start(int level, Membership ofThird) {
        for (Ensemble.Node node : ensemble.all()) {
            node.crash();
            node.disk = new MemoryDisk();
            node.settings = node.settings
                    .withMembership(node == odd ? ofThird : USUAL)
                    .withUpgrade(new UpgradeSettings(new LevelRange(FeatureLevel.FIRST, level), UpgradeSettings.NEVER));
        }
        ensemble.all().forEach(Ensemble.Node::start);
        ensemble.runUntilServing();
        return connect(ensemble.node(1));
    }

    private TestClient connect(Ensemble.Node node) {
        return TestClient.connectAs(ensemble, node, 4_000, List.of(Identity.of("super", "")));
    }

    private static Request createIf(Request check) {
        return new Request.Multi(
                List.of(check, new Request.Create(Paths.of("/x"), null, Acl.OPEN, CreateMode.PERSISTENT, false)));
    }

    private Request checkOfLength() {
        int length = TestClient.data(connect(odd).get(CONFIG, false)).length();
        return new Request.CheckStat(Paths.CONFIG, -1, new Stat(-1, -1, -1, -1, -1, -1, -1, -1, length, -1, -1));
    }

    private static boolean has(Ensemble.Node node, String path) {
        return node.replica().tree().find(Paths.of(path), new Znode());
    }

    private void assertAllHave(String path, boolean expected) {
        ensemble.run(500);
        for (Ensemble.Node node : ensemble.all()) {
            assertThat(has(node, path)).as("%s on %s", path, node.id).isEqualTo(expected);
            assertThat(node.status().digest()).isEqualTo(odd.status().digest());
        }
    }

    @Test
    void lengthOfTheLinesDecidesNothing() {
        start(FeatureLevel.THIRD, OTHER_SPELLING).write(createIf(checkOfLength()));
        assertAllHave("/x", true);
    }

    @Test
    void versionIsTheSameWithoutLines() {
        start(FeatureLevel.THIRD, NO_LINES).write(createIf(new Request.Check(Paths.CONFIG, 0)));
        assertAllHave("/x", false);
    }

    @Test
    void noQuotaCountsTheLines() {
        TestClient client = start(FeatureLevel.THIRD, OTHER_SPELLING);
        client.create("/zookeeper/quota/zookeeper", "", 0);
        client.create("/zookeeper/quota" + CONFIG, "", 0);
        assertThat(client.create("/zookeeper/quota" + CONFIG + "/zookeeper_stats", "", 0)
                        .error())
                .isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
    }

    @Test
    void restartDoesNotUndoAWriteOfTheSuperUser() {
        TestClient client = start(FeatureLevel.THIRD, USUAL);
        client.set(CONFIG, "written", -1);
        ensemble.run(200);
        odd.replica().onSnapshotWanted();
        ensemble.run(500);
        odd.crash();
        odd.start();
        ensemble.runUntilServing();
        connect(odd).write(createIf(new Request.Check(Paths.CONFIG, 0)));
        assertAllHave("/x", true);
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.SECOND, FeatureLevel.THIRD})
    void toolsReplayAsTheServerDid(int level) {
        odd.isSnapshotDiskFull = true;
        start(level, USUAL).write(createIf(new Request.Check(Paths.CONFIG, 0)));
        assertAllHave("/x", false);
        long digest = odd.replica().stateDigest();
        odd.crash();
        Bytes lines = level == FeatureLevel.SECOND ? USUAL.addresses() : Bytes.EMPTY;
        StoppedServer stopped = StoppedServer.read(odd.id, odd.disk, odd.disk, JournalSettings.tiny(), lines);
        assertThat(stopped.apply(stopped.undecidedWithoutGap()).digest()).isEqualTo(digest);
    }

    /** The second level reads the version, so each replay of this journal gives the wrong state again. */
    @Test
    void serverWhoseJournalLeadsToAWrongStateServesOnlyACopy() {
        TestClient client = start(FeatureLevel.SECOND, NO_LINES);
        odd.hasWrongState = true;
        client.write(createIf(new Request.Check(Paths.CONFIG, 0)));
        for (int i = 0; i < LogSettings.TINY.digestSlots(); i++) {
            client.create("/n" + i, "", 0);
        }
        ensemble.runUntil("the server discards its state", () -> !odd.hasWrongState);
        odd.crash();
        odd.start();
        ensemble.runUntil("it serves again", () -> odd.status().serving());

        assertThat(has(odd, "/x")).isFalse();
        assertThat(odd.notes).hasAtLeastOneElementOfType(SnapshotNote.SnapshotFetched.class);
        assertThat(WrongStateMark.slotIn(odd.disk.list())).isZero();
    }
}
