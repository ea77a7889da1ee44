package synod.it.releases;

import org.junit.jupiter.api.Tag;
import synod.kernel.FeatureLevel;

/** Runs the same upgrades and rollbacks with the release of feature level 4. */
@Tag("full")
final class LevelFourIT extends LevelThreeIT {
    @Override
    Release release() {
        return Release.LEVEL_FOUR;
    }

    @Override
    int level() {
        return FeatureLevel.FOURTH;
    }
}
