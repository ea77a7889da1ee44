package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.replica.log.UpgradeSettings;

/** The feature levels at which the limits of memory are tested. Stored commands must meet the limits of their level again. */
final class Levels {
    private Levels() {}

    /** The log of the first level has no limit, and the later ones have the rules of the third. */
    static IntStream all() {
        return IntStream.of(FeatureLevel.SECOND, FeatureLevel.THIRD, FeatureLevel.SUPPORTED.highest());
    }

    /** The second level has no reserve for locks. */
    static IntStream withReserve() {
        return all().filter(level -> level != FeatureLevel.SECOND);
    }

    /** Lets new servers form their ensemble at a level, and returns it when it serves. */
    static Ensemble serveAt(int level, Ensemble ensemble) {
        for (Ensemble.Node node : ensemble.all()) {
            node.crash();
            node.settings =
                    node.settings.withUpgrade(new UpgradeSettings(new LevelRange(1, level), UpgradeSettings.NEVER));
            node.start();
        }
        ensemble.runUntilServing();
        ensemble.run(200);
        assertThat(ensemble.node(1).replica().featureLevel()).isEqualTo(level);
        return ensemble;
    }
}
