package synod.sim.world.migration;

import org.junit.jupiter.api.Tag;

/** Runs the same scripts without a cluster id. */
@Tag("full")
final class LevelFourScriptsTest extends MigrationScriptsTest {
    LevelFourScriptsTest() {
        release = LEVEL_FOUR;
    }
}
