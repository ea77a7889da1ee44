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
                        "Heartbeats",
                        "        return !isReleased && hasLease && now - confirmedSentAt < settings.usableLeaseNanos();",
                        "        return !isReleased && hasLease;"),
                PlantedBug.of(
                        "a promise is not made durable",
                        "multipaxos.Acceptor",
                        "        promised = ballot;\n        out.persist(new Record.Promised(ballot));\n",
                        "        promised = ballot;\n"),
                PlantedBug.of(
                        "what was accepted is not made durable",
                        "multipaxos.Acceptor",
                        "        out.persist(new Record.Accepted(ballot, slot, value));\n",
                        ""),
                PlantedBug.of(
                        "a promise leaves before it is durable",
                        "PrepareHandler",
                        "        out.send(from, acceptor.page(message.firstSlot(), learner.chosenUpTo(), identityStore.generations()));",
                        "        out.sendAhead(from, acceptor.page(message.firstSlot(), learner.chosenUpTo(), identityStore.generations()));"),
                PlantedBug.of(
                        "a vote leaves before it is durable",
                        "Follower",
                        "                out.send(from, new Message.Accepted(message.ballot(), message.firstSlot(), last, generations));",
                        "                out.sendAhead(from, new Message.Accepted(message.ballot(), message.firstSlot(), last, generations));"),
                PlantedBug.of(
                        "a leader counts its own vote before its disk has it",
                        "multipaxos.Leader",
                        "        out.send(members.self(), new Message.Accepted(ballot, first, last, NodeNumbers.NONE));",
                        "        out.sendAhead(members.self(), new Message.Accepted(ballot, first, last, NodeNumbers.NONE));"),
                PlantedBug.of(
                                "an acceptor accepts below its promise",
                                "multipaxos.Acceptor",
                                "        if (ballot.isBelow(promised)) {\n            throw LogRule.PROMISE_KEPT.broken(\"promised \" + promised + \", would accept",
                                "        if (ballot.isBelow(Ballot.ZERO)) {\n            throw LogRule.PROMISE_KEPT.broken(\"promised \" + promised + \", would accept")
                        .and("PrepareHandler", "ballot.isBelow(known)", "ballot.isBelow(Ballot.ZERO)"),
                PlantedBug.of(
                        "a candidate does not learn of what was accepted",
                        "multipaxos.Acceptor",
                        "            if (value != null) {\n                Entry entry",
                        "            if (value != null && slot < 0) {\n                Entry entry"),
                PlantedBug.of(
                        "only the first page of a promise is read",
                        "multipaxos.Acceptor",
                        "                    next = slot;\n                    break;",
                        "                    break;"),
                PlantedBug.of(
                                "a gap gets no no-op",
                                "Candidate",
                                "                values.add(Value.NO_OP);\n                continue;",
                                "                continue;")
                        .and("Candidate", "        requireNoGap(chosenUpTo, highest, values.size());\n", ""),
                PlantedBug.of(
                        "a vote is counted for two voters",
                        "multipaxos.Leader",
                        "        window.vote(accepted.firstSlot(), accepted.lastSlot(), 1L << index);",
                        "        window.vote(accepted.firstSlot(), accepted.lastSlot(), 3L << index);"),
                PlantedBug.of(
                                "a minority chooses",
                                "multipaxos.Leader",
                                "members.quorums().isAcceptQuorum(window.votes(slot));",
                                "window.votes(slot) != 0;")
                        .and("multipaxos.Leader", "                requireQuorum(slot, votes);\n", ""),
                PlantedBug.of(
                        "a minority of promises is enough to lead",
                        "Candidate",
                        "        if (isBehind || !members.quorums().isPrepareQuorum(answered)) {",
                        "        if (isBehind || Long.bitCount(answered) < 1) {"),
                PlantedBug.of(
                                "a restarted proposer uses a ballot again",
                                "ReplayedRecords",
                                "case PROMISED -> promised = max(promised, ((Record.Promised) entry).ballot());",
                                "case PROMISED -> promised = max(promised, new Ballot(0, ((Record.Promised) entry).ballot().node()));")
                        .and("ReplayedRecords", "promised = max(promised, accepted.ballot());", ""),
                PlantedBug.of(
                        "a slot is delivered twice",
                        "multipaxos.Learner",
                        "        chosenUpTo = slot;\n",
                        "        chosenUpTo = slot;\n        if (slot % 50 == 0) {\n            out.deliver(slot, value);\n        }\n"));
    }

    static Stream<PlantedBug> bugsOfTheDecree() {
        return Stream.of(
                PlantedBug.of(
                        "the single decree: an acceptor accepts below its promise",
                        "synod.paxos.Acceptor",
                        "        if (accept.ballot().compareTo(state.promised()) < 0) {",
                        "        if (accept.ballot().compareTo(Ballot.ZERO) < 0) {"),
                PlantedBug.of(
                        "the single decree: a proposer insists on its own value",
                        "synod.paxos.Proposer",
                        "        Bytes value = highest == null ? ownValue : highest.value();",
                        "        Bytes value = ownValue;"),
                PlantedBug.of(
                                "the single decree: a proposer insists on its own value, unasserted",
                                "synod.paxos.Proposer",
                                "        Bytes value = highest == null ? ownValue : highest.value();",
                                "        Bytes value = ownValue;")
                        .and("synod.paxos.Proposer", "        checkP2c(value);\n", ""),
                PlantedBug.of(
                                "the single decree: the lowest report is inherited, unasserted",
                                "synod.paxos.Proposer",
                                "reported.ballot().compareTo(highest.ballot()) > 0",
                                "reported.ballot().compareTo(highest.ballot()) < 0")
                        .and("synod.paxos.Proposer", "        checkP2c(value);\n", ""),
                PlantedBug.of(
                                "the single decree: one promise is enough, unasserted",
                                "synod.paxos.Proposer",
                                "        if (promises.size() >= PaxosRoles.majority(acceptors)) {",
                                "        if (promises.size() >= 1) {")
                        .and("synod.paxos.Proposer", "        checkP2c(value);\n", ""),
                PlantedBug.of(
                        "the single decree: a learner adds up votes of different ballots",
                        "synod.paxos.Learner",
                        "            if (vote.equals(proposal)) {",
                        "            if (!vote.ballot().equals(Ballot.ZERO)) {"),
                PlantedBug.of(
                        "the single decree: an acceptor's promise is not durable",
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
                PlantedBug.of("nothing", "ProposalWindow", "    boolean isEmpty() {", "    boolean isEmpty( ) {");
        Hunt.SEARCH.assertNothingFound("log", nothing, 10);
        Hunt.SEARCH.assertNothingFound("decree", nothing, 1);
    }
}
