package synod.testkit.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that each planted bug of a module fits the sources, and that no seed is rare or outlives its bug. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class BugListsTestCase {
    /**
     * The planted bugs of one protocol.
     *
     * @param simulation the method that must find those without a script
     * @param bugs at least one
     */
    public record BugList(String simulation, List<PlantedBug> bugs) {
        @Override
        public String toString() {
            return simulation;
        }
    }

    /** Returns all planted bugs of the module. */
    protected abstract Stream<BugList> lists();

    @ParameterizedTest
    @MethodSource("lists")
    protected void everyBugFitsTheSources(BugList list) {
        assertThat(list.bugs())
                .isNotEmpty()
                .allSatisfy(bug -> assertThat(bug.editedSources()).isNotEmpty());
    }

    @Test
    protected void noBugNeedsARareSeed() {
        RememberedSeeds.read().assertNoneIsRare();
    }

    @Test
    protected void seedsAreRememberedForPresentBugsOnly() {
        TreeSet<String> present = new TreeSet<>();
        lists().forEach(list -> list.bugs().forEach(bug -> present.add(RememberedSeeds.key(list.simulation(), bug))));
        RememberedSeeds remembered = RememberedSeeds.read();
        if (Boolean.getBoolean("synod.rewrite")) {
            remembered.retain(present);
        }
        assertThat(present).containsAll(remembered.keys());
    }
}
