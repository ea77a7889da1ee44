package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.multipaxos.TestReplica.MILLISECOND;
import static synod.multipaxos.TestReplica.accepted;
import static synod.multipaxos.TestReplica.ballot;
import static synod.multipaxos.TestReplica.command;
import static synod.multipaxos.TestReplica.entry;
import static synod.multipaxos.TestReplica.messages;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.RecordedEffects.Persisted;
import synod.paxos.Ballot;

/** Voter 1 of three meets the lineages of its peers. */
class LogMatchingTest {
    private static final Ballot FIRST = ballot(1, 2);
    private static final Record EMPTY = adopted(Lineage.EMPTY);
    private static final Value CHANGE =
            new Value.Configure(0, Membership.ofVoters(1, 2, 4), NodeNumbers.NONE, NodeNumbers.NONE);

    private static Lineage child(Lineage parent, Ballot ballot, long leadSlot, SlotRange... gaps) {
        return parent.followedBy(new LeaderTerm(0, ballot, List.of(gaps), leadSlot));
    }

    private static Record adopted(Lineage lineage) {
        return new Record.Adopted(lineage, List.of());
    }

    /** Returns a voter with three commands of an unrecorded leader. */
    private static TestReplica withThreeValues(long chosenUpTo) {
        return TestReplica.voter(
                EMPTY,
                accepted(FIRST, 1, command("a")),
                accepted(FIRST, 2, command("b")),
                accepted(FIRST, 3, command("c")),
                new Record.ChosenUpTo(chosenUpTo));
    }

    private static List<Object> report(TestReplica replica, int from, Lineage lineage, boolean isWorking) {
        return receive(replica, from, lineage, new Message.LineageReport(lineage, 0, 0, isWorking, null, true));
    }

    private static List<Object> receive(TestReplica replica, int from, Lineage lineage, Message message) {
        return replica.step(new Event.Received(NodeId.of(from), message, lineage.id()));
    }

    private static List<Value> promisedValues(TestReplica replica, Lineage lineage) {
        List<Object> effects = receive(replica, 2, lineage, new Message.Prepare(ballot(99, 2), 1, Ballot.ZERO));
        return messages(Message.Promise.class, effects).get(0).entries().stream()
                .map(Entry::value)
                .toList();
    }

    private static List<Record> records(List<Object> effects) {
        return TestReplica.only(Persisted.class, effects).stream()
                .map(Persisted::entry)
                .toList();
    }

    private static TestReplica started(long snapshotSlot, @Nullable Lineage ofSnapshot, long coin, Record entry) {
        List<Record> records = List.of(new Record.Identified(TestReplica.VOTER), entry);
        Restored restored =
                new Restored(Membership.ofVoters(1, 2, 3), snapshotSlot, null, records, Damage.NONE, false, coin);
        TestReplica replica = new TestReplica(
                1,
                PaxosSettings.defaults(),
                restored,
                new Hosting(Hosting.Founding.BY_ALL, false, 0, 0, Value.NO_OP, ofSnapshot));
        replica.begin();
        return replica;
    }

    @Test
    void twoStartsOfOneDiskUseDifferentBallots() {
        Ballot one = started(0, null, 1, EMPTY).campaign();
        Ballot other = started(0, null, 2, EMPTY).campaign();
        assertThat(one).isNotEqualTo(other).hasToString("1.1");
        assertThat(other.next(1, 0)).isGreaterThan(one).hasToString("2.1");
    }

    @Test
    void leaderClaimsItsGapsAndReportsThemBeforeItProposes() {
        TestReplica replica = TestReplica.voter(EMPTY);
        Ballot ballot = replica.lead(
                entry(2, FIRST, Value.SUPERSEDED), entry(3, FIRST, command("c")), entry(4, FIRST, Value.SUPERSEDED));
        List<Message> sent = messages(Message.class, replica.out.effects());
        assertThat(replica.core.matching().lineage()).isEqualTo(child(Lineage.EMPTY, ballot, 4, new SlotRange(1, 2)));
        assertThat(sent.get(0)).isInstanceOf(Message.LineageReport.class);
        assertThat(sent)
                .contains(new Message.Accept(
                        ballot, 1, List.of(Value.NO_OP, Value.NO_OP, command("c"), new Value.Lead(ballot)), 0));
    }

