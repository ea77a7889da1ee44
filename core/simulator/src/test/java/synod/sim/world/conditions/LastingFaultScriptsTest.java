package synod.sim.world.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class LastingFaultScriptsTest {
    @Test
    void aVoterWithAFullDiskKeepsNoHalfCutLeaderInOffice() {
        assertThat(LastingFaultScripts.fullDiskBesideAHalfCutLeader(7)).isNull();
    }

    @Test
    void nobodyCountsOnAFollowerWithAFullDisk() {
        assertThat(LastingFaultScripts.fullFollower(6)).isNull();
    }

    @Test
    void nobodyCountsOnFollowersThatDoNotReachEachOther() {
        assertThat(LastingFaultScripts.separatedFollowers(5)).isNull();
    }

    @Test
    void aHealthyEnsembleReportsItsFullTolerance() {
        assertThat(LastingFaultScripts.healthy(1)).isNull();
    }
}
