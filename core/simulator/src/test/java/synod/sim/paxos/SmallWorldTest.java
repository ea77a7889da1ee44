package synod.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.paxos.SmallWorld.Bound;
import synod.sim.paxos.SmallWorld.Result;

/**
 * Searches single-decree Paxos exhaustively. The tests compare the number of states: the core and the search are
 * deterministic, so a different number means that one of them has changed.
 */
final class SmallWorldTest {
    private static Result searched(Bound bound) {
        Result result = SmallWorld.search(bound);
        assertThat(result.broken()).as(String.join("\n", result.trace())).isNull();
        assertThat(result.isComplete()).isTrue();
        assertThat(result.learnt()).isPositive();
        return result;
    }

    /** The smallest search in which two proposers compete. */
    @Test
    @Tag("full")
    void findsNoViolationWithOneRoundPerProposerAndCrashes() {
        assertThat(searched(new Bound(3, 1, 1, true, true, 1_000_000)).states()).isEqualTo(112_022);
    }

    /** The first proposer starts a second round above the round of the other proposer, so P2c applies twice. */
    @Test
    @Tag("full")
    void findsNoViolationWithTwoRoundsOfTheFirstProposerAndCrashes() {
        assertThat(searched(new Bound(3, 2, 1, false, true, 2_000_000)).states())
                .isEqualTo(882_505);
    }

    @Test
    @Tag("full")
    void findsNoViolationWithTwoRoundsOfTheSecondProposer() {
        assertThat(searched(new Bound(3, 1, 2, false, false, 1_000_000)).states())
                .isEqualTo(99_345);
    }

    /** A majority of four acceptors is three. */
    @Test
    @Tag("full")
    void findsNoViolationWithFourAcceptors() {
        assertThat(searched(new Bound(4, 1, 1, false, false, 1_000_000)).states())
                .isPositive();
    }

    @Test
    void reportsThatALimitedSearchIsIncomplete() {
        assertThat(SmallWorld.search(new Bound(3, 2, 2, true, true, 1_000)).isComplete())
                .isFalse();
    }

    @Test
    void tracesACrashBetweenTwoEvents() {
        assertThat(SmallWorld.stepText(new PaxosFacts(), SmallWorld.CRASH, true))
                .isEqualTo(" crashes between two events");
    }
}
