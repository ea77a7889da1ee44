package synod.sim.world.migration;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Scripts for planted bugs that need a rarer order of events than seeds draw. */
public final class MigrationScripts {
    private MigrationScripts() {}

    /** Returns the first error of a server that returns with a folder from before two switches, or null. */
    public static @Nullable String oldFolder() {
        return run(MigrationScriptsTest::folderFromBeforeTwoSwitchesLearnsTheLastOne);
    }

    /** Returns the first error of followers whose leader fails right after a switch, or null. */
    public static @Nullable String leaderLostAtSwitch() {
        return run(MigrationScriptsTest::followersStartZabWithoutTheLeaderThatHasSwitched);
    }

    private static @Nullable String run(Consumer<MigrationScriptsTest> script) {
        try {
            MigrationScriptsTest test = new MigrationScriptsTest();
            test.form();
            script.accept(test);
            return null;
        } catch (AssertionError | RuntimeException failure) {
            return failure.toString();
        }
    }
}
