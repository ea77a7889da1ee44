package synod.sim.world;

import java.util.SortedMap;
import java.util.stream.Stream;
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

    /** Returns true if the run has broken no rule, but has ended before the checks of progress. */
    public boolean isUndecided() {
        return failure == null && effects.containsKey(TooManyFaultsException.UNDECIDED);
    }

    /** Returns the text of a failure. Its last line has the place in the code that has found it. */
    static String describe(String message, Throwable failure, int frames) {
        return message + "\nat "
                + Stream.of(failure.getStackTrace()).limit(frames).toList();
    }

    /** Returns true if the same check has failed in both runs. Messages cannot show this, because they name servers and slots. */
    public boolean failsLike(WorldResult other) {
        return failure != null && other.failure != null && lastLine(failure).equals(lastLine(other.failure));
    }

    private static String lastLine(String text) {
        return text.substring(text.lastIndexOf('\n') + 1);
    }
}
