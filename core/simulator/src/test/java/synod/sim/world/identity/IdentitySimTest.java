package synod.sim.world.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.sim.world.WorldResult;

@Tag("full")
final class IdentitySimTest {
    private static final int WORLDS = Math.max(200, Integer.getInteger("synod.worlds", 0));

    /** A further kind changes the run of each seed, so the recorded seeds keep their draw. */
    private static final List<Mistakes.Kind> UP_TO_REMOVALS =
            List.copyOf(EnumSet.range(Mistakes.Kind.CRASH, Mistakes.Kind.REMOVE_MEMBER));

    @Test
    void theNamedRemediesRepairEveryMistake() {
        Set<String> seen = new TreeSet<>();
        for (long seed = 1; seed <= WORLDS; seed++) {
            WorldResult result = OperatorErrors.run(seed, 0, null);
            assertThat(result.failure())
                    .as("bin/synod sim identity --seed %d", seed)
                    .isNull();
            seen.addAll(result.effects().keySet());
        }
        assertThat(seen)
                .contains(
                        "new timeline",
                        "two quorums",
                        "crash between file steps",
                        "quarantine: incomplete",
                        "quarantine: outranked",
                        "quarantine: unwritten",
                        "quarantine: empty tree",
                        "remedy: recover",
                        "remedy: choose cluster",
                        "remedy: refused data");
        assertThat(seen).filteredOn(event -> event.startsWith("mistake")).hasSameSizeAs(Mistakes.Kind.values());
    }

    /** Only a candidate sees the votes of a replaced disk; an empty server meets a cluster that it cannot join, or stays connected to one. */
    @ParameterizedTest
    @ValueSource(longs = {102_150, 103_162, 105_630, 120_634, 144_430})
    void rareStatesNameARemedy(long seed) {
        List<Mistakes.Kind> kinds = List.copyOf(EnumSet.range(Mistakes.Kind.CRASH, Mistakes.Kind.HASTY_RECOVERY));
        assertThat(OperatorErrors.run(seed, 0, kinds, null).failure()).isNull();
    }

    /** A machine of the other deployment holds the number of a removed server. */
    @ParameterizedTest
    @ValueSource(longs = {183_053, 185_803})
    void refusedServerNamesItsNamesake(long seed) {
        assertThat(OperatorErrors.run(seed, 0, UP_TO_REMOVALS, null).failure()).isNull();
    }

    /** An empty server knows the starts of a clone; a survivor has learnt the addresses of a clone. */
    @ParameterizedTest
    @ValueSource(longs = {214_753, 236_011})
    void tracesOfACloneDoNotOutlastTheRemedies(long seed) {
        assertThat(OperatorErrors.run(seed, 0, UP_TO_REMOVALS, null).failure()).isNull();
    }

    /** A journal from before the join meets a later snapshot; a follower adds an unverified server; a new timeline is on another machine. */
    @ParameterizedTest
    @ValueSource(longs = {251_106, 237_743, 254_784})
    void mixedUpServersRejoin(long seed) {
        assertThat(OperatorErrors.run(seed, 0, UP_TO_REMOVALS, null).failure()).isNull();
    }

    /** The answer of a wiped server arrives late; a voter is linked with empty strangers; a minority has met a copy of a voter. */
    @ParameterizedTest
    @ValueSource(longs = {304_204, 308_352, 308_432})
    void outdatedEvidenceDecidesNothing(long seed) {
        assertThat(OperatorErrors.run(seed, 0, UP_TO_REMOVALS, null).failure()).isNull();
    }

    @Test
    void servingMemberThatRefusesAServingPeerNamesARemedy() {
        assertThat(OperatorErrors.run(872_598, 0, null).failure()).isNull();
    }

    @Test
    void noRestartIsAdvisedBesideAReplacedLogWithoutAQuorum() {
        assertThat(OperatorErrors.run(887_125, 0, null).failure()).isNull();
    }

    @Test
    void strayServerWithTheNumberOfAFollowerDoesNotHideASplitBrain() {
        assertThat(OperatorErrors.run(901_043, 0, null).failure()).isNull();
    }

    /** A member refuses its peers' certificates; a timeline has wrong members; the level is below 5; a rollback leaves two quorums. */
    @ParameterizedTest
    @ValueSource(longs = {327_920, 329_305, 330_645, 324_787})
    void remediesEndRareDeadlocks(long seed) {
        assertThat(OperatorErrors.run(seed, 0, UP_TO_REMOVALS, null).failure()).isNull();
    }

    @Test
    void changeThatWasOpenAtTheStartDoesNotHideAForeignCluster() {
        assertThat(OperatorErrors.run(352_225, 0, UP_TO_REMOVALS, null).failure())
                .isNull();
    }

    /** Two recoveries have different members; a cluster has added a machine of another one, and lost it again. */
    @ParameterizedTest
    @ValueSource(longs = {371_581, 379_296})
    void clustersThatShareAMachineEndUpApart(long seed) {
        assertThat(OperatorErrors.run(seed, 0, UP_TO_REMOVALS, null).failure()).isNull();
    }

    /**
     * A namesake holds a number; a start waits for a slot that was rolled back; a new timeline is rolled back to its first files; a
     * non-member keeps rejoining stuck voters; a half renumbered server is wiped.
     */
    @ParameterizedTest
    @ValueSource(longs = {602_649, 604_323, 611_283, 612_468, 612_568})
    void interruptedStartsEndInOneCluster(long seed) {
        List<Mistakes.Kind> kinds = List.copyOf(EnumSet.range(Mistakes.Kind.CRASH, Mistakes.Kind.BLOCK_QUARANTINE));
        assertThat(OperatorErrors.run(seed, 0, kinds, null).failure()).isNull();
    }

    @Test
    void aSeedRepeatsItsRun() {
        assertThat(OperatorErrors.run(7, 0, null)).isEqualTo(OperatorErrors.run(7, 0, line -> {}));
    }
}
