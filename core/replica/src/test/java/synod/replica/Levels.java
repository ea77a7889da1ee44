package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.replica.log.UpgradeSettings;

/** The feature levels at which the limits of memory are tested. An ensemble keeps its level until its upgrade is finished. */
final class Levels {
    private Levels() {}

    static IntStream all() {
        return IntStream.rangeClosed(FeatureLevel.FIRST, FeatureLevel.SUPPORTED.highest());
    }

    /** At the first level, each server decides by its own memory. */
    static IntStream withAgreedLimit() {
        return all().filter(level -> level != FeatureLevel.FIRST);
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
