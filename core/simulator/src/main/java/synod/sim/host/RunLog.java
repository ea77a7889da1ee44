package synod.sim.host;

import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;

/** The record of a run: its counts, its trace and its fingerprint. By default, nothing is recorded. */
public interface RunLog {
    /** Counts a fault or another event. Tests use the counts to prove that it has occurred. */
    default void count(String effect) {}

    /** Adds a line to the trace. */
    default void trace(@Nullable NodeId node, String what) {}

    /** Adds two numbers to the fingerprint. */
    default void mix(long one, long other) {}
}
