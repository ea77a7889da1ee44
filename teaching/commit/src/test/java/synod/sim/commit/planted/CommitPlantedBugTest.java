package synod.sim.commit.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Removes one rule of the commit protocols at a time from the sources. A simulation must then find an error. */
@Tag("full")
final class CommitPlantedBugTest {
    private static final String PRUNING = "OutcomePruning";

    static Stream<PlantedBug> bugsOfTwoPhases() {
        return Stream.of(
                PlantedBug.of(
                        "the decision is not durable",
                        "AC1 ",
                        "twophase.Coordinator",
                        "        if (isRecorded) {\n            out.persist(new Decision(transaction.id, outcome, tell));\n        }\n",
                        ""),
                PlantedBug.of(
                        "a commit is sent before the decision is durable",
                        "T8 ",
                        "twophase.Coordinator",
                        "                out.send(member, new Decided(transaction.id, outcome));\n",
                        "                out.sendAhead(member, new Decided(transaction.id, outcome));\n"),
                PlantedBug.of(
                        "a yes vote is sent before it is durable",
                        "T1 ",
                        "twophase.Participant",
                        "            out.send(part.id.origin(), new Voted(part.id, Vote.YES));",
                        "            out.sendAhead(part.id.origin(), new Voted(part.id, Vote.YES));"),
                PlantedBug.of(
                        "a yes vote is not recorded",
                        "T1 ",
                        "twophase.Participant",
                        "        out.persist(new Prepared(part.id, part.members));\n",
                        ""),
                PlantedBug.of(
                        "presumed commit asks for votes before the members are durable",
                        "AC3 ",
                        "twophase.Coordinator",
                        "                out.send(member, prepare);\n",
                        "                out.sendAhead(member, prepare);\n"),
                PlantedBug.of(
                        "a commit is forgotten after one acknowledgement",
                        "AC1 ",
                        "twophase.Coordinator",
                        "        } else if (transaction.unacknowledged.isEmpty()) {",
                        "        } else {"),
                PlantedBug.of(
                        "a commit is acknowledged before it is durable",
                        "AC1 ",
                        "twophase.Participant",
                        "            out.send(id.origin(), new Acknowledged(id));",
                        "            out.sendAhead(id.origin(), new Acknowledged(id));"),
                PlantedBug.of(
                        "a participant in doubt aborts after a timeout",
                        "AC1 ",
                        "twophase.Participant",
                        "part -> inquire(now, part, out)",
                        "part -> abortAlone(part, out)"),
                PlantedBug.of(
                                "a missing vote counts as yes",
                                "AC3 ",
                                "twophase.Coordinator",
                                "        } else if (transaction.votes.size() == transaction.members.size()) {",
                                "        } else if (transaction.votes.size() >= transaction.members.size() - 1) {")
                        .and(
                                "twophase.Coordinator",
                                "            if (vote == null || vote == Vote.NO) {\n                throw CommitRule.T3.broken(transaction.id + \" without a yes of \" + member);\n            }\n            if (vote == Vote.YES) {",
                                "            if (vote != Vote.READ_ONLY) {"),
                PlantedBug.of(
                        "a transaction with a presumed outcome begins later",
                        "T8 ",
                        "twophase.Coordinator",
                        "        } else if (closed.contains(id)) {\n            refusal = Reason.TOO_LATE;\n",
                        ""),
                PlantedBug.of(
                                "a transaction of an earlier incarnation begins",
                                "T8 ",
                                "twophase.Coordinator",
                                "        if (id.incarnation() != incarnation) {\n            refusal",
                                "        if (id.incarnation() > incarnation) {\n            refusal")
                        .inScript("requestAfterRestart"),
                PlantedBug.of(
                        "a restart does not restore the locks of prepared transactions",
                        "T1 ",
                        "twophase.Participant",
                        "        part.members = prepared.members();\n        parts.put(part);\n",
                        "        part.members = prepared.members();\n"),
                PlantedBug.of(
                        "presumed commit does not abort after a crash of the coordinator",
                        "T1 ",
                        "twophase.Coordinator",
                        "        open.put(id, new Transaction(id, written.members(), State.INTERRUPTED, now));\n",
                        "        open.remove(id);\n"));
    }

