package synod.service.work;

import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import synod.testkit.CountingLoader;

/**
 * Counts the calls and the rounds of loops that the code of Synod executes. The count is the same on every machine, and includes work that
 * no {@link WorkMeter} sees. It loads its own copies of the classes, with a counter in each method and each loop.
 */
public final class ExecutedSteps {
    /** Prepares a state, and returns the work to count. The work returns a number for the test. Needs a public constructor. */
    public interface Scenario extends Supplier<LongSupplier> {}

    /** @param result the number that the work has returned */
    public record Count(long executed, long result) {}

    private static final ClassLoader LOADER = new CountingLoader(ExecutedSteps.class, Map.of());
    private static long executed;

    private ExecutedSteps() {}

    /** Runs a scenario. */
    public static synchronized Count of(Class<? extends Scenario> scenario) throws ReflectiveOperationException {
        LongSupplier work = ((Scenario)
                        LOADER.loadClass(scenario.getName()).getConstructor().newInstance())
                .get();
        executed = 0;
        long result = work.getAsLong();
        return new Count(executed, result);
    }

    /** Returns a count that grows with each step, for a scenario that compares its own parts. */
    public static long soFar() {
        return executed;
    }

    /** The changed classes call this. */
    public static void step() {
        executed++;
    }
}
