package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Puts known defects of Apache ZooKeeper, and removed rules, into the sources of ZAB. The simulation must find each. */
@Tag("full")
final class ZabPlantedBugTest {
    private static final String ZAB = "consensus/src/main/java/synod/zab/";
    private static final String REPLICA = "replica/src/main/java/synod/replica/";

    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "a new leader is acknowledged before its history is durable (ZOOKEEPER-4646)",
                        ZAB + "Learner.java",
                        "        phase = Phase.STORED;\n        deadline = now + settings.initNanos();\n        out.send(",
                        "        phase = Phase.STORED;\n        deadline = now + settings.initNanos();\n        out.sendAhead("),
                PlantedBug.of(
                        "the current epoch is written before the history (ZOOKEEPER-4643)",
                        ZAB + "Learner.java",
                        "        List<Transaction> committed = takeCommitted();\n        long start",
                        "        epochs.enter(epoch, out);\n        List<Transaction> committed = takeCommitted();\n        long start"),
                PlantedBug.of(
                        "a follower acknowledges proposals before the new leader (ZOOKEEPER-4685)",
                        ZAB + "Learner.java",
                        "            pending.add(transaction);\n",
                        "            pending.add(transaction);\n            out.send(leader, new Message.Ack(connection, transaction.zxid()));\n"),
                PlantedBug.of(
                        "a follower reports its last committed transaction (ZOOKEEPER-2845)",
                        ZAB + "Learner.java",
                        "new Message.EpochAck(connection, currentEpoch, history.last())",
                        "new Message.EpochAck(connection, currentEpoch, history.deliveredUpTo())"),
                PlantedBug.of(
                        "a promise is not written to disk (ZOOKEEPER-335)",
                        ZAB + "Epochs.java",
                        "        out.persist(new Record.AcceptedEpoch(epoch));\n",
                        ""),
                PlantedBug.of(
                        "a synchronization leaves out open proposals (ZOOKEEPER-962)",
                        ZAB + "Leader.java",
                        "            if (!link.isObserver) {\n                propose(now, learner, link, proposal, out);\n            }\n",
                        ""),
                PlantedBug.of(
                        "a synchronization has a hole (ZOOKEEPER-2846, ZOOKEEPER-4925)",
                        ZAB + "SyncPlan.java",
                        "history.between(peer, committed);",
                        "history.between(peer, committed).stream().skip(committed - peer > 3 ? 1 : 0).toList();"),
                PlantedBug.of(
                                "a follower removes open proposals that it has acknowledged (Apache ZooKeeper 3.9.5)",
                                ZAB + "Learner.java",
                                "            if (transaction.zxid() <= known) {\n",
                                "            if (transaction.zxid() < 0) {\n")
                        .and(ZAB + "Leader.java", "acknowledged.remove(learner);", ""),
                PlantedBug.of(
                        "a learner without a vote counts in quorums (ZOOKEEPER-2959)",
                        ZAB + "Leader.java",
                        "return members.isQuorum(voter -> hasAcknowledged(voter, proposal));",
                        "return 2 * acknowledged.values().stream().filter(zxid -> zxid >= proposal.zxid()).count() > members.voters().size();"),
                PlantedBug.of(
                        "a leader delivers its history before it is established (ZOOKEEPER-790)",
                        ZAB + "Leader.java",
                        "        committed = history.last();\n",
                        "        committed = history.last();\n        history.deliver(committed, out);\n"),
                PlantedBug.of(
                        "a leader commits before its quorum is complete",
                        ZAB + "Leader.java",
                        "return members.isQuorum(voter -> hasAcknowledged(voter, proposal));",
                        "return hasAcknowledged(self, proposal);"),
                PlantedBug.of(
                        "a change of the members needs only the old voters",
                        ZAB + "MemberVersions.java",
                        "if (!members.isQuorum(counts)) {",
                        "if (!active.isQuorum(counts)) {"),
                PlantedBug.of(
                        "a change of the members needs only the new voters",
                        ZAB + "MemberVersions.java",
                        "if (!members.isQuorum(counts)) {",
                        "if (!newest().isQuorum(counts)) {"),
                PlantedBug.of(
                        "a restart forgets the members",
                        ZAB + "MemberVersions.java",
                        "isChangeable && entry instanceof",
                        "false && entry instanceof"),
                PlantedBug.of(
                        "a learner activates members that are only proposed",
                        ZAB + "MemberVersions.java",
                        "announced.version() <= Math.max(Zxid.of(epoch, 0), history.deliveredUpTo())",
                        "true"),
                PlantedBug.of(
                        "a follower that becomes an observer counts as a new voter",
                        ZAB + "Zab.java",
                        "!members.isObserver(voter)",
                        "true"));
    }

    static Stream<PlantedBug> bugsOfServers() {
        return Stream.of(
                PlantedBug.of(
                        "I19: followers end sessions",
                        REPLICA + "zab/ZabReplica.java",
                        "clients.onTick(core.isEstablished());",
                        "if (clients.leadingSinceNanos() == 0) { clients.onLeading(true); }"
                                + " clients.onTick(true);"),
                PlantedBug.of(
                        "ephemeral znodes outlive their session (as in ZOOKEEPER-2355)",
                        REPLICA + "zookeeper/OrderedTransactions.java",
                        "next.zxid());\n            replay.apply(change, changes);",
                        "next.zxid());"));
    }

    @ParameterizedTest
    @MethodSource("bugsOfServers")
    void isFoundInWholeServers(PlantedBug bug) throws Exception {
        BugSearch.assertFound("zabServers", bug);
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        BugSearch.assertFound("zab", bug);
    }

    @Test
    void sourcesWithoutABugPass() throws Exception {
        PlantedBug nothing =
                PlantedBug.of("nothing", ZAB + "Epochs.java", "    long accepted() {", "    long accepted( ) {");
        BugSearch.assertNothingFound("zab", nothing, 10);
    }
}