    /** Either side drops a message with another lineage, and a failover must not wait for the timer that repeats it. */
    @ParameterizedTest(name = "the new lineage comes from the asked peer: {0}")
    @ValueSource(booleans = {true, false})
    void openRequestForSlotsIsRepeatedOnceTheAskedPeerHasTheNewLineage(boolean isFromAsked) {
        TestReplica replica = TestReplica.voter(EMPTY);
        report(replica, 2, Lineage.EMPTY, true);
        report(replica, 3, Lineage.EMPTY, true);
        List<Integer> first = asked(receive(replica, 2, Lineage.EMPTY, new Message.Heartbeat(FIRST, 1, 3, List.of())));
        assertThat(first).hasSize(1);
        int peer = first.get(0);
        Lineage newer = child(Lineage.EMPTY, ballot(2, 3), 4);
        if (!isFromAsked) {
            assertThat(asked(report(replica, peer == 2 ? 3 : 2, newer, true))).isEmpty();
        }

        assertThat(asked(report(replica, peer, newer, true))).containsExactly(peer);
        assertThat(asked(report(replica, peer, newer, true))).isEmpty();
    }

    /** A second answer would count as a loss, or as the offer of a snapshot by a further peer. */
    @Test
    void requestWithTheCurrentLineageIsNotRepeatedWhenThePeerConfirmsIt() {
        TestReplica replica = TestReplica.voter(EMPTY);
        Lineage newer = child(Lineage.EMPTY, ballot(2, 2), 4);
        report(replica, 2, newer, true);
        Message heartbeat = new Message.Heartbeat(ballot(2, 2), 1, 3, List.of());
        if (asked(receive(replica, 2, newer, heartbeat)).contains(2)) {
            replica.at(replica.now + PaxosSettings.defaults().retransmitNanos());
            assertThat(asked(receive(replica, 2, newer, heartbeat))).containsExactly(3);
        }

        assertThat(asked(report(replica, 3, newer, true))).isEmpty();
    }

    @Test
    void answeredRequestIsNotRepeatedUnderANewLineage() {
        TestReplica replica = TestReplica.voter(EMPTY);
        int peer = asked(receive(replica, 2, Lineage.EMPTY, new Message.Heartbeat(FIRST, 1, 3, List.of())))
                .get(0);
        receive(replica, peer, Lineage.EMPTY, new Message.Learned(1, List.of(), 1, 0));

        assertThat(asked(report(replica, peer, child(Lineage.EMPTY, ballot(2, 3), 4), true)))
                .isEmpty();
    }

    private static List<Integer> asked(List<Object> effects) {
        return TestReplica.only(RecordedEffects.SentAhead.class, effects).stream()
                .filter(sent -> sent.message() instanceof Message.LearnRequest)
                .map(RecordedEffects.SentAhead::to)
                .toList();
    }

    @Test
    void acceptedValuesAreSupersededOnlyInClaimedSlots() {
        TestReplica replica = withThreeValues(0);
        Lineage newer = child(Lineage.EMPTY, ballot(2, 2), 3, new SlotRange(1, 1));
        report(replica, 2, newer, false);
        assertThat(promisedValues(replica, newer)).containsExactly(Value.SUPERSEDED, command("b"), Value.SUPERSEDED);
    }

    @Test
    void abandonedValueWithHigherBallotStaysAwayAfterRestarts() {
        Ballot abandoned = ballot(5, 3);
        List<Record> journal = new ArrayList<>(
                List.of(adopted(child(Lineage.EMPTY, abandoned, 2)), accepted(abandoned, 1, command("old"))));
        Lineage restored = child(child(Lineage.EMPTY, ballot(2, 2), 1), ballot(6, 2), 9);
        journal.addAll(records(report(TestReplica.voter(journal.toArray(Record[]::new)), 2, restored, true)));

        TestReplica replica = TestReplica.voter(journal.toArray(Record[]::new));
        assertThat(promisedValues(replica, restored)).containsExactly(Value.SUPERSEDED);
        Message learned = new Message.Learned(1, List.of(entry(1, ballot(2, 2), command("new"))), 1, 1);
        List<Record> learnt = records(receive(replica, 2, restored, learned));
        assertThat(((Record.Accepted) learnt.get(0)).ballot()).isGreaterThan(abandoned);
        journal.addAll(learnt);
        assertThat(promisedValues(TestReplica.voter(journal.toArray(Record[]::new)), restored))
                .containsExactly(command("new"));
    }

