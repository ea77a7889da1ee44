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
 * <p>A miss always fails, because a stale seed and a blind checker look the same.
 *
 * <p>{@code -Dsynod.hunt=true} ignores the remembered seeds. {@code -Dsynod.rewrite=true} records the seeds that a search finds.
 */
public final class BugSearch {
    /** Most changes of a protocol make some seeds stale. The margin lets a bug near the limit pass until its seed is recorded again. */
    private static final int SEEDS = 2 * RememberedSeeds.HIGHEST_SEED;

    private static final boolean REWRITES = Boolean.getBoolean("synod.rewrite");
    private static final boolean HUNTS = Boolean.getBoolean("synod.hunt");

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
                assertPassesWithoutBug(simulation, seed);
                return OptionalLong.of(seed);
            }
        }
        return OptionalLong.empty();
    }

    /**
     * Fails unless a simulation among the broken classes breaks the rule of the bug, and passes without the bug.
     *
     * @param ofList the name of its method, unless the bug has a script
     */
    public void assertFound(String ofList, PlantedBug bug) throws Exception {
        String simulation = bug.simulation(ofList);
        Method run = simulation(simulation, bug);
        String key = RememberedSeeds.key(simulation, bug);
        RememberedSeeds remembered = RememberedSeeds.read();
        OptionalLong known = HUNTS ? OptionalLong.empty() : remembered.seed(key);
        if (known.isPresent() && bug.isShownBy(run.invoke(null, known.getAsLong()))) {
            assertPassesWithoutBug(simulation, known.getAsLong());
            return;
        }
        long seed = 1;
        while (seed <= SEEDS && !bug.isShownBy(run.invoke(null, seed))) {
            seed++;
        }
        assertThat(seed)
                .withFailMessage(
                        "'%s' did not break '%s' in %d runs of the simulation '%s'. Either a checker is blind, or the bug"
                                + " is rare: %s",
                        bug, bug.rule(), SEEDS, simulation, RememberedSeeds.ADVICE)
                .isLessThanOrEqualTo(SEEDS);
        assertPassesWithoutBug(simulation, seed);
        if (REWRITES) {
            remembered.record(key, seed);
        } else if (!HUNTS) {
            System.err.println("planted-bug-seeds.txt has " + (known.isPresent() ? "a stale" : "no") + " seed for '"
                    + key + "'; seed " + seed
                    + " finds it. docs/internals/testing.md has the command that records all seeds again.");
        }
    }

    private void assertPassesWithoutBug(String simulation, long seed) throws ReflectiveOperationException {
        if (passing.add(simulation + " " + seed)) {
            Method run = simulations.getMethod(simulation, long.class);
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
