package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.replica.log.LogNote;
import synod.replica.log.UpgradeSettings;

/** Starts this release on data whose feature level is below the lowest one that it serves. */
final class OldDataTest {
    private static final int TIMEOUT = 20_000;

    private final Ensemble ensemble = Ensemble.of(1, 2, 3);

    private static void upgrade(Ensemble.Node node) {
        node.settings = node.settings.withUpgrade(new UpgradeSettings(FeatureLevel.SUPPORTED, UpgradeSettings.NEVER));
        node.start();
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.SECOND, FeatureLevel.THIRD, FeatureLevel.FOURTH, FeatureLevel.FIFTH})
    void quorumKeepsTheLastWriteAndRaisesTheLevelWithoutTheAbsentMember(int level) {
        Ensemble.Node absent = Levels.serveAt(level, ensemble).leader();
        TestClient client = TestClient.connect(ensemble, absent, TIMEOUT);
        assertThat(client.create("/last", "kept", 0).error()).isZero();
        ensemble.all().forEach(Ensemble.Node::crash);
        List<Ensemble.Node> quorum =
                ensemble.all().stream().filter(node -> node != absent).toList();

        quorum.forEach(OldDataTest::upgrade);
        ensemble.runUntilServing();

        assertThat(quorum).allMatch(node -> node.replica().featureLevel() == FeatureLevel.LOWEST_SERVED);
        upgrade(absent);
        ensemble.runUntilServing();
        TestClient resumed = TestClient.resume(ensemble, absent, TIMEOUT, client.session, client.password);
        assertThat(TestClient.data(resumed.get("/last", false))).isEqualTo("kept");
    }

    @Test
    void followerOfALeaderThatKeepsTheOldLevelTakesClientsOnlyAfterTheRaise() {
        Ensemble.Node follower = Levels.serveAt(FeatureLevel.FIFTH, ensemble).follower();
        follower.crash();
        upgrade(follower);
        ensemble.run(5_000);

        assertThat(follower.status().serving()).isFalse();
        assertThat(follower.notes).contains(new LogNote.LevelAwaited(FeatureLevel.FIFTH));

        List<Ensemble.Node> others =
                ensemble.all().stream().filter(node -> node != follower).toList();
        others.forEach(Ensemble.Node::crash);
        others.forEach(OldDataTest::upgrade);
        ensemble.runUntilServing();
        assertThat(follower.replica().featureLevel()).isEqualTo(FeatureLevel.LOWEST_SERVED);
    }

    @Test
    void oldPeerIsRefusedAlthoughItSupportsTheLevelOfTheData() {
        Ensemble.Node node = Levels.serveAt(FeatureLevel.FIFTH, ensemble).follower();
        node.crash();
        upgrade(node);

        assertThat(node.replica().accepts(new LevelRange(1, FeatureLevel.FIFTH)))
                .isFalse();
        assertThat(node.replica().accepts(new LevelRange(1, FeatureLevel.SIXTH)))
                .isTrue();
    }
}
