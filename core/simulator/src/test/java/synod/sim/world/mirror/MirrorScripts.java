package synod.sim.world.mirror;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.tasks.MirrorSettings;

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
        return number <= ALL.size() ? failureOf(ALL.get((int) number - 1)) : null;
    }

    /** A batch without entries is chosen after the mirror has passed its position. Returns the first error, or null. */
    public static @Nullable String lateBatch(long seed) {
        return failureOf(() -> {
            SitePair pair = new SitePair(seed, 1, 1, MirrorSettings.TINY).follow(SitePair.WHOLE);
            pair.create("/a");
            pair.awaitEqual();
            Position passed = pair.state().applied();
            pair.set("/a", "newer");
            pair.awaitEqual();
            ShippingCommand late =
                    new ShippingCommand.Mirrored(pair.state().generation(), ChangeBatch.of(passed, passed, List.of()));
            pair.mirror.operate((tasks, then) -> tasks.submit(late, then));
            pair.awaitEqual();
        });
    }

    private static @Nullable String failureOf(Runnable script) {
        try {
            script.run();
            return null;
        } catch (AssertionError | RuntimeException failure) {
            // The name of the script says which rule has failed.
            return failure + "\nat " + Arrays.toString(failure.getStackTrace());
        }
    }
}
