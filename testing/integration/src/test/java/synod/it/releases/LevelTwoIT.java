package synod.it.releases;

import org.junit.jupiter.api.Tag;
import synod.kernel.FeatureLevel;

/** Runs the same upgrades from the release of feature level 2. */
@Tag("full")
final class LevelTwoIT extends LevelOneIT {
    @Override
    Release release() {
        return Release.LEVEL_TWO;
    }

    @Override
    int level() {
        return FeatureLevel.SECOND;
    }
}