    static Stream<PlantedBug> bugsOfPaxosCommit() {
        return Stream.of(
                PlantedBug.of(
                                "a leader proposes prepared without a report",
                                "AC1 ",
                                "commit.paxos.Leader",
                                "            boolean isPrepared = highest != null && highest.isPrepared();",
                                "            boolean isPrepared = highest == null || highest.isPrepared();")
                        .and("commit.paxos.Leader", "        requireReported(transaction, proposals);\n", ""),
                PlantedBug.of(
                        "a leader uses the value of the lowest ballot",
                        "T8 ",
                        "commit.paxos.Leader",
                        "held.ballot().isAbove(highest.ballot())",
                        "held.ballot().isBelow(highest.ballot())"),
                PlantedBug.of(
                        "accepted values are not durable",
                        "AC1 ",
                        "commit.paxos.Acceptor",
                        "            out.persist(new Instances(transaction.id, transaction.members, transaction.states()));\n",
                        "            transaction.tries++;\n"),
                PlantedBug.of(
                        "an acceptor answers before the accepted values are durable",
                        "T8 ",
                        "commit.paxos.Acceptor",
                        "        out.send(leader, accepted);\n",
                        "        out.sendAhead(leader, accepted);\n"),
                PlantedBug.of(
                                "a promise is sent before it is durable",
                                "AC1 ",
                                "commit.paxos.Acceptor",
                                "            out.send(leader, new Promise(",
                                "            out.sendAhead(leader, new Promise(")
                        .inScript("restartAfterPromise"),
                PlantedBug.of(
                        "a yes vote is sent before it is durable",
                        "T1 ",
                        "commit.paxos.Participant",
                        "            out.send(acceptor, new Accept(part.id, part.members, own));\n",
                        "            out.sendAhead(acceptor, new Accept(part.id, part.members, own));\n"),
                PlantedBug.of(
                        "a minority of acceptors chooses",
                        "T8 ",
                        "PaxosCommitSettings",
                        "        return acceptors.size() / 2 + 1;",
                        "        return Math.max(1, acceptors.size() / 2);"),
                PlantedBug.of(
                        "a restarted leader uses its ballots again",
                        "rule BALLOT ",
                        "commit.paxos.Leader",
                        "(beyond + 1) << INCARNATION_BITS | incarnation",
                        "(beyond + 1) << INCARNATION_BITS"),
                PlantedBug.of(
                        "acceptors forget after one acknowledgement",
                        "AC5 ",
                        "commit.paxos.Leader",
                        "        if (transaction.unacknowledged.isEmpty()) {\n            end(",
                        "        if (transaction.unacknowledged.size() < transaction.members.size()) {\n            end("),
                PlantedBug.of(
                        "acceptors do not remember that they have forgotten a transaction",
                        "T8 ",
                        "commit.paxos.Acceptor",
                        "            forgotten.add(id);\n            transactions.remove(id);\n",
                        "            transactions.remove(id);\n"));
    }