    @Test
    void chosenSlotInAGapOfTheOtherBranchIsADivergence() {
        TestReplica replica = withThreeValues(2);
        Lineage newer = child(Lineage.EMPTY, ballot(2, 2), 9, new SlotRange(2, 2));
        assertThat(messages(Message.LineageReport.class, report(replica, 2, newer, false)))
                .extracting(Message.LineageReport::refused)
                .containsExactly(newer.id());
        assertThat(replica.core.matching().divergedMembers(replica.now)).containsExactly(NodeId.of(2));
        assertThat(replica.notes().get(0).logLine().text())
                .contains("diverged at slot 2", "This server is at slot 2, and server 2 is at slot 0 under ballot 2.2");
    }

    @Test
    void divergedVotersOutnumberAReplicaEvenIfOneStillCatchesUp() {
        TestReplica replica = withThreeValues(2);
        Lineage newer = child(Lineage.EMPTY, ballot(2, 2), 9, new SlotRange(2, 2));
        report(replica, 2, newer, true);
        assertThat(replica.core.matching().isOutnumbered(replica.now)).isFalse();
        report(replica, 3, newer, false);
        assertThat(replica.core.matching().isOutnumbered(replica.now)).isTrue();
    }

    @Test
    void divergenceOfAMemberIsRememberedForAWhileAfterItsConnectionEnds() {
        TestReplica replica = withThreeValues(2);
        LogMatching matching = replica.core.matching();
        assertThat(matching.hasMetDivergedMember(replica.now)).isFalse();
        report(replica, 2, child(Lineage.EMPTY, ballot(2, 2), 9, new SlotRange(2, 2)), true);
        matching.onLink(new NodeId(2), false);
        assertThat(matching.divergedMembers(replica.now)).isEmpty();
        assertThat(matching.hasMetDivergedMember(replica.now)).isTrue();
        assertThat(matching.hasMetDivergedMember(replica.now + 60_000_000_000L)).isFalse();
    }

    @Test
    void laggingVoterKeepsCommandsOfALeaderThatTheNewerLineageLacks() {
        Lineage own = child(Lineage.EMPTY, ballot(2, 2), 5);
        TestReplica replica = TestReplica.voter(adopted(own), accepted(own.id(), 6, command("answered")));
        report(replica, 3, child(Lineage.EMPTY, ballot(7, 3), 50), false);
        assertThat(promisedValues(replica, own)).containsExactly(command("answered"));
    }

    @Test
    void laggingVoterKeepsAMembershipChangeOfALeaderThatTheNewerLineageLacks() {
        Lineage own = child(Lineage.EMPTY, ballot(2, 2), 5);
        TestReplica replica = TestReplica.voter(adopted(own), accepted(own.id(), 6, CHANGE));
        report(replica, 3, child(Lineage.EMPTY, ballot(7, 3), 50), false);
        assertThat(promisedValues(replica, own)).containsExactly(CHANGE);
    }

    @Test
    void replicaYieldsOnlyToRecentReportsOfAWorkingQuorumOnOneBranch() {
        TestReplica replica = withThreeValues(3);
        Lineage newer = child(Lineage.EMPTY, ballot(2, 2), 2);
        report(replica, 2, newer, true);
        report(replica, 9, newer, true);
        report(replica, 3, newer, false);
        report(replica, 3, child(Lineage.EMPTY, ballot(2, 3), 2), true);
        report(replica.at(replica.now + 2_000 * MILLISECOND), 3, newer, true);
        assertThat(replica.notes()).doesNotHaveAnyElementsOfTypes(LineageNote.Outvoted.class);
        report(replica, 2, newer, true);
        assertThat(replica.notes()).hasAtLeastOneElementOfType(LineageNote.Outvoted.class);
    }

