package synod.testkit;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.hamcrest.Matchers;

/** Waits for a condition, and fails the test after {@link Cluster#MAX_WAIT}. */
public final class Await {
    private static final long MAX_PAUSE_MILLIS = 100;

    private Await() {}

    /** Begins a wait. Its pauses grow, so that a short wait ends soon and a long one leaves the processors to the servers. */
    public static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Cluster.MAX_WAIT)
                .pollDelay(Duration.ZERO)
                .pollInterval((count, previous) -> Duration.ofMillis(Math.min(2L * count, MAX_PAUSE_MILLIS)));
    }

    /** Begins a wait whose failure names its subject. */
    public static ConditionFactory await(String subject) {
        return await().alias(subject);
    }

    /** Waits until a condition is true. It runs in the thread of the caller. */
    public static void until(Callable<Boolean> condition) {
        inThisThread().until(condition);
    }

    /** Waits until a text contains a part, and returns the text. A failure shows the last text. */
    public static String text(Callable<String> source, String part) {
        return inThisThread().until(source, Matchers.containsString(part));
    }

    /** Leaves the handler for uncaught exceptions alone, because servers in this process may use it. */
    private static ConditionFactory inThisThread() {
        return await().pollInSameThread().dontCatchUncaughtExceptions();
    }
}