    static Stream<PlantedBug> bugsOfThreePhases() {
        return Stream.of(
                PlantedBug.of(
                        "a yes vote is sent before it is durable",
                        "T1 ",
                        "threephase.Participant",
                        "            out.send(id.origin(), new Voted(id, Vote.YES));\n        }\n    }\n\n    void onAbandon",
                        "            out.sendAhead(id.origin(), new Voted(id, Vote.YES));\n        }\n    }\n\n    void onAbandon"),
                PlantedBug.of(
                                "an election is not durable",
                                "AC1 ",
                                "threephase.Participant",
                                "            part.lastElected = inquire.election();\n            out.persist(written(part));\n",
                                "")
                        .inScript("restartAfterElection"),
                PlantedBug.of(
                        "a participant joins an attempt of an earlier election",
                        "AC1 ",
                        "threephase.Participant",
                        "            if (election.isBelow(part.lastElected)) {\n                out.send(from, new Refused(id, election, part.lastElected));\n                return;\n            }\n            part.lastElected = election;\n",
                        "            part.lastElected = election;\n"),
                PlantedBug.of(
                        "an attempt is acknowledged before it is durable",
                        "AC1 ",
                        "threephase.Participant",
                        "        out.send(from, new Acknowledged(id, election, part.phase));",
                        "        out.sendAhead(from, new Acknowledged(id, election, part.phase));"),
                PlantedBug.of(
                        "a minority decides",
                        "AC1 ",
                        "ThreePhaseSettings",
                        "        return members / 2 + 1;",
                        "        return Math.max(1, members / 2);"),
                PlantedBug.of(
                        "a pre-committed participant commits after a timeout",
                        "AC1 ",
                        "threephase.Participant",
                        "                part.deadline += Long.remainderUnsigned(coin, phaseTimeoutNanos);\n",
                        "                if (part.phase == Phase.PRE_COMMITTED) {\n                    conclude(part, Outcome.COMMITTED, out);\n                    return;\n                }\n"));
    }

    static Stream<PlantedBug> bugsOfPruning() {
        return Stream.of(
                PlantedBug.of(
                        "a promise includes open transactions",
                        "F1 ",
                        PRUNING,
                        "lower(below, inner.oldestOpen(below.origin()));",
                        "below;"),
                PlantedBug.of(
                        "one promise is enough to prune",
                        "F1 ",
                        PRUNING,
                        "            if (theirs == null && !node.equals(self)) {\n                return;\n",
                        "            if (theirs == null && !node.equals(self)) {\n                continue;\n"),
                PlantedBug.of(
                        "the origin prunes its own open transactions",
                        "F1 ",
                        PRUNING,
                        "        agreed = lower(agreed, inner.oldestOpen(self));\n",
                        ""),
                PlantedBug.of(
                        "work begins below a promise",
                        "F1 ",
                        PRUNING,
                        "isBelow(promised, id) || isBelow(pruned, id)",
                        "isBelow(pruned, id)"),
                PlantedBug.of(
                        "a promise is not durable",
                        "F1 ",
                        PRUNING,
                        "            out.persist(new Record.Promised<>(reached));\n",
                        ""),
                PlantedBug.of(
                        "messages about pruned transactions are handled",
                        "AC5 ",
                        PRUNING,
                        "        if (mark == null || id.compareTo(mark) >= 0) {\n",
                        "        if (mark == null || id.compareTo(mark) != 0) {\n"));
    }

    @ParameterizedTest
    @MethodSource("bugsOfPruning")
    void isFoundInPruning(PlantedBug bug) throws Exception {
        CommitHunt.SEARCH.assertFound("pruning", bug);
    }

    @ParameterizedTest
    @MethodSource("bugsOfThreePhases")
    void isFoundInThreePhases(PlantedBug bug) throws Exception {
        CommitHunt.SEARCH.assertFound("threePhases", bug);
    }

    @ParameterizedTest
    @MethodSource("bugsOfTwoPhases")
    void isFoundInTwoPhases(PlantedBug bug) throws Exception {
        CommitHunt.SEARCH.assertFound("twoPhases", bug);
    }

    @ParameterizedTest
    @MethodSource("bugsOfPaxosCommit")
    void isFoundInPaxosCommit(PlantedBug bug) throws Exception {
        CommitHunt.SEARCH.assertFound("paxosCommit", bug);
    }

    /** The simulations find no error in the correct sources. */
    @Test
    void correctSourcesPass() throws Exception {
        PlantedBug nothing =
                PlantedBug.of("nothing", "", "twophase.Coordinator", "    long deadline() {", "    long deadline( ) {");
        CommitHunt.SEARCH.assertNothingFound("twoPhases", nothing, 10);
        CommitHunt.SEARCH.assertNothingFound("threePhases", nothing, 10);
        CommitHunt.SEARCH.assertNothingFound("paxosCommit", nothing, 10);
    }
}
