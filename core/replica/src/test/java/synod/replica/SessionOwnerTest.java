package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.DiskFile;
import synod.journal.MemoryDisk;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.Membership;
import synod.replica.log.CloseReason;
import synod.replica.log.UpgradeSettings;
import synod.replica.snapshot.NewState;
import synod.service.zookeeper.SessionRules;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Tree;
import synod.snapshot.SnapshotStore;

/** A session belongs to the client that has opened it, whatever happens to the data of the ensemble. */
final class SessionOwnerTest {
    private static final int TIMEOUT = 4_000;
    private static final int EPHEMERAL = 1;

    /** Only the third server has local sessions. */
    private final Iterator<Boolean> isLocal = List.of(false, false, true).iterator();

    private final Ensemble ensemble = new Ensemble(
            Membership.ofVoters(1, 2, 3),
            settings -> isLocal.next()
                    ? settings.withSessions(new SessionRules(true, true, SessionRules.NEVER, 40))
                    : settings);

    private void restart(Ensemble.Node node, int highestLevel) {
        node.crash();
        node.settings =
                node.settings.withUpgrade(new UpgradeSettings(new LevelRange(1, highestLevel), UpgradeSettings.NEVER));
        node.start();
    }

    private void formAgain(int highestLevel) {
        ensemble.all().forEach(Ensemble.Node::crash);
        for (Ensemble.Node node : ensemble.all()) {
            node.disk = new MemoryDisk();
            restart(node, highestLevel);
        }
        ensemble.runUntilServing();
        assertThat(ensemble.node(1).replica().featureLevel()).isEqualTo(highestLevel);
    }

    private TestClient connect(int server) {
        return TestClient.connect(ensemble, ensemble.node(server), TIMEOUT);
    }

    private boolean opens(int server, long session, Bytes password) {
        TestClient client = TestClient.resume(ensemble, ensemble.node(server), TIMEOUT, session, password);
        if (client.session == 0) {
            ensemble.runUntil("closed", () -> client.closed);
            assertThat(client.reason).isEqualTo(CloseReason.SESSION_REFUSED);
            return false;
        }
        assertThat(client.session).isEqualTo(session);
        assertThat(client.password).isEqualTo(password);
        return true;
    }

    private void assertSecret(int server, TestClient client) {
        for (Bytes secret : List.of(Sessions.ZOOKEEPER_SECRET, ZooKeeperSettings.DEFAULT_SESSION_SECRET)) {
            assertThat(opens(server, client.session, new Sessions(secret).password(client.session)))
                    .isFalse();
        }
        assertThat(opens(server, client.session, client.password)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aClientOfTheLostEnsembleDoesNotGetTheSessionOfANewClient(int level) {
        formAgain(level);
        TestClient before = connect(1);
        formAgain(level);
        TestClient after = connect(1);
        assertThat(after.create("/leader", "", EPHEMERAL).error()).isZero();

        assertThat(after.session).isNotEqualTo(before.session);
        assertThat(opens(1, before.session, before.password)).isFalse();
        assertThat(opens(1, after.session, before.password)).isFalse();
        assertThat(opens(2, after.session, after.password)).isTrue();
    }

    @Test
    void noPasswordFollowsFromItsId() {
        ensemble.runUntilServing();
        assertSecret(2, connect(1));
        assertSecret(3, connect(3));
        TestClient upgraded = connect(3);
        assertThat(upgraded.create("/e", "", EPHEMERAL).error()).isZero();
        assertSecret(1, upgraded);
    }

    @Test
    void noFileHasAPasswordAndEveryServerAcceptsItAfterARestart() {
        ensemble.keepsJournals = true;
        ensemble.runUntilServing();
        TestClient client = connect(1);
        assertThat(opens(2, client.session, client.password)).isTrue();
        ensemble.all().forEach(node -> node.replica().onSnapshotWanted());
        ensemble.run(200);

        for (Ensemble.Node node : ensemble.all()) {
            assertThat(node.disk.list()).anyMatch(name -> name.startsWith("snapshot"));
            for (String name : node.disk.list()) {
                DiskFile file = node.disk.open(name);
                ByteBuffer content = ByteBuffer.allocate((int) file.size());
                file.read(0, content);
                assertThat(new String(content.array(), StandardCharsets.ISO_8859_1))
                        .doesNotContain(new String(client.password.toArray(), StandardCharsets.ISO_8859_1));
            }
            restart(node, FeatureLevel.SUPPORTED.highest());
            ensemble.runUntilServing();
            assertThat(opens(node.id.value(), client.session, client.password)).isTrue();
        }
    }

    @Test
    void aBackupOfAnUnfinishedMigrationDoesNotKeepThePasswordsOfApacheZooKeeper() {
        Sessions imported = new Sessions(Sessions.ZOOKEEPER_SECRET);
        imported.open(7, TIMEOUT, 0, 1);
        ZooKeeperState migrating = new ZooKeeperState(new Tree(), imported, 1, 0).copyForSwitch(2);
        ensemble.all().forEach(Ensemble.Node::crash);
        for (Ensemble.Node node : ensemble.all()) {
            node.disk = new MemoryDisk();
            NewState.write(migrating, SnapshotStore.open(node.disk));
            node.start();
        }
        ensemble.runUntilServing();

        assertSecret(2, connect(1));
        assertThat(opens(1, 7, imported.password(7))).isTrue();
    }
}
