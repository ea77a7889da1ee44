package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Removes one rule of the replica at a time from the sources. A simulation of whole replicas must then find an error. */
@Tag("full")
final class ReplicaPlantedBugTest {

    private static final String PAXOS = "consensus/src/main/java/synod/multipaxos/";
    private static final String REPLICA = "replica/src/main/java/synod/replica/";
    private static final String JOURNAL = "storage/src/main/java/synod/journal/";

    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "a promise is not made durable",
                        PAXOS + "Acceptor.java",
                        "        promised = ballot;\n        out.persist(new Record.Promised(ballot));\n",
                        "        promised = ballot;\n"),
                PlantedBug.of(
                                "phase 2 proposes an own value although one was accepted",
                                PAXOS + "ValueSelection.java",
                                "                return new Selected(intact, Ballot.ZERO);",
                                "                return new Selected(Value.NO_OP, Ballot.ZERO);")
                        .and(PAXOS + "Candidate.java", "            requireHighest(slot, slotReports, value);\n", ""),
                PlantedBug.of(
                        "an answer leaves before the force",
                        REPLICA + "paxos/Outbox.java",
                        "        if (position <= durable) {\n            sender",
                        "        if (position > 0) {\n            sender"),
                PlantedBug.of(
                        "a vote is counted twice",
                        PAXOS + "Leader.java",
                        "        window.vote(accepted.firstSlot(), accepted.lastSlot(), 1L << index);",
                        "        window.vote(accepted.firstSlot(), accepted.lastSlot(), 3L << index);"),
                PlantedBug.of(
                                "the log is learnt from a minority",
                                PAXOS + "Leader.java",
                                "members.quorums().isAcceptQuorum(window.votes(slot));",
                                "window.votes(slot) != 0;")
                        .and(PAXOS + "Leader.java", "                requireQuorum(slot, votes);\n", ""),
                PlantedBug.of(
                        "a snapshot is without the sessions",
                        REPLICA + "zookeeper/ZooKeeperSection.java",
                        "        sessions = state.sessions().snapshot();",
                        "        sessions = new Sessions(Bytes.EMPTY).snapshot();"),
                PlantedBug.of(
                        "a container is removed though a child has come since the leader looked",
                        REPLICA + "zookeeper/ZooKeeperCommands.java",
                        """
                                                && found.numChildren() == 0
                                                && found.mzxid() == mzxid
                                                && found.pzxid() == pzxid;
                                """,
                        "                && mzxid <= pzxid;\n"),
                PlantedBug.of(
                        "persistent watches that are set again are not told what they have missed",
                        REPLICA + "zookeeper/ClientWatches.java",
                        "        MissedEvents.tell(tree, past, connection.id, set.relativeZxid(), set.lists(), filter, missed);\n",
                        ""),
                PlantedBug.of(
                        "a torn tail is taken for good",
                        JOURNAL + "SegmentScan.java",
                        "        if (whole >= 0 && format.isBodyGood(reader.window(), whole)) {",
                        "        if (whole >= 0) {"),
                PlantedBug.of(
                        "a force that finds nothing left to do tells nobody",
                        JOURNAL + "Journal.java",
                        "            told.accept(forced);\n            return;",
                        "            return;"),
                PlantedBug.of(
                        "corruption is cut as if it were a torn tail",
                        JOURNAL + "SegmentScan.java",
                        "        return wanted <= proven;",
                        "        return false;"),
                PlantedBug.of(
                        "the journal is trimmed and the promise goes with it",
                        REPLICA + "paxos/PaxosLog.java",
                        "        core.standingRecords().forEach(this::persist);\n",
                        ""),
                PlantedBug.of(
                        "a voter that lost what it promised votes",
                        PAXOS + "ReplayedRecords.java",
                        "            identity = identity.withVoting(false);",
                        "            identity = identity.withVoting(true);"),
                // The leader skips repeated batches, and so does each server when it applies a slot. One check is
                // enough, so the bug removes both.
                PlantedBug.of(
                                "a request batch that comes again is carried out again",
                                REPLICA + "log/AppliedBatches.java",
                                "            return Verdict.REPEATED;",
                                "            return Verdict.NEXT;")
                        .and(
                                REPLICA + "log/ProposalQueue.java",
                                "        if (requestBatch.sequence() < next[origin]) {",
                                "        if (requestBatch.sequence() < 0) {")
                        .and(
                                REPLICA + "log/ProposalQueue.java",
                                "        next[origin]++;",
                                "        next[origin] = Math.max(next[origin], requestBatch.sequence() + 1);"),
                PlantedBug.of(
                                "a restarted proposer uses a ballot again",
                                PAXOS + "ReplayedRecords.java",
                                "case PROMISED -> promised = max(promised, ((Record.Promised) entry).ballot());",
                                "case PROMISED -> promised = max(promised, new Ballot(0, ((Record.Promised) entry).ballot().node()));")
                        .and(PAXOS + "ReplayedRecords.java", "promised = max(promised, accepted.ballot());", ""),
                PlantedBug.of(
                                "a session is ended by what was decided while there was no leader",
                                REPLICA + "zookeeper/ZooKeeperCommands.java",
                                "        if (in.readLong() == turn.leadership()) {",
                                "        if (in.readLong() >= 0) {")
                        .and(
                                REPLICA + "zookeeper/SessionExpiry.java",
                                "        if (leaseValid) {",
                                "        if (leading) {"),
                PlantedBug.of(
                        "a read is answered on an expired lease",
                        PAXOS + "Heartbeats.java",
                        "        return !isReleased && hasLease && now - confirmedSentAt < settings.usableLeaseNanos();",
                        "        return hasLease;"),
                PlantedBug.of(
                        "a sync is answered by whoever is asked",
                        REPLICA + "zookeeper/RequestRouter.java",
                        "        boolean needsBarrier = !connection.isReadOnly && reads.needsBarrier(request);",
                        "        boolean needsBarrier = false;"),
                PlantedBug.of(
                        "a write overtakes the sync before it",
                        REPLICA + "zookeeper/WriteReplies.java",
                        "        if (connection != null && connection.hasDeferred()) {\n            router.proceed(connection, true);",
                        "        if (connection != null && !connection.hasDeferred()) {\n            router.proceed(connection, true);"),
                PlantedBug.of(
                        "a snapshot forgets which request batch comes next",
                        REPLICA + "snapshot/StateSnapshot.java",
                        "            out.writeLong(batches.next(node));",
                        "            out.writeLong(1);"),
                PlantedBug.of(
                        "the ephemerals of an expired session stay",
                        REPLICA + "zookeeper/ZooKeeperCommands.java",
                        "        tree.closeSession(session, zxid, turn.timeMillis(), changes);",
                        "        if (!isExpired) {\n            tree.closeSession(session, zxid, turn.timeMillis(), changes);\n        }"),
                PlantedBug.of(
                        "a restarted server takes up the numbers of its earlier life",
                        REPLICA + "log/OutgoingBatches.java",
                        "        incarnation = new Incarnation(appliedBatches.incarnation(self).counter() + 1, coin);",
                        "        incarnation = new Incarnation(1, 0);"),
                PlantedBug.of(
                        "a new leader does not ask for the requests that it could not take before",
                        REPLICA + "log/BatchRouter.java",
                        "                ports.send(peer, new PeerMessage.SendAgain());\n            }\n        }\n        outgoingBatches",
                        "            }\n        }\n        outgoingBatches"),
                PlantedBug.of(
                        "what was read of a damaged snapshot is not forgotten",
                        REPLICA + "snapshot/StateLoader.java",
                        "        appliedBatches = new AppliedBatches();",
                        ""));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        BugSearch.assertFound("world", bug);
    }

    /** The simulation finds no error in the correct sources. */
    @Test
    void theHealthySourcesPass() throws Exception {
        PlantedBug nothing =
                PlantedBug.of("nothing", REPLICA + "paxos/Outbox.java", "    int size() {", "    int size( ) {");
        BugSearch.assertNothingFound("world", nothing, 5);
    }
}
