package synod.sim.world.mirror;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Scripted simulations for planted bugs whose situation is rare among random faults. */
public final class MirrorScripts {
    private static final List<Runnable> ALL = List.of(
            () -> new MirrorApplyTest().m13_entriesFromTwoServersHaveEffectOnce(),
            () -> new MirrorApplyTest().m13_lateChunkHasNoEffect(),
            () -> new MirrorApplyTest().m14_damageInTheMiddleOfTheRelayLogIsReported(),
            () -> new MirrorApplyTest().copyContinuesFromSnapshot(),
            () -> new MirrorPromotionTest().m41_promotionWaitsForTheLastEntries(),
            () -> new MirrorPromotionTest().m47_fenceCoversAllMirroredZnodesOfPart(),
            () -> new MirrorPromotionTest().m48_oldSourceIsFencedAndCanReturn(),
            () -> new MirrorPromotionTest().m47_sourceServesAgainIfTheLineFails(2),
            () -> new MirrorPromotionTest().m45_newSequencersAreAboveAllOfTheOldSource(true),
            () -> new MirrorLocksTest().promotionWaitsForLongestLeaseAndRaisesTokenAndFence(),
            () -> new MirrorPromotionTest().lateAddDoesNotReplaceThePromotedSiteDuringTheSwitchBack(false));

    private MirrorScripts() {}

    /** Runs the script with this number, from 1. Returns the first error; null if there is none, or no such script. */
    public static @Nullable String run(long number) {
        try {
            if (number <= ALL.size()) {
                ALL.get((int) number - 1).run();
            }
            return null;
        } catch (AssertionError | RuntimeException failure) {
            // The name of the script says which rule has failed.
            return failure + "\nat " + Arrays.toString(failure.getStackTrace());
        }
    }
}
