package synod.sim.commit.planted;

import java.util.stream.Stream;
import synod.testkit.planted.BugListsTestCase;

/** The lists of the planted bugs of this module. */
final class CommitBugListsTest extends BugListsTestCase {
    @Override
    protected Stream<BugList> lists() {
        return Stream.of(
                new BugList("twoPhases", CommitPlantedBugTest.bugsOfTwoPhases().toList()),
                new BugList(
                        "threePhases", CommitPlantedBugTest.bugsOfThreePhases().toList()),
                new BugList(
                        "paxosCommit", CommitPlantedBugTest.bugsOfPaxosCommit().toList()),
                new BugList("pruning", CommitPlantedBugTest.bugsOfPruning().toList()),
                new BugList("bank", TransactionsPlantedBugTest.bugs().toList()));
    }
}
