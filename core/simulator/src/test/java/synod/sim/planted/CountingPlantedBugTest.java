package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Breaks each rule by which a follower saves a round trip. */
@Tag("full")
final class CountingPlantedBugTest {
    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "a follower takes the leader's vote for a quorum",
                        "only on the disks",
                        "multipaxos.Follower",
                        "out.send(members.self(), vote);",
                        "out.sendAhead(members.self(), vote);"),
                PlantedBug.of(
                        "the position of a read lacks the leader's votes",
                        "linearizability",
                        "LeaderVotes",
                        "receiver.learntAtMost = last;",
                        ""),
                PlantedBug.of(
                        "a position is lowered without the answers of the followers",
                        "linearizability",
                        "LeaderVotes",
                        "withdrawals = sentAfter + 1;",
                        "withdrawals = sentAfter + 1; receivers.forEach(each -> each.learntAtMost = 0);"),
                PlantedBug.of(
                                "each asker is a quorum with the leader",
                                "linearizability",
                                "multipaxos.Leader",
                                "|| isConfirmedByAsker(asked, lineageId))",
                                "|| (asked.asker() != null && !asked.mayWait()))")
                        .inScript("deposedLeaderKeepsAFollower"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("stallsBesideADistantFollower", bug);
    }
}
