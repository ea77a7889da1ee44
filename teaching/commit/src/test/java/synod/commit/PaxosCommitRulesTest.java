package synod.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.commit.CommitAction.Conclude;
import synod.commit.CommitAction.PrepareResource;
import synod.commit.CommitAction.Report;
import synod.commit.CommitAction.Result;
import synod.commit.ProcessDriver.Persisted;
import synod.commit.ProcessDriver.Sent;
import synod.commit.ProcessDriver.SentAhead;
import synod.commit.paxos.Message;
import synod.commit.paxos.Message.Accept;
import synod.commit.paxos.Message.Accepted;
import synod.commit.paxos.Message.Acknowledged;
import synod.commit.paxos.Message.Ask;
import synod.commit.paxos.Message.Decided;
import synod.commit.paxos.Message.Declined;
import synod.commit.paxos.Message.Forget;
import synod.commit.paxos.Message.Held;
import synod.commit.paxos.Message.Lead;
import synod.commit.paxos.Message.Prepare;
import synod.commit.paxos.Message.Promise;
import synod.commit.paxos.PaxosCommit;
import synod.commit.paxos.PaxosCommitSettings;
import synod.commit.paxos.Record;
import synod.commit.paxos.Record.Concluded;
import synod.commit.paxos.Record.Forgotten;
import synod.commit.paxos.Record.Instances;
import synod.commit.paxos.Record.Prepared;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;
import synod.paxos.Ballot;
import synod.paxos.Durable.AcceptorState;
import synod.paxos.Proposal;

/**
 * Rules of {@link CommitRule} in Paxos Commit. Process 1 leads; processes 2, 3 and 4 are acceptors, of which the first two
 * are used if there are no failures; processes 5 and 6 participate.
 */
class PaxosCommitRulesTest {
    private static final List<NodeId> ACCEPTORS = List.of(NodeId.of(2), NodeId.of(3), NodeId.of(4));
    private static final List<NodeId> MEMBERS = List.of(NodeId.of(5), NodeId.of(6));
    private static final TransactionId ID = new TransactionId(NodeId.of(1), 1, 1);
    private static final Ballot OWN_OF_5 = new Ballot(0, 5);
    private static final Ballot OWN_OF_6 = new Ballot(0, 6);
    private static final List<Held> PREPARED_5 = List.of(new Held(NodeId.of(5), OWN_OF_5, true));
    private static final List<Held> PREPARED_6 = List.of(new Held(NodeId.of(6), OWN_OF_6, true));
    private static final List<Held> BOTH_PREPARED = List.of(PREPARED_5.get(0), PREPARED_6.get(0));

    private static ProcessDriver<Message, Record> process(int self, Record... journal) {
        PaxosCommitSettings settings = new PaxosCommitSettings(ACCEPTORS, false, 1_000, 200);
        return new ProcessDriver<>(PaxosCommit.restore(NodeId.of(self), 1, settings, List.of(journal), 0));
    }

    private static ProcessDriver<Message, Record> leader() {
        ProcessDriver<Message, Record> leader = process(1);
        assertThat(leader.step(new Event.Begin<>(ID, MEMBERS)))
                .containsExactly(
                        new SentAhead(5, new Prepare(ID, MEMBERS)), new SentAhead(6, new Prepare(ID, MEMBERS)));
        return leader;
    }

    private static ProcessDriver<Message, Record> working() {
        ProcessDriver<Message, Record> participant = process(5);
        participant.step(new Event.Joined<>(ID));
        return participant;
    }

    private static AcceptorState accepted(Ballot ballot) {
        return new AcceptorState(ballot, new Proposal(ballot, Bytes.wrap(new byte[] {1})));
    }

    @Test
    void ac3ParticipantRefusesCommitWithoutItsVote() {
        ProcessDriver<Message, Record> participant = working();
        assertThatThrownBy(() -> participant.receive(1, new Decided(ID, Outcome.COMMITTED)))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageStartingWith("AC3");
    }

    @Test
    void t8SecondOutcomeStopsTheProcess() {
        ProcessDriver<Message, Record> participant = process(5, new Concluded(ID, Outcome.COMMITTED));
        assertThatThrownBy(() -> participant.receive(1, new Decided(ID, Outcome.ABORTED)))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageStartingWith("T8");
    }

    @Test
    void p1YesVoteIsAProposalInTheParticipantsOwnInstance() {
        ProcessDriver<Message, Record> participant = working();
        assertThat(participant.receive(1, new Prepare(ID, MEMBERS))).containsExactly(new PrepareResource(ID));
        assertThat(participant.step(new Event.Voted<>(ID, Vote.YES)))
                .containsExactly(
                        new Persisted(new Prepared(ID, MEMBERS)),
                        new Sent(2, new Accept(ID, MEMBERS, PREPARED_5)),
                        new Sent(3, new Accept(ID, MEMBERS, PREPARED_5)));
    }

    @Test
    void p2ParticipantProposesNothingAfterANoVote() {
        ProcessDriver<Message, Record> participant = working();
        participant.receive(1, new Prepare(ID, MEMBERS));
        assertThat(participant.step(new Event.Voted<>(ID, Vote.NO)))
                .containsExactly(new SentAhead(1, new Declined(ID)), new Conclude(ID, Outcome.ABORTED));
        assertThat(participant.receive(1, new Prepare(ID, MEMBERS)))
                .containsExactly(new SentAhead(1, new Declined(ID)));
    }

