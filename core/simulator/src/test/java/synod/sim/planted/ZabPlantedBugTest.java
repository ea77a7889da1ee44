package synod.sim.planted;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.BugListsTestCase.BugList;
import synod.testkit.planted.PlantedBug;

/** Puts known defects of Apache ZooKeeper, and removed rules, into the sources of ZAB. The simulation must find each. */
@Tag("full")
final class ZabPlantedBugTest {
    static Stream<PlantedBug> bugs() {
        return Stream.of(
                PlantedBug.of(
                        "a new leader is acknowledged before its history is durable (ZOOKEEPER-4646)",
                        "rule I11 ",
                        "zab.Learner",
                        "        phase = Phase.STORED;\n        deadline = now + settings.initNanos();\n        out.send(",
                        "        phase = Phase.STORED;\n        deadline = now + settings.initNanos();\n        out.sendAhead("),
                PlantedBug.of(
                        "the current epoch is written before the history (ZOOKEEPER-4643)",
                        "rule I15 ",
                        "zab.Learner",
                        "        List<Transaction> committed = takeCommitted();\n        long start",
                        "        epochs.enter(epoch, out);\n        List<Transaction> committed = takeCommitted();\n        long start"),
                PlantedBug.of(
                        "a follower acknowledges proposals before the new leader (ZOOKEEPER-4685)",
                        "rule I10 ",
                        "zab.Learner",
                        "            pending.add(transaction);\n",
                        "            pending.add(transaction);\n            out.send(leader, new Message.Ack(connection, transaction.zxid()));\n"),
                PlantedBug.of(
                        "a follower reports its last committed transaction (ZOOKEEPER-2845)",
                        "rule I14 ",
                        "zab.Learner",
                        "new Message.EpochAck(connection, currentEpoch, history.last())",
                        "new Message.EpochAck(connection, currentEpoch, history.deliveredUpTo())"),
                PlantedBug.of(
                        "a promise is not written to disk (ZOOKEEPER-335)",
                        "rule I2 ",
                        "Epochs",
                        "        out.persist(new Record.AcceptedEpoch(epoch));\n",
                        ""),
                PlantedBug.of(
                        "a synchronization leaves out open proposals (ZOOKEEPER-962)",
                        "rule I20 ",
                        "zab.Leader",
                        "            if (!link.isObserver) {\n                propose(now, learner, link, proposal, out);\n            }\n",
                        ""),
                PlantedBug.of(
                        "a synchronization has a hole (ZOOKEEPER-2846, ZOOKEEPER-4925)",
                        "rule I14 ",
                        "SyncPlan",
                        "history.between(peer, committed);",
                        "history.between(peer, committed).stream().skip(committed - peer > 3 ? 1 : 0).toList();"),
                PlantedBug.of(
                                "a follower removes open proposals that it has acknowledged (Apache ZooKeeper 3.9.5)",
                                "rule I15 ",
                                "zab.Learner",
                                "            if (transaction.zxid() <= known) {\n",
                                "            if (transaction.zxid() < 0) {\n")
                        .and("zab.Leader", "acknowledged.remove(learner);", "")
                        .inScript("followerRejoinsWithOpenProposal"),
                PlantedBug.of(
                        "a learner without a vote counts in quorums (ZOOKEEPER-2959)",
                        "rule I18 ",
                        "zab.Leader",
                        "return members.isQuorum(voter -> hasAcknowledged(voter, proposal));",
                        "return 2 * acknowledged.values().stream().filter(zxid -> zxid >= proposal.zxid()).count() > members.voters().size();"),
                PlantedBug.of(
                        "a leader delivers its history before it is established (ZOOKEEPER-790)",
                        "rule I18 ",
                        "zab.Leader",
                        "        committed = history.last();\n",
                        "        committed = history.last();\n        history.deliver(committed, out);\n"),
                PlantedBug.of(
                        "a leader commits before its quorum is complete",
                        "rule I18 ",
                        "zab.Leader",
                        "return members.isQuorum(voter -> hasAcknowledged(voter, proposal));",
                        "return hasAcknowledged(self, proposal);"),
                PlantedBug.of(
                        "a change of the members needs only the old voters",
                        "rule I12 ",
                        "MemberVersions",
                        "if (!members.isQuorum(counts)) {",
                        "if (!active.isQuorum(counts)) {"),
                PlantedBug.of(
                        "a change of the members needs only the new voters",
                        "rule I18 ",
                        "MemberVersions",
                        "if (!members.isQuorum(counts)) {",
                        "if (!newest().isQuorum(counts)) {"),
                PlantedBug.of(
                        "a restart forgets the members",
                        "rule I12 ",
                        "MemberVersions",
                        "isChangeable && entry instanceof",
                        "false && entry instanceof"),
                PlantedBug.of(
                        "a learner activates members that are only proposed",
                        "rule I12 ",
                        "MemberVersions",
                        "announced.version() <= Math.max(Zxid.of(epoch, 0), history.deliveredUpTo())",
                        "true"),
                PlantedBug.of(
                                "a follower that becomes an observer counts as a new voter",
                                "not within 60 s without faults",
                                "Zab",
                                "!members.isObserver(voter)",
                                "true")
                        .inScript("demotedFollowerIsNeeded"));
    }

