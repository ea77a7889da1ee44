package synod.sim.world.guarantees;

import org.jspecify.annotations.Nullable;

/** Scripts for planted bugs that need a rarer order of events than seeds draw. */
public final class ClientScripts {
    private ClientScripts() {}

    /** Returns the first error of a write that waits behind a read, or null. */
    public static @Nullable String blockedWrite() {
        try {
            new ClientLibrariesTest().writeFollowsAReadThatWaitsForItsLease();
            return null;
        } catch (AssertionError | RuntimeException failure) {
            return failure.toString();
        }
    }
}