    @Test
    void p3LeaderProposesReportedValuesAndAbortsTheOthers() {
        ProcessDriver<Message, Record> leader = leader();
        List<Object> asked = leader.receive(6, new Declined(ID));
        Ballot ballot = ((Lead) ((SentAhead) asked.get(0)).message()).ballot();
        Lead lead = new Lead(ID, MEMBERS, ballot);
        assertThat(asked).containsExactly(new SentAhead(2, lead), new SentAhead(3, lead), new SentAhead(4, lead));

        assertThat(leader.receive(2, new Promise(ID, ballot, PREPARED_5))).isEmpty();
        Accept accept = new Accept(
                ID, MEMBERS, List.of(new Held(NodeId.of(5), ballot, true), new Held(NodeId.of(6), ballot, false)));
        assertThat(leader.receive(3, new Promise(ID, ballot, List.of())))
                .containsExactly(new SentAhead(2, accept), new SentAhead(3, accept), new SentAhead(4, accept));
    }

    @Test
    void p3ValueOfTheHighestReportedBallotWins() {
        ProcessDriver<Message, Record> leader = leader();
        Ballot ballot = ((Lead) ((SentAhead) leader.receive(6, new Declined(ID)).get(0)).message()).ballot();
        leader.receive(2, new Promise(ID, ballot, PREPARED_5));
        List<Held> abortedLater = List.of(new Held(NodeId.of(5), new Ballot(1, 4), false));
        Accept accept = new Accept(
                ID, MEMBERS, List.of(new Held(NodeId.of(5), ballot, false), new Held(NodeId.of(6), ballot, false)));
        assertThat(leader.receive(3, new Promise(ID, ballot, abortedLater))).contains(new SentAhead(2, accept));
    }

    @Test
    void p4AcceptorWritesOneRecordForAllInstances() {
        ProcessDriver<Message, Record> acceptor = process(2);
        assertThat(acceptor.receive(5, new Accept(ID, MEMBERS, PREPARED_5))).isEmpty();
        assertThat(acceptor.receive(6, new Accept(ID, MEMBERS, PREPARED_6)))
                .containsExactly(
                        new Persisted(new Instances(ID, MEMBERS, List.of(accepted(OWN_OF_5), accepted(OWN_OF_6)))),
                        new Sent(1, new Accepted(ID, MEMBERS, BOTH_PREPARED)));
    }

    @Test
    void p5CommitNeedsAQuorumInEveryInstance() {
        ProcessDriver<Message, Record> leader = leader();
        assertThat(leader.receive(2, new Accepted(ID, MEMBERS, BOTH_PREPARED))).isEmpty();
        assertThat(leader.receive(3, new Accepted(ID, MEMBERS, PREPARED_5))).isEmpty();
        assertThat(leader.receive(4, new Accepted(ID, MEMBERS, PREPARED_6)))
                .containsExactly(
                        new SentAhead(5, new Decided(ID, Outcome.COMMITTED)),
                        new SentAhead(6, new Decided(ID, Outcome.COMMITTED)),
                        new Report(ID, Result.COMMITTED));
    }

    @Test
    void p5OneAbortedInstanceAborts() {
        ProcessDriver<Message, Record> leader = leader();
        List<Held> aborted = List.of(new Held(NodeId.of(5), new Ballot(1, 4), false));
        assertThat(leader.receive(2, new Accepted(ID, MEMBERS, aborted))).isEmpty();
        assertThat(leader.receive(3, new Accepted(ID, MEMBERS, aborted)))
                .containsExactly(
                        new SentAhead(5, new Decided(ID, Outcome.ABORTED)),
                        new SentAhead(6, new Decided(ID, Outcome.ABORTED)),
                        new Report(ID, Result.ABORTED));
    }

    @Test
    void p6ParticipantInDoubtAsksAnAcceptorAfterTheLeader() {
        ProcessDriver<Message, Record> participant = process(5, new Prepared(ID, MEMBERS));
        assertThat(participant.tick()).contains(new Sent(1, new Ask(ID, MEMBERS)));
        assertThat(participant.tick()).contains(new Sent(2, new Ask(ID, MEMBERS)));
    }

    @Test
    void p6AcceptorLeadsIfAParticipantAsks() {
        List<Object> effects = process(2).receive(5, new Ask(ID, MEMBERS));
        Ballot ballot = ((Lead) ((SentAhead) effects.get(0)).message()).ballot();
        Lead lead = new Lead(ID, MEMBERS, ballot);
        assertThat(effects).containsExactly(new SentAhead(2, lead), new SentAhead(3, lead), new SentAhead(4, lead));
    }

    @Test
    void p7AcceptorsForgetAfterAllAcknowledgements() {
        ProcessDriver<Message, Record> leader = leader();
        leader.receive(2, new Accepted(ID, MEMBERS, BOTH_PREPARED));
        leader.receive(3, new Accepted(ID, MEMBERS, BOTH_PREPARED));
        assertThat(leader.receive(5, new Acknowledged(ID, Outcome.COMMITTED))).isEmpty();
        assertThat(leader.receive(6, new Acknowledged(ID, Outcome.COMMITTED)))
                .containsExactly(
                        new SentAhead(2, new Forget(ID)),
                        new SentAhead(3, new Forget(ID)),
                        new SentAhead(4, new Forget(ID)));
    }

    @Test
    void p7AcceptorRemembersThatItForgot() {
        ProcessDriver<Message, Record> acceptor = process(2);
        assertThat(acceptor.receive(1, new Forget(ID))).containsExactly(new Persisted(new Forgotten(ID)));
        assertThat(acceptor.receive(3, new Lead(ID, MEMBERS, new Ballot(1, 3))))
                .containsExactly(new Sent(3, new Forget(ID)));
    }
}
