package synod.sim.world.migration;

import org.jspecify.annotations.Nullable;

/** Scripts for planted bugs that need a rarer order of events than seeds draw. */
public final class MigrationScripts {
    private MigrationScripts() {}

    /** Returns the first error of a server that returns with a folder from before two switches, or null. */
    public static @Nullable String oldFolder() {
        try {
            MigrationScriptsTest test = new MigrationScriptsTest();
            test.form();
            test.folderFromBeforeTwoSwitchesLearnsTheLastOne();
            return null;
        } catch (AssertionError | RuntimeException failure) {
            return failure.toString();
        }
    }
}
