package synod.it.guarantees;

import org.junit.jupiter.api.Tag;
import synod.it.releases.Release;
import synod.kernel.FeatureLevel;

/** Runs the same upgrades from 0.2.0, whose servers have no log matching. */
@Tag("full")
final class LevelFourUpgradeGuaranteesIT extends UpgradeGuaranteesIT {
    @Override
    Release release() {
        return Release.LEVEL_FOUR;
    }

    @Override
    int level() {
        return FeatureLevel.FOURTH;
    }
}