    /** Returns the bugs of whole servers, by the simulation or the check that must find them. */
    static Stream<BugList> listsOfServers() {
        return Stream.of(
                new BugList(
                        "zabServers",
                        List.of(PlantedBug.of(
                                "I19: followers end sessions",
                                "rule I19 ",
                                "ZabReplica",
                                "front.clients().onTick(core.isEstablished());",
                                "if (front.clients().figures().leadingSinceNanos() == 0) { front.clients().onLeading(true); }"
                                        + " front.clients().onTick(true);"))),
                new BugList(
                        "zabEphemerals",
                        List.of(PlantedBug.of(
                                "ephemeral znodes outlive their session (as in ZOOKEEPER-2355)",
                                "has an ephemeral znode of session",
                                "OrderedTransactions",
                                "next.zxid());\n            replay.apply(change, changes);",
                                "next.zxid());"))),
                new BugList(
                        "zabMajority",
                        List.of(PlantedBug.of(
                                "a server acknowledges a proposal before it is durable",
                                "which is only on the disks",
                                "ZabReplica",
                                "storage.send(() -> sendAhead(to, message));",
                                "if (message instanceof Message.Ack && core.isServing()) { sendAhead(to, message); }"
                                        + " else { storage.send(() -> sendAhead(to, message)); }"))),
                new BugList(
                        "zabState",
                        List.of(PlantedBug.of(
                                "a leader sends its state without the times of creation",
                                "and others have State",
                                "SnapshotStreamWriter",
                                "out.writeLong(stat.ctime());",
                                "out.writeLong(0);"))),
                new BugList(
                        "firstElection",
                        List.of(
                                PlantedBug.of(
                                        "the first election does not wait until all voters have stored their history",
                                        "was not formed",
                                        "NewEnsemble",
                                        "noneMatch(NewEnsemble::isUnstored)",
                                        "noneMatch(vote -> false)"),
                                PlantedBug.of(
                                        "the vote for an empty history does not wait for the disk",
                                        "was not formed",
                                        "ZabReplica",
                                        "storage.send(() -> sendVote(to, vote));",
                                        "sendVote(to, vote);"))));
    }

    static Stream<Arguments> bugsOfServers() {
        return listsOfServers().flatMap(list -> list.bugs().stream().map(bug -> Arguments.of(list.simulation(), bug)));
    }

    @ParameterizedTest
    @MethodSource("bugsOfServers")
    void isFoundInWholeServers(String simulation, PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound(simulation, bug);
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("zab", bug);
    }

    @Test
    void sourcesWithoutABugPass() throws Exception {
        PlantedBug nothing = PlantedBug.of("nothing", "", "Epochs", "    long accepted() {", "    long accepted( ) {");
        Hunt.SEARCH.assertNothingFound("zab", nothing, 10);
    }
}
