package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/**
 * Removes one rule of Multi-Paxos or of single-decree Paxos at a time from the sources. A simulation of the protocol alone must
 * then find an error.
 */
@Tag("full")
final class CorePlantedBugTest {
    static Stream<PlantedBug> bugsOfTheLog() {
        return Stream.of(
                PlantedBug.of(
                        "a read is answered on an expired lease",
                        "LEASE:",
                        "Heartbeats",
                        "        return !isReleased && hasLease && now - confirmedSentAt < sent.usableLeaseNanos(confirmedRound);",
                        "        return !isReleased && hasLease;"),
                PlantedBug.of(
                        "a promise is not made durable",
                        "DURABLE:",
                        "multipaxos.Acceptor",
                        "        promised = ballot;\n        out.persist(new Record.Promised(ballot));\n",
                        "        promised = ballot;\n"),
                PlantedBug.of(
                        "what was accepted is not made durable",
                        "DURABLE:",
                        "multipaxos.Acceptor",
                        "        out.persist(new Record.Accepted(ballot, slot, value));\n",
                        ""),
                PlantedBug.of(
                        "a promise leaves before it is durable",
                        "DURABLE:",
                        "PrepareHandler",
                        "out.send(from, copy",
                        "out.sendAhead(from, copy"),
                PlantedBug.of(
                        "a vote leaves before it is durable",
                        "DURABLE:",
                        "Follower",
                        "                out.send(from, vote);",
                        "                out.sendAhead(from, vote);"),
                PlantedBug.of(
                        "a leader counts its own vote before its disk has it",
                        "DURABLE:",
                        "multipaxos.Leader",
                        "        out.send(members.self(), new Message.Accepted(ballot, first, last, NodeNumbers.NONE));",
                        "        out.sendAhead(members.self(), new Message.Accepted(ballot, first, last, NodeNumbers.NONE));"),
                PlantedBug.of(
                                "an acceptor accepts below its promise",
                                "LEASE:",
                                "multipaxos.Acceptor",
                                "        if (ballot.isBelow(promised)) {\n            throw LogRule.PROMISE_KEPT.broken(\"promised \" + promised + \", would accept",
                                "        if (ballot.isBelow(Ballot.ZERO)) {\n            throw LogRule.PROMISE_KEPT.broken(\"promised \" + promised + \", would accept")
                        .and("PrepareHandler", "ballot.isBelow(known)", "ballot.isBelow(Ballot.ZERO)")
                        .inScript("deposedLeaderReturns"),
                PlantedBug.of(
                        "a candidate does not learn of what was accepted",
                        "P2a:",
                        "multipaxos.Acceptor",
                        "            if (value != null) {\n                Entry entry",
                        "            if (value != null && slot < 0) {\n                Entry entry"),
                PlantedBug.of(
                        "only the first page of a promise is read",
                        "P2a:",
                        "multipaxos.Acceptor",
                        "                    next = slot;\n                    break;",
                        "                    break;"),
                PlantedBug.of(
                                "a gap gets no no-op",
                                "P2a:",
                                "Candidate",
                                "                values.add(Value.NO_OP);\n                continue;",
                                "                continue;")
                        .and("Candidate", "        requireNoGap(chosenUpTo, highest, values.size());\n", ""),
                PlantedBug.of(
                        "a vote is counted for two voters",
                        "S3:",
                        "multipaxos.Leader",
                        "        window.vote(accepted.firstSlot(), accepted.lastSlot(), 1L << index);",
                        "        window.vote(accepted.firstSlot(), accepted.lastSlot(), 3L << index);"),
                PlantedBug.of(
                                "a minority chooses",
                                "S3:",
                                "multipaxos.Leader",
                                "members.quorums().isAcceptQuorum(window.votes(slot));",
                                "window.votes(slot) != 0;")
                        .and("multipaxos.Leader", "                requireQuorum(slot, votes);\n", ""),
                PlantedBug.of(
                        "a minority of promises is enough to lead",
                        "MC4:",
                        "Candidate",
                        "        if (isBehind || !members.quorums().isPrepareQuorum(answered)) {",
                        "        if (isBehind || Long.bitCount(answered) < 1) {"),
                PlantedBug.of(
                                "a restarted proposer uses a ballot again",
                                "P1a:",
                                "ReplayedRecords",
                                "promised = max(promised, promise.ballot());",
                                "promised = max(promised, new Ballot(0, promise.ballot().node()));")
                        .and("ReplayedRecords", "promised = max(promised, accepted.ballot());", ""),
                PlantedBug.of(
                        "a slot is delivered twice",
                        "delivers slot",
                        "multipaxos.Learner",
                        "        chosenUpTo = slot;\n",
                        "        chosenUpTo = slot;\n        if (slot % 50 == 0) {\n            out.deliver(slot, value);\n        }\n"));
    }

