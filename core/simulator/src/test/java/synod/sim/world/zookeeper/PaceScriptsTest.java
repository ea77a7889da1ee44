package synod.sim.world.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.sim.world.DelayedSnapshotScript;

@Tag("full")
final class PaceScriptsTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aSnapshotKeepsPaceWithTheLog(long seed) {
        assertThat(PaceScripts.snapshotUnderMultis(seed)).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void writesRecoverFromADelayedSnapshot(long seed) {
        assertThat(DelayedSnapshotScript.run(seed)).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void newContainersKeepNoOtherZnodeFromExpiring(long seed) {
        assertThat(PaceScripts.expiryBehindNewContainers(seed)).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theRemovalOfContainersReachesItsConfiguredRate(long seed) {
        assertThat(PaceScripts.expiryOfManyContainers(seed)).isNull();
    }
}
