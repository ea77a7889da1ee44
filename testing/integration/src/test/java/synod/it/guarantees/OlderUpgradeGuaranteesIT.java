package synod.it.guarantees;

import org.junit.jupiter.api.Tag;
import synod.it.releases.Release;
import synod.kernel.FeatureLevel;

/** Runs the same upgrades from 0.1.0. While a server of 0.1.0 runs, guarantees 1 to 5 can fail, so their violations are only printed. */
@Tag("full")
final class OlderUpgradeGuaranteesIT extends UpgradeGuaranteesIT {
    @Override
    Release release() {
        return Release.LEVEL_THREE;
    }

    @Override
    int level() {
        return FeatureLevel.THIRD;
    }

    @Override
    void judgeMixed(Verdict verdict) {
        verdict.assertJudged();
    }
}
