package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.sim.host.FrameOrder;
import synod.testkit.planted.PlantedBug;

/** Removes one rule of the replica at a time from the sources. A simulation of whole replicas must then find an error. */
@Tag("full")
final class ReplicaPlantedBugTest {

    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "a promise is not made durable",
                        "highest durable promise",
                        "multipaxos.Acceptor",
                        "        promised = ballot;\n        out.persist(new Record.Promised(ballot));\n",
                        "        promised = ballot;\n"),
                PlantedBug.of(
                                "phase 2 proposes an own value although one was accepted",
                                "rule ML10 ",
                                "ValueSelection",
                                "                return new Selected(intact, Ballot.ZERO);",
                                "                return new Selected(Value.NO_OP, Ballot.ZERO);")
                        .and("Candidate", "            requireHighest(slot, slotReports, value);\n", ""),
                PlantedBug.of(
                        "an answer leaves before the force",
                        "whose ballots are only on the disks",
                        "Outbox",
                        "        if (position <= durable) {\n            effect",
                        "        if (position > 0) {\n            effect"),
                PlantedBug.of(
                        "a vote is counted twice",
                        "rule ML7 ",
                        "multipaxos.Leader",
                        "        window.vote(accepted.firstSlot(), accepted.lastSlot(), 1L << index);",
                        "        window.vote(accepted.firstSlot(), accepted.lastSlot(), 3L << index);"),
                PlantedBug.of(
                                "the log is learnt from a minority",
                                "whose ballots are only on the disks",
                                "multipaxos.Leader",
                                "members.quorums().isAcceptQuorum(window.votes(slot));",
                                "window.votes(slot) != 0;")
                        .and("multipaxos.Leader", "                requireQuorum(slot, votes);\n", ""),
                PlantedBug.of(
                        "a snapshot is without the sessions",
                        "differs from that of others",
                        "ZooKeeperSection",
                        "        sessions = state.sessions().snapshot();",
                        "        sessions = new Sessions(Bytes.EMPTY).snapshot();"),
                PlantedBug.of(
                        "a container is removed though a child has come since the leader looked",
                        "does not fit the tree",
                        "ZnodeRemoval",
                        """
                                                && found.numChildren() == 0
                                                && found.mzxid() == mzxid
                                                && found.pzxid() == pzxid;
                                """,
                        "                && mzxid <= pzxid;\n"),
                PlantedBug.of(
                        "persistent watches that are set again are not told what they have missed",
                        "before the event of this change",
                        "ClientWatches",
                        "        MissedEvents.tell(tree, past, connection.id, set.relativeZxid(), set.lists(), filter, missed);\n",
                        ""),
                PlantedBug.of(
                                "a torn tail is taken for good",
                                "cannot be read",
                                "SegmentScan",
                                "        if (whole >= 0 && format.isBodyGood(reader.window(), whole)) {",
                                "        if (whole >= 0) {")
                        .inScript("tornVote"),
                PlantedBug.of(
                                "corruption is cut as if it were a torn tail",
                                "there before its restart",
                                "SegmentScan",
                                "        return wanted <= proven;",
                                "        return false;")
                        .inScript("lostVotesBeforeElection"),
                PlantedBug.of(
                        "the journal is trimmed and the promise goes with it",
                        "a new leader after the loss",
                        "PaxosLog",
                        "        core.standingRecords().forEach(journal::persist);\n",
                        ""),
                PlantedBug.of(
                                "a voter that lost what it promised votes",
                                "there before its restart",
                                "ReplayedRecords",
                                "            identity = identity.withVoting(false);",
                                "            identity = identity.withVoting(true);")
                        .inScript("lostVotesBeforeElection"),
                // The leader skips repeated batches, and so does each server when it applies a slot. One check is
                // enough, so the bug removes both.
                PlantedBug.of(
                                "a request batch that comes again is carried out again",
                                "is carried out while",
                                "AppliedBatches",
                                "            return Verdict.REPEATED;",
                                "            return Verdict.NEXT;")
                        .and(
                                "ProposalQueue",
                                "        if (requestBatch.sequence() < next[origin]) {",
                                "        if (requestBatch.sequence() < 0) {")
                        .and(
                                "ProposalQueue",
                                "        next[origin]++;",
                                "        next[origin] = Math.max(next[origin], requestBatch.sequence() + 1);"),
                PlantedBug.of(
                                "a restarted proposer uses a ballot again",
                                "promises ballot",
                                "ReplayedRecords",
                                "promised = max(promised, promise.ballot());",
                                "promised = max(promised, new Ballot(0, promise.ballot().node()));")
                        .and("ReplayedRecords", "promised = max(promised, accepted.ballot());", ""),
                PlantedBug.of(
                                "a session is ended by what was decided while there was no leader",
                                "after its election, which is less than",
                                "SessionClosing",
                                "        if (in.readLong() == termOf(turn)) {",
                                "        if (in.readLong() != 0) {")
                        .and("SessionExpiry", "        if (isFollowed) {", "        if (leading) {")
                        .inScript("expiryChosenAfterElection"),
                PlantedBug.of(
                                "old reports in a congested link keep the session of a dead client",
                                "the end of a dead session",
                                "SessionReports",
                                "peers.relink(leader);",
                                "")
                        .inScript("congestedLink"),
                PlantedBug.of(
                                "a backlog is sent again ahead of the renewals of a live client",
                                "a live client has lost its session",
                                "BacklogPacer",
                                "isPacing = hasBacklog();",
                                "")
                        .inScript("congestedLinkBreaks"),
                PlantedBug.of(
                                "a connect request waits behind a backlog without a renewal",
                                "a live client has lost its session",
                                "SessionReports",
                                " && each.requests <= outgoing.appliedRequests()",
                                "")
                        .and("EarlyAnswers", "recent.addLast(reconnect);", "")
                        .inScript("congestedLink"),
                PlantedBug.of(
                                "retransmissions keep a thin link congested",
                                "does not serve again",
                                "BacklogPacer",
                                "return hasBacklog() && arrived < transmitted;",
                                "return isPacing && arrived < transmitted;")
                        .inScript("congestedLink"),
                PlantedBug.of(
                        "a leader never takes the writes of one server",
                        "do not reach the log",
                        "BatchRouter",
                        "        if (!leads) {",
                        "        if (!leads || from.value() == 3) {"),
                PlantedBug.of(
                        "a sync is answered by whoever is asked",
                        "linearizability",
                        "RequestRouter",
                        "        boolean needsBarrier = !connection.isReadOnly && reads.needsBarrier(request);",
                        "        boolean needsBarrier = false;"),
                PlantedBug.of(
                        "a write overtakes the sync before it",
                        FrameOrder.RULE,
                        "WriteReplies",
                        "        if (connection != null && connection.hasDeferred()) {\n            router.proceed(connection, true);",
                        "        if (connection != null && !connection.hasDeferred()) {\n            router.proceed(connection, true);"),
                PlantedBug.of(
                        "a snapshot forgets which request batch comes next",
                        "differs from that of others",
                        "StateSnapshot",
                        "            out.writeLong(batches.next(node));",
                        "            out.writeLong(1);"),
                PlantedBug.of(
                        "the ephemerals of an expired session stay",
                        "has an ephemeral znode of session",
                        "SessionClosing",
                        "        state.tree().closeSession(session, zxid, timeMillis, changes);",
                        "        if (!isExpired) {\n            state.tree().closeSession(session, zxid, timeMillis, changes);\n        }"),
                PlantedBug.of(
                        "a restarted server takes up the numbers of its earlier life",
                        "is carried out while",
                        "OutgoingBatches",
                        "        incarnation = new Incarnation(appliedBatches.incarnation(self).counter() + 1, coin);",
                        "        incarnation = new Incarnation(1, 0);"),
                PlantedBug.of(
                        "a new leader does not ask for the requests that it could not take before",
                        "after the election of a new leader",
                        "BatchRouter",
                        "                ports.send(peer, new PeerMessage.SendAgain());\n            }\n        }\n        outgoingBatches",
                        "            }\n        }\n        outgoingBatches"),
                PlantedBug.of(
                                "what was read of a damaged snapshot is not forgotten",
                                "differs from that of others",
                                "StateLoader",
                                "        appliedBatches = new AppliedBatches();",
                                "")
                        .inScript("onlySnapshotIsDamaged"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("world", bug);
    }

    /** The simulation finds no error in the correct sources. */
    @Test
    void theHealthySourcesPass() throws Exception {
        PlantedBug nothing = PlantedBug.of("nothing", "", "Outbox", " int size() {", " int size( ) {");
        Hunt.SEARCH.assertNothingFound("world", nothing, 5);
    }
}
