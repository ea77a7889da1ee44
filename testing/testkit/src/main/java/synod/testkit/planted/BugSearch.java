package synod.testkit.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a seed that finds a planted bug: first the remembered seed, then the seeds from 1 on.
 *
 * <p>A miss always fails, because a stale seed and a blind checker look the same. The search is short, unless
 * {@code -Dsynod.search=true} is set.
 *
 * <p>{@code -Dsynod.hunt=true} ignores the remembered seeds. {@code -Dsynod.rewrite=true} records the seeds that a search finds.
 */
public final class BugSearch {
    /** The rarest bugs show in one of a few thousand runs. */
    private static final int LONG_SEARCH = 10_000;

    /** Most changes of a protocol make some seeds stale. Nearly all bugs show again in this many runs. */
    private static final int SHORT_SEARCH = 200;

    private static final boolean REWRITES = Boolean.getBoolean("synod.rewrite");
    private static final boolean HUNTS = Boolean.getBoolean("synod.hunt");

    private static final int SEEDS =
            HUNTS || REWRITES || Boolean.getBoolean("synod.search") ? LONG_SEARCH : SHORT_SEARCH;

    private final Class<?> simulations;

    /** The runs that were tried without a bug. Many bugs share a seed. */
    private final Set<String> passing = new HashSet<>();

    /** @param simulations has public static methods that take a seed, and return the first error or null */
    public BugSearch(Class<?> simulations) {
        this.simulations = simulations;
    }

    /** Returns true if a simulation among the broken classes breaks the rule of the bug with this seed. */
    public boolean isFound(String simulation, PlantedBug bug, long seed) throws ReflectiveOperationException {
        return bug.isShownBy(simulation(simulation, bug).invoke(null, seed));
    }

    /** Returns the first of these seeds with which the bug makes any rule fail. It fails if that seed also fails without the bug. */
    public OptionalLong firstFailure(String simulation, PlantedBug bug, LongStream seeds)
            throws ReflectiveOperationException {
        Method run = simulation(simulation, bug);
        for (long seed : seeds.toArray()) {
            if (run.invoke(null, seed) != null) {
                assertPassesWithoutBug(simulation, bug, seed);
                return OptionalLong.of(seed);
            }
        }
        return OptionalLong.empty();
    }

    /**
     * Fails unless a simulation among the broken classes breaks the rule of the bug, and passes without the bug.
     *
     * @param simulation the name of its method
     */
    public void assertFound(String simulation, PlantedBug bug) throws Exception {
        Method run = simulation(simulation, bug);
        String key = RememberedSeeds.key(simulation, bug);
        RememberedSeeds remembered = RememberedSeeds.read();
        OptionalLong known = HUNTS ? OptionalLong.empty() : remembered.seed(key);
        if (known.isPresent() && bug.isShownBy(run.invoke(null, known.getAsLong()))) {
            assertPassesWithoutBug(simulation, bug, known.getAsLong());
            return;
        }
        long seed = 1;
        while (seed <= SEEDS && !bug.isShownBy(run.invoke(null, seed))) {
            seed++;
        }
        assertThat(seed)
                .withFailMessage(
                        "'%s' did not break '%s' in %d runs of the simulation '%s'. Either a checker is blind, or the bug"
                                + " is rare: CONTRIBUTING.md has the command that searches longer and records the seed",
                        bug, bug.rule(), SEEDS, simulation)
                .isLessThanOrEqualTo(SEEDS);
        assertPassesWithoutBug(simulation, bug, seed);
        if (REWRITES) {
            remembered.record(key, seed);
        } else if (!HUNTS) {
            System.err.println("planted-bug-seeds.txt has " + (known.isPresent() ? "a stale" : "no") + " seed for '"
                    + key + "'; seed " + seed
                    + " finds it. CONTRIBUTING.md has the command that records all seeds again.");
        }
    }

    private void assertPassesWithoutBug(String simulation, PlantedBug bug, long seed)
            throws ReflectiveOperationException {
        PlantedBug control = bug.control();
        if (passing.add(simulation + " " + seed + " " + control)) {
            Method run =
                    control == null ? simulations.getMethod(simulation, long.class) : simulation(simulation, control);
            assertThat((@Nullable Object) run.invoke(null, seed))
                    .as("seed %d without the bug", seed)
                    .isNull();
        }
    }

    /** Fails if a simulation reports a failure of the correct sources with one of the first seeds. */
    public void assertNothingFound(String simulation, PlantedBug nothing, int seeds) throws Exception {
        Method run = simulation(simulation, nothing);
        for (long seed = 1; seed <= seeds; seed++) {
            assertThat((@Nullable Object) run.invoke(null, seed))
                    .as("seed %d", seed)
                    .isNull();
        }
    }

    private Method simulation(String name, PlantedBug bug) throws ReflectiveOperationException {
        Method method = BrokenClasses.of(bug).loadClass(simulations.getName()).getMethod(name, long.class);
        method.setAccessible(true);
        return method;
    }
}
