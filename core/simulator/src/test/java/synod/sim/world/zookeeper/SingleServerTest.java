package synod.sim.world.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;

/** The simulator runs the special path of a server without peers. */
final class SingleServerTest {
    private static final String ON_THE_LOOP = "fsync on the event loop";

    private static Map<String, Integer> effects(int nodes) {
        WorldResult result = WorldRun.run(WorldSettings.steady(2).withNodes(nodes), 1, null);
        assertThat(result.failure()).isNull();
        return result.effects();
    }

    @Test
    void onlyASingleServerRunsAnFsyncOnItsEventLoop() {
        assertThat(effects(1).get(ON_THE_LOOP)).isGreaterThan(50);
        assertThat(effects(3)).doesNotContainKey(ON_THE_LOOP);
    }
}