    @Test
    void newerLineageYieldsToAQuorumThatRefusesIt() {
        Lineage own = child(Lineage.EMPTY, ballot(7, 3), 5);
        TestReplica replica = TestReplica.voter(adopted(own), accepted(own.id(), 6, command("answered")));
        for (int peer : List.of(2, 3)) {
            receive(replica, peer, Lineage.EMPTY, new Message.LineageReport(Lineage.EMPTY, 9, 0, true, own.id(), true));
        }
        assertThat(replica.notes()).hasAtLeastOneElementOfType(LineageNote.Outvoted.class);
    }

    @Test
    void voterInAQuorumOfLaterMembersIsReportedAndTakesNoData() {
        TestReplica replica = withThreeValues(3);
        Lineage grown = Lineage.EMPTY.followedBy(new LeaderTerm(1, ballot(2, 4), List.of(), 2));
        Message report = new Message.LineageReport(grown, 9, 1, true, null, true);
        receive(replica, 3, grown, report);
        assertThat(replica.core.matching().otherQuorums(replica.now))
                .containsExactly(new LogMatching.OtherQuorum(NodeId.of(3), true, false));
        assertThat(replica.notes()).doesNotHaveAnyElementsOfTypes(LineageNote.Outvoted.class);
    }

    @Test
    void divergedPeerIsStrandedOnceItLosesItsQuorum() {
        TestReplica replica = withThreeValues(3);
        Lineage grown = Lineage.EMPTY.followedBy(new LeaderTerm(1, ballot(2, 4), List.of(), 2));
        for (boolean isWorking : List.of(true, false)) {
            receive(replica, 3, grown, new Message.LineageReport(grown, 9, 1, isWorking, null, true));
            assertThat(replica.core.matching().isStranded(replica.now, NodeId.of(3)))
                    .isEqualTo(!isWorking);
        }
    }

    @Test
    void snapshotThatIsAheadOfTheJournalIsNoDivergence() {
        Lineage newer = child(Lineage.EMPTY, ballot(2, 2), 2);
        TestReplica replica = started(9, newer, 1, EMPTY);
        report(replica, 2, newer, true);
        assertThat(replica.core.matching().isMatched(NodeId.of(2))).isTrue();
    }

    @Test
    void snapshotOfAnotherBranchKeepsItsLineage() {
        Record other = adopted(child(Lineage.EMPTY, ballot(2, 2), 2));
        assertThat(started(9, Lineage.EMPTY, 1, other).core.matching().lineage())
                .isEqualTo(Lineage.EMPTY);
        assertThat(started(1, Lineage.EMPTY, 1, other).core.matching().lineageId())
                .isEqualTo(ballot(2, 2));
    }

    @Test
    void contradictionWithinOneLineageStopsTheReplica() {
        TestReplica replica = withThreeValues(3);
        Message learned = new Message.Learned(1, List.of(entry(1, FIRST, command("other"))), 1, 1);
        assertThatThrownBy(() -> receive(replica, 2, Lineage.EMPTY, learned)).hasMessageContaining("ML10");
    }

    @Test
    void truncatedLineageDisputesNothingOfItsAncestors() {
        List<Lineage> chain = new ArrayList<>(List.of(Lineage.EMPTY));
        for (int i = 1; i <= 3 * Lineage.MAX_CLAIMS; i++) {
            chain.add(child(chain.get(i - 1), ballot(i, 2), 10L * i));
        }
        Lineage last = chain.get(chain.size() - 1);
        assertThat(last.leaderships()).hasSize(Lineage.MAX_CLAIMS);
        for (int i = 0; i < chain.size(); i++) {
            assertThat(chain.get(i).forkSlot(last)).isGreaterThanOrEqualTo(10L * (i + 1));
        }
        assertThat(child(chain.get(300), ballot(301, 3), 3_005).forkSlot(last)).isEqualTo(3_005);
    }

    @Test
    void idleReplicaRecordsItsWatermarkOnce() {
        TestReplica replica = TestReplica.voter(EMPTY);
        receive(replica, 2, Lineage.EMPTY, new Message.Accept(FIRST, 1, List.of(command("a")), 0));
        Message chosen = new Message.Chosen(FIRST, 1);
        assertThat(records(receive(replica, 2, Lineage.EMPTY, chosen))).isEmpty();
        assertThat(records(receive(replica.at(3_000 * MILLISECOND), 2, Lineage.EMPTY, chosen)))
                .containsExactly(new Record.ChosenUpTo(1));
        assertThat(records(receive(replica.at(9_000 * MILLISECOND), 2, Lineage.EMPTY, chosen)))
                .isEmpty();
    }

