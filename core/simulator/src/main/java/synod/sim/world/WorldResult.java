package synod.sim.world;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Result of one simulation.
 *
 * @param seed the seed; with the same settings it determines everything else
 * @param failure a description of the broken rule, or null
 * @param simulatedNanos the virtual duration
 * @param events the number of events in the queue
 * @param operations the number of client operations with a reply
 * @param effects the number of faults and other notable events, by name
 * @param fingerprint 64 bits that depend on every delivered message, applied state and reply, and on their times
 */
public record WorldResult(
        long seed,
        @Nullable String failure,
        long simulatedNanos,
        long events,
        long operations,
        SortedMap<String, Integer> effects,
        long fingerprint) {
    /** Returns true if no rule was broken. */
    public boolean isGood() {
        return failure == null;
    }
}