    static Stream<PlantedBug> bugsOfTheDecree() {
        return Stream.of(
                PlantedBug.of(
                        "the single decree: an acceptor accepts below its promise",
                        "rule P1a ",
                        "synod.paxos.Acceptor",
                        "        if (accept.ballot().compareTo(state.promised()) < 0) {",
                        "        if (accept.ballot().compareTo(Ballot.ZERO) < 0) {"),
                PlantedBug.of(
                        "the single decree: a proposer insists on its own value",
                        "rule P2c ",
                        "synod.paxos.Proposer",
                        "        Bytes value = highest == null ? ownValue : highest.value();",
                        "        Bytes value = ownValue;"),
                PlantedBug.of(
                                "the single decree: a proposer insists on its own value, unasserted",
                                "P2B ",
                                "synod.paxos.Proposer",
                                "        Bytes value = highest == null ? ownValue : highest.value();",
                                "        Bytes value = ownValue;")
                        .and("synod.paxos.Proposer", "        checkP2c(value);\n", ""),
                PlantedBug.of(
                                "the single decree: the lowest report is inherited, unasserted",
                                "P2B ",
                                "synod.paxos.Proposer",
                                "reported.ballot().compareTo(highest.ballot()) > 0",
                                "reported.ballot().compareTo(highest.ballot()) < 0")
                        .and("synod.paxos.Proposer", "        checkP2c(value);\n", ""),
                PlantedBug.of(
                                "the single decree: one promise is enough, unasserted",
                                "P2B ",
                                "synod.paxos.Proposer",
                                "        if (promises.size() >= PaxosRoles.majority(acceptors)) {",
                                "        if (promises.size() >= 1) {")
                        .and("synod.paxos.Proposer", "        checkP2c(value);\n", ""),
                PlantedBug.of(
                        "the single decree: a learner adds up votes of different ballots",
                        "S3 ",
                        "synod.paxos.Learner",
                        "            if (vote.equals(proposal)) {",
                        "            if (!vote.ballot().equals(Ballot.ZERO)) {"),
                PlantedBug.of(
                        "the single decree: an acceptor's promise is not durable",
                        "P1A ",
                        "synod.paxos.Acceptor",
                        "            become(new AcceptorState(prepare.ballot(), state.accepted()), out);",
                        "            state = new AcceptorState(prepare.ballot(), state.accepted());"));
    }

    @ParameterizedTest
    @MethodSource("bugsOfTheLog")
    void isFoundInTheLog(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("log", bug);
    }

    @ParameterizedTest
    @MethodSource("bugsOfTheDecree")
    void isFoundInTheDecree(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("decree", bug);
    }

    /** The simulations find no error in the correct sources. */
    @Test
    void theHealthySourcesPass() throws Exception {
        PlantedBug nothing =
                PlantedBug.of("nothing", "", "ProposalWindow", "    boolean isEmpty() {", "    boolean isEmpty( ) {");
        Hunt.SEARCH.assertNothingFound("log", nothing, 10);
        Hunt.SEARCH.assertNothingFound("decree", nothing, 1);
    }
}
