package synod.resilience;

import java.util.function.ToLongFunction;

/** Compares the answers of a command with the newest version that the caller has seen. */
record VersionRule<R>(SeenVersion seen, ToLongFunction<R> versionOf) {
    /** Returns true if the answer has at least the minimum version. The caller has then seen its version. */
    boolean accept(R answer, long minimum) {
        long version = versionOf.applyAsLong(answer);
        seen.advance(version);
        return version >= minimum;
    }
}
