package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Removes one rule of Multi-Paxos or of single-decree Paxos at a time from the sources. A simulation of the protocol alone must
 * then find an error.
 */
@Tag("full")
final class CorePlantedBugTest {
    private static final String LOG = "consensus/src/main/java/synod/multipaxos/";
    private static final String DECREE = "consensus/src/main/java/synod/paxos/";

    static Stream<PlantedBug> bugsOfTheLog() {
        return Stream.of(
                PlantedBug.of(
                        "a read is answered on an expired lease",
                        LOG + "Heartbeats.java",
                        "        return !isReleased && hasLease && now - confirmedSentAt < settings.usableLeaseNanos();",
                        "        return !isReleased && hasLease;"),
                PlantedBug.of(
                        "a promise is not made durable",
                        LOG + "Acceptor.java",
                        "        promised = ballot;\n        out.persist(new Record.Promised(ballot));\n",
                        "        promised = ballot;\n"),
                PlantedBug.of(
                        "what was accepted is not made durable",
                        LOG + "Acceptor.java",
                        "        out.persist(new Record.Accepted(ballot, slot, value));\n",
                        ""),
                PlantedBug.of(
                        "a promise leaves before it is durable",
                        LOG + "PrepareHandler.java",
                        "        out.send(from, acceptor.page(message.firstSlot(), learner.chosenUpTo(), identityStore.generations()));",
                        "        out.sendAhead(from, acceptor.page(message.firstSlot(), learner.chosenUpTo(), identityStore.generations()));"),
                PlantedBug.of(
                        "a vote leaves before it is durable",
                        LOG + "Follower.java",
                        "                out.send(from, new Message.Accepted(message.ballot(), message.firstSlot(), last, generations));",
                        "                out.sendAhead(from, new Message.Accepted(message.ballot(), message.firstSlot(), last, generations));"),
                PlantedBug.of(
                        "a leader counts its own vote before its disk has it",
                        LOG + "Leader.java",
                        "        out.send(members.self(), new Message.Accepted(ballot, first, last, NodeNumbers.NONE));",
                        "        out.sendAhead(members.self(), new Message.Accepted(ballot, first, last, NodeNumbers.NONE));"),
                PlantedBug.of(
                                "an acceptor accepts below its promise",
                                LOG + "Acceptor.java",
                                "        if (ballot.isBelow(promised)) {\n            throw LogRule.PROMISE_KEPT.broken(\"promised \" + promised + \", would accept",
                                "        if (ballot.isBelow(Ballot.ZERO)) {\n            throw LogRule.PROMISE_KEPT.broken(\"promised \" + promised + \", would accept")
                        .and(LOG + "PrepareHandler.java", "ballot.isBelow(known)", "ballot.isBelow(Ballot.ZERO)"),
                PlantedBug.of(
                        "a candidate does not learn of what was accepted",
                        LOG + "Acceptor.java",
                        "            if (value != null) {\n                Entry entry",
                        "            if (value != null && slot < 0) {\n                Entry entry"),
                PlantedBug.of(
                        "only the first page of a promise is read",
                        LOG + "Acceptor.java",
                        "                    next = slot;\n                    break;",
                        "                    break;"),
                PlantedBug.of(
                                "a gap gets no no-op",
                                LOG + "Candidate.java",
                                "                values.add(Value.NO_OP);\n                continue;",
                                "                continue;")
                        .and(LOG + "Candidate.java", "        requireNoGap(chosenUpTo, highest, values.size());\n", ""),
                PlantedBug.of(
                        "a vote is counted for two voters",
                        LOG + "Leader.java",
                        "        window.vote(accepted.firstSlot(), accepted.lastSlot(), 1L << index);",
                        "        window.vote(accepted.firstSlot(), accepted.lastSlot(), 3L << index);"),
                PlantedBug.of(
                                "a minority chooses",
                                LOG + "Leader.java",
                                "members.quorums().isAcceptQuorum(window.votes(slot));",
                                "window.votes(slot) != 0;")
                        .and(LOG + "Leader.java", "                requireQuorum(slot, votes);\n", ""),
                PlantedBug.of(
                        "a minority of promises is enough to lead",
                        LOG + "Candidate.java",
                        "        if (isBehind || !members.quorums().isPrepareQuorum(answered)) {",
                        "        if (isBehind || Long.bitCount(answered) < 1) {"),
                PlantedBug.of(
                                "a restarted proposer uses a ballot again",
                                LOG + "ReplayedRecords.java",
                                "case PROMISED -> promised = max(promised, ((Record.Promised) entry).ballot());",
                                "case PROMISED -> promised = max(promised, new Ballot(0, ((Record.Promised) entry).ballot().node()));")
                        .and(LOG + "ReplayedRecords.java", "promised = max(promised, accepted.ballot());", ""),
                PlantedBug.of(
                        "a slot is delivered twice",
                        LOG + "Learner.java",
                        "        chosenUpTo = slot;\n",
                        "        chosenUpTo = slot;\n        if (slot % 50 == 0) {\n            out.deliver(slot, value);\n        }\n"));
    }

