package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/**
 * Removes rules for changes of the membership in turn. Simulations with changing members must then fail. The
 * assertions of these rules are removed too, so that the checkers of the simulator have to find each bug.
 */
@Tag("full")
final class MembershipPlantedBugTest {
    private static PlantedBug bug(String name, String rule, String type, String healthy, String broken) {
        return PlantedBug.of(name, rule, type, healthy, broken)
                .and("MembershipRule", "if (!condition) {", "if (slot < 0) {");
    }

    static Stream<PlantedBug> bugs() {
        return Stream.of(bugsOfLeaders(), bugsOfVoters(), bugsOfDisks()).flatMap(bugs -> bugs);
    }

    private static Stream<PlantedBug> bugsOfLeaders() {
        return Stream.of(
                bug(
                        "MC2 a leader proposes values above an open membership",
                        "MC2:",
                        "multipaxos.Leader",
                        "                && !isMembershipProposed\n",
                        ""),
                bug(
                        "MC2 a leader proposes values above an inherited membership",
                        "MC2:",
                        "multipaxos.Leader",
                        "                isMembershipProposed = true;\n                break;\n",
                        ""),
                bug(
                                "MC3 a second change begins before the first is complete",
                                "MC3:",
                                "multipaxos.Leader",
                                "!hasRoom() || !isMembershipStored()",
                                "!hasRoom()")
                        .inScript("changeRightAfterChange"),
                bug(
                        "MC4 a leader needs no promises of the new voters",
                        "MC4:",
                        "Candidate",
                        "isBehind || !members.quorums().isPrepareQuorum(answered)",
                        "isBehind || (released.node() != ballot.node() && !members.quorums().isPrepareQuorum(answered))"),
                bug(
                                "MC5 a candidate continues with the promises of earlier voters",
                                "rule ML18 ",
                                "multipaxos.Roles",
                                "candidate = null;\n        preVoting.end();",
                                "if (newest.membership().voters().size() != members.voters().size()) candidate = null;\n preVoting.end();")
                        .inScript("replacedVoterCampaigns"),
                bug(
                        "MC6 a leader keeps the lease of the earlier voters",
                        "MC6:",
                        "multipaxos.Roles",
                        "Leader former = leader;",
                        "if (isLeaseValid(now)) return;\n Leader former = leader;"),
                bug(
                        "MC8 a voter is added before it has caught up",
                        "MC8:",
                        "ProposedMembership",
                        " && peers.of(voter).learnt() >= neededSlot",
                        ""),
                bug(
                        "MC13 a leaving leader hands over to an earlier voter",
                        "MC13:",
                        "multipaxos.Leader",
                        "peers.bestSuccessor(now, next.membership(),",
                        "peers.bestSuccessor(now, members.membership(),"),
                bug(
                                "MC14 a candidate uses a ballot below that of its membership",
                                "MC14:",
                                "multipaxos.Roles",
                                "highest = newest.ballot().isAbove(highest) ? newest.ballot() : highest;",
                                "")
                        .and("ReplayedRecords", "max(promised, members.ballot())", "promised")
                        .inScript("newVoterMissesTheBallot"));
    }

    private static Stream<PlantedBug> bugsOfVoters() {
        return Stream.of(
                bug(
                        "MC1 a follower keeps the earlier voters",
                        "MC1:",
                        "multipaxos.Roles",
                        "newest == null || newest.slot() <= members.slot()",
                        "newest == null || leader == null || newest.slot() <= members.slot()"),
                bug(
                        "MC7 a change is complete before the new voters have stored it",
                        "MC7:",
                        "multipaxos.Leader",
                        "voter.membershipSlot() >= members.slot()",
                        "true"),
                bug(
                        "MC7 voters do not record that the membership is chosen",
                        "MC7:",
                        "VotingStatus",
                        "out.persist(learner.watermarkRecord());",
                        ""),
                bug(
                        "MC10 a node ignores voters that it does not know",
                        "not within 60 s without faults",
                        "PrepareHandler",
                        "if (ballot.node() != from.value()) {",
                        "if (ballot.node() != from.value() || !members.isVoter(from)) {"),
                bug(
                        "MC11 the membership of a snapshot is lost",
                        "MC11:",
                        "multipaxos.Learner",
                        "this.membership = membership;",
                        ""),
                bug(
                                "MC12 a late membership undoes a later one",
                                "MC12:",
                                "multipaxos.Learner",
                                "configure.replacedSlot() != (membership == null ? 0 : membership.slot())",
                                "slot < 0")
                        .inScript("lateMembership"),
                bug(
                                "MC14 the votes for a slot count for the slots before it",
                                "S3:",
                                "multipaxos.Leader",
                                "isChosen(window.low())",
                                "(isChosen(window.low()) || isChosen(window.next() - 1))")
                        .and("multipaxos.Leader", "requireQuorum(slot, votes);", ""));
    }

    private static Stream<PlantedBug> bugsOfDisks() {
        return Stream.of(
                bug(
                        "MC9 a disk votes although the membership names another one",
                        "MC9:",
                        "VotingStatus",
                        "membership.diskIds().of(self) == identity.diskId()",
                        "true"),
                bug(
                                "MC9 a replaced disk keeps its vote",
                                "MC9:",
                                "VotingStatus",
                                "identity.isVoting() && !isNamed",
                                "false")
                        .and("VotingStatus", "withVoting(isNamed)", "withVoting(isNamed || identity.isVoting())"),
                bug(
                                "MC9 a recovery does not ask the new voters",
                                "MC9:",
                                "VotingStatus",
                                "identityStore.save(next, out);",
                                "identityStore.save(next, out);\n if (recovery != null && members.isVoter()) return;")
                        .inScript("votersGrowDuringRecovery"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("membership", bug);
    }

    static PlantedBug ofFounding() {
        return PlantedBug.of(
                        "a minority founds an ensemble",
                        "several ensembles",
                        "QuorumFounding",
                        "members.quorums().isPrepareQuorum(reached)",
                        "true")
                .and("QuorumFounding", "members.quorums().isAcceptQuorum(reached)", "true");
    }

    @Test
    void aFoundingWithoutAQuorumIsFound() throws Exception {
        Hunt.SEARCH.assertFound("policy", ofFounding());
    }

    /** The unchanged sources pass. */
    @Test
    void findsNothingWithoutBug() throws Exception {
        PlantedBug nothing =
                PlantedBug.of("nothing", "", "ProposalWindow", "    boolean isEmpty() {", "    boolean isEmpty( ) {");
        Hunt.SEARCH.assertNothingFound("membership", nothing, 20);
    }
}
