package synod.it.releases;

import org.junit.jupiter.api.Tag;
import synod.kernel.FeatureLevel;

/** Runs the same upgrades and rollbacks with the release of feature level 5. */
@Tag("full")
final class LevelFiveIT extends LevelThreeIT {
    @Override
    Release release() {
        return Release.LEVEL_FIVE;
    }

    @Override
    int level() {
        return FeatureLevel.FIFTH;
    }
}
