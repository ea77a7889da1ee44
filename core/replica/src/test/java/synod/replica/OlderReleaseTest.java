package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import synod.kernel.LevelRange;
import synod.replica.log.UnusableStateException;
import synod.replica.log.UpgradeSettings;

/** Starts an older release on the disk of a server whose ensemble has finished an upgrade. */
final class OlderReleaseTest {
    private final Ensemble ensemble = Ensemble.of(1, 2, 3);

    private static void install(Ensemble.Node node, int highestLevel) {
        node.crash();
        node.settings =
                node.settings.withUpgrade(new UpgradeSettings(new LevelRange(1, highestLevel), UpgradeSettings.NEVER));
        node.start();
    }

    @Test
    void refusesTheDataAlthoughNoOtherServerAnswers() {
        ensemble.all().forEach(node -> install(node, 6));
        ensemble.runUntilServing();
        assertThat(ensemble.node(1).replica().featureLevel()).isEqualTo(6);
        for (Ensemble.Node node : ensemble.all()) {
            install(node, 7);
            ensemble.runUntilServing();
        }
        ensemble.runUntil("the level has risen everywhere", () -> {
            ensemble.node(1).replica().finishUpgrade();
            return ensemble.all().stream().allMatch(node -> node.replica().featureLevel() == 7);
        });
        ensemble.run(10);
        Ensemble.Node last = ensemble.node(3);
        last.cut = true;
        assertThatThrownBy(() -> {
                    install(last, 6);
                    ensemble.run(100);
                })
                .isInstanceOf(UnusableStateException.class)
                .hasMessageContaining("feature level 7");
        assertThat(ensemble.node(1).replica().featureLevel()).isEqualTo(7);
    }
}