    static Stream<PlantedBug> bugsOfTheDecree() {
        return Stream.of(
                PlantedBug.of(
                        "the single decree: an acceptor accepts below its promise",
                        DECREE + "Acceptor.java",
                        "        if (accept.ballot().compareTo(state.promised()) < 0) {",
                        "        if (accept.ballot().compareTo(Ballot.ZERO) < 0) {"),
                PlantedBug.of(
                        "the single decree: a proposer insists on its own value",
                        DECREE + "Proposer.java",
                        "        Bytes value = highest == null ? ownValue : highest.value();",
                        "        Bytes value = ownValue;"),
                PlantedBug.of(
                                "the single decree: a proposer insists on its own value, unasserted",
                                DECREE + "Proposer.java",
                                "        Bytes value = highest == null ? ownValue : highest.value();",
                                "        Bytes value = ownValue;")
                        .and(DECREE + "Proposer.java", "        checkP2c(value);\n", ""),
                PlantedBug.of(
                                "the single decree: the lowest report is inherited, unasserted",
                                DECREE + "Proposer.java",
                                "reported.ballot().compareTo(highest.ballot()) > 0",
                                "reported.ballot().compareTo(highest.ballot()) < 0")
                        .and(DECREE + "Proposer.java", "        checkP2c(value);\n", ""),
                PlantedBug.of(
                                "the single decree: one promise is enough, unasserted",
                                DECREE + "Proposer.java",
                                "        if (promises.size() >= PaxosRoles.majority(acceptors)) {",
                                "        if (promises.size() >= 1) {")
                        .and(DECREE + "Proposer.java", "        checkP2c(value);\n", ""),
                PlantedBug.of(
                        "the single decree: a learner adds up votes of different ballots",
                        DECREE + "Learner.java",
                        "            if (vote.equals(proposal)) {",
                        "            if (!vote.ballot().equals(Ballot.ZERO)) {"),
                PlantedBug.of(
                        "the single decree: an acceptor's promise is not durable",
                        DECREE + "Acceptor.java",
                        "            become(new AcceptorState(prepare.ballot(), state.accepted()), out);",
                        "            state = new AcceptorState(prepare.ballot(), state.accepted());"));
    }

    @ParameterizedTest
    @MethodSource("bugsOfTheLog")
    void isFoundInTheLog(PlantedBug bug) throws Exception {
        BugSearch.assertFound("log", bug);
    }

    @ParameterizedTest
    @MethodSource("bugsOfTheDecree")
    void isFoundInTheDecree(PlantedBug bug) throws Exception {
        BugSearch.assertFound("decree", bug);
    }

    /** The simulations find no error in the correct sources. */
    @Test
    void theHealthySourcesPass() throws Exception {
        PlantedBug nothing = PlantedBug.of(
                "nothing", LOG + "ProposalWindow.java", "    boolean isEmpty() {", "    boolean isEmpty( ) {");
        BugSearch.assertNothingFound("log", nothing, 10);
        BugSearch.assertNothingFound("decree", nothing, 1);
    }
}