    @Test
    void candidateWaitsForAPeerThatKnowsMoreChosenSlotsThanItsQuorum() {
        TestReplica replica = TestReplica.voter(EMPTY);
        receive(replica, 3, Lineage.EMPTY, new Message.LineageReport(Lineage.EMPTY, 1, 0, false, null, true));
        Ballot ballot = replica.lead();
        assertThat(replica.core.status().leader()).isNull();
        receive(replica, 3, Lineage.EMPTY, TestReplica.promise(ballot, 1, 1, entry(1, FIRST, command("a"))));
        assertThat(replica.core.matching().lineage()).isEqualTo(child(Lineage.EMPTY, ballot, 2));
    }

    @Test
    void replicaThatHasOnlyHeardOfAnAbandonedBranchJoinsTheQuorumAndStays() {
        Lineage abandoned = child(Lineage.EMPTY, ballot(7, 4), 5);
        TestReplica replica = TestReplica.voter(adopted(abandoned));
        for (int peer : List.of(2, 3)) {
            receive(
                    replica,
                    peer,
                    Lineage.EMPTY,
                    new Message.LineageReport(Lineage.EMPTY, 9, 0, true, abandoned.id(), true));
        }
        report(replica, 4, abandoned, false);
        assertThat(replica.core.matching().lineage()).isEqualTo(Lineage.EMPTY);
        assertThat(replica.notes()).doesNotHaveAnyElementsOfTypes(LineageNote.Outvoted.class);
    }

    @Test
    void supersededSlotsAreNoOpenRound() {
        TestReplica replica = withThreeValues(0);
        Lineage newer = child(Lineage.EMPTY, ballot(2, 2), 1);
        report(replica, 2, newer, false);
        receive(replica, 2, newer, new Message.Accept(newer.id(), 1, List.of(new Value.Lead(newer.id())), 0));
        receive(replica, 2, newer, new Message.Chosen(newer.id(), 1));
        assertThat(replica.core.liveness(replica.now).isLeaderWorking()).isTrue();
    }

    @Test
    void recoveryWritesTheLineageAfterItsNewGeneration() {
        TestReplica replica = TestReplica.voter(PaxosSettings.defaults(), Damage.RECORDS, EMPTY);
        Message reply = new Message.IdentityReply(TestReplica.DISK_IDS, NodeNumbers.NONE);
        receive(replica, 2, Lineage.EMPTY, reply);
        assertThat(records(receive(replica, 3, Lineage.EMPTY, reply)))
                .hasExactlyElementsOfTypes(Record.Identified.class, Record.Adopted.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void candidateFillsNoHoleBelowAnEstablishedLeaderUntilTheLastVoterIsKnownToBeEmpty(boolean inheritsAChange) {
        Lineage own = child(Lineage.EMPTY, ballot(2, 3), 2);
        TestReplica replica = TestReplica.voter(
                adopted(own),
                accepted(own.id(), 2, new Value.Lead(own.id())),
                accepted(own.id(), 3, inheritsAChange ? CHANGE : command("answered")));
        List<Object> asked = replica.at(replica.core.deadline()).tick();
        Ballot ballot = messages(Message.PreVote.class, asked).get(0).ballot();
        receive(replica.at(replica.now + replica.settings.leaseNanos()), 2, own, new Message.PreVoteReply(ballot, 0));
        replica.receive(
                1,
                messages(Message.Promise.class, replica.receive(1, new Message.Prepare(ballot, 1, Ballot.ZERO)))
                        .get(0));
        receive(replica, 2, own, TestReplica.promise(ballot, 1, 0));
        assertThat(replica.core.status().leader()).isNull();
        assertThat(replica.notes()).contains(new LineageNote.AwaitsSlot(1, List.of(NodeId.of(3))));
        replica.step(new Event.Reported(NodeId.of(3), 0, 0, false, null));
        assertThat(replica.core.status().leader()).isEqualTo(NodeId.of(1));
    }
}
