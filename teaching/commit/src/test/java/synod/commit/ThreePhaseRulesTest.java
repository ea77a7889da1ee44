package synod.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.commit.CommitAction.Conclude;
import synod.commit.CommitAction.Report;
import synod.commit.CommitAction.Result;
import synod.commit.ProcessDriver.Persisted;
import synod.commit.ProcessDriver.Sent;
import synod.commit.ProcessDriver.SentAhead;
import synod.commit.threephase.Message;
import synod.commit.threephase.Message.Acknowledged;
import synod.commit.threephase.Message.Decided;
import synod.commit.threephase.Message.Inquire;
import synod.commit.threephase.Message.PreAbort;
import synod.commit.threephase.Message.PreCommit;
import synod.commit.threephase.Message.Prepare;
import synod.commit.threephase.Message.Refused;
import synod.commit.threephase.Message.Standing;
import synod.commit.threephase.Message.Voted;
import synod.commit.threephase.Phase;
import synod.commit.threephase.Record;
import synod.commit.threephase.Record.AllYes;
import synod.commit.threephase.Record.Concluded;
import synod.commit.threephase.Record.Decision;
import synod.commit.threephase.Record.Part;
import synod.commit.threephase.ThreePhase;
import synod.commit.threephase.ThreePhaseSettings;
import synod.commit.threephase.ThreePhaseVariant;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/** Rules of {@link CommitRule} in three-phase commit. Process 1 coordinates; processes 2, 3 and 4 participate. */
class ThreePhaseRulesTest {
    private static final List<NodeId> MEMBERS = List.of(NodeId.of(2), NodeId.of(3), NodeId.of(4));
    private static final TransactionId ID = new TransactionId(NodeId.of(1), 1, 1);
    /** The election that the coordinator's own attempt counts as. */
    private static final Ballot FIRST = new Ballot(0, 1);

    private static final Ballot EARLIER = new Ballot(5, 3);
    private static final Ballot LATER = new Ballot(6, 4);

    private static ProcessDriver<Message, Record> process(int self, ThreePhaseVariant variant, Record... journal) {
        ThreePhaseSettings settings = new ThreePhaseSettings(variant, 1_000);
        return new ProcessDriver<>(ThreePhase.restore(NodeId.of(self), 1, settings, List.of(journal), 0));
    }

    private static ProcessDriver<Message, Record> participant(Phase phase, ThreePhaseVariant variant, Ballot election) {
        return process(2, variant, new Part(ID, MEMBERS, phase, election, election));
    }

    private static ProcessDriver<Message, Record> working() {
        ProcessDriver<Message, Record> participant = process(2, ThreePhaseVariant.E3PC);
        participant.step(new Event.Joined<>(ID));
        return participant;
    }

    @Test
    void ac3ParticipantRefusesCommitWithoutItsVote() {
        ProcessDriver<Message, Record> participant = working();
        assertThatThrownBy(() -> participant.receive(1, new Decided(ID, Outcome.COMMITTED)))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageStartingWith("AC3");
    }

    @Test
    void t1UncertainPhaseIsDurableBeforeYesVoteIsSent() {
        ProcessDriver<Message, Record> participant = working();
        participant.receive(1, new Prepare(ID, MEMBERS));
        assertThat(participant.step(new Event.Voted<>(ID, Vote.YES)))
                .containsExactly(
                        new Persisted(new Part(ID, MEMBERS, Phase.UNCERTAIN, FIRST, Ballot.ZERO)),
                        new Sent(1, new Voted(ID, Vote.YES)));
    }

    @Test
    void t8SecondOutcomeStopsTheProcess() {
        ProcessDriver<Message, Record> participant =
                process(2, ThreePhaseVariant.E3PC, new Concluded(ID, Outcome.COMMITTED));
        assertThatThrownBy(() -> participant.receive(3, new Decided(ID, Outcome.ABORTED)))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageStartingWith("T8");
    }

    @Test
    void h0CoordinatorCommitsAfterAQuorumKnowsThatAllVotedYes() {
        ProcessDriver<Message, Record> coordinator = process(1, ThreePhaseVariant.E3PC);
        coordinator.step(new Event.Begin<>(ID, MEMBERS));
        assertThat(coordinator.receive(2, new Voted(ID, Vote.YES))).isEmpty();
        assertThat(coordinator.receive(3, new Voted(ID, Vote.YES))).isEmpty();
        assertThat(coordinator.receive(4, new Voted(ID, Vote.YES)))
                .containsExactly(
                        new Persisted(new AllYes(ID, MEMBERS)),
                        new Sent(2, new PreCommit(ID, FIRST)),
                        new Sent(3, new PreCommit(ID, FIRST)),
                        new Sent(4, new PreCommit(ID, FIRST)));
        assertThat(coordinator.receive(2, new Acknowledged(ID, FIRST, Phase.PRE_COMMITTED)))
                .isEmpty();
        assertThat(coordinator.receive(3, new Acknowledged(ID, FIRST, Phase.PRE_COMMITTED)))
                .containsExactly(
                        new Persisted(new Decision(ID, Outcome.COMMITTED)),
                        new Report(ID, Result.COMMITTED),
                        new Sent(2, new Decided(ID, Outcome.COMMITTED)),
                        new Sent(3, new Decided(ID, Outcome.COMMITTED)),
                        new Sent(4, new Decided(ID, Outcome.COMMITTED)));
    }

    @Test
    void h0ParticipantWithoutVoteAbortsBeforeItReportsItsPhase() {
        assertThat(working().receive(3, new Inquire(ID, MEMBERS, EARLIER)))
                .containsExactly(
                        new Conclude(ID, Outcome.ABORTED),
                        new Persisted(new Concluded(ID, Outcome.ABORTED)),
                        new Sent(3, new Standing(ID, EARLIER, Phase.ABORTED, Ballot.ZERO, false)));
    }

    @Test
    void h4PreCommittedParticipantJoinsNoAttemptToAbort() {
        ProcessDriver<Message, Record> participant = participant(Phase.PRE_COMMITTED, ThreePhaseVariant.QUORUM, FIRST);
        assertThat(participant.receive(3, new PreAbort(ID, EARLIER)))
                .containsExactly(new Sent(3, new Acknowledged(ID, EARLIER, Phase.PRE_COMMITTED)));
    }

    @Test
    void h4ParticipantRefusesAttemptOfEarlierElection() {
        ProcessDriver<Message, Record> participant = participant(Phase.PRE_COMMITTED, ThreePhaseVariant.E3PC, LATER);
        assertThat(participant.receive(3, new PreAbort(ID, EARLIER)))
                .containsExactly(new Sent(3, new Refused(ID, EARLIER, LATER)));
    }

    @Test
    void h4AttemptNeedsAQuorum() {
        ProcessDriver<Message, Record> minority = participant(Phase.UNCERTAIN, ThreePhaseVariant.E3PC, FIRST);
        answer(minority, election(minority.tick()), 2);
        election(minority.tick());

        ProcessDriver<Message, Record> majority = participant(Phase.UNCERTAIN, ThreePhaseVariant.E3PC, FIRST);
        Ballot election = election(majority.tick());
        answer(majority, election, 2);
        answer(majority, election, 3);
        PreAbort preAbort = new PreAbort(ID, election);
        assertThat(majority.tick())
                .containsExactly(new SentAhead(2, preAbort), new SentAhead(3, preAbort), new SentAhead(4, preAbort));
    }

    /** Returns the election for which a participant asks all others for their phases, and asks for nothing else. */
    private static Ballot election(List<Object> effects) {
        Ballot election = ((Inquire) ((SentAhead) effects.get(0)).message()).election();
        Inquire inquire = new Inquire(ID, MEMBERS, election);
        assertThat(effects)
                .containsExactly(new SentAhead(2, inquire), new SentAhead(3, inquire), new SentAhead(4, inquire));
        return election;
    }

    private static void answer(ProcessDriver<Message, Record> participant, Ballot election, int from) {
        assertThat(participant.receive(from, new Standing(ID, election, Phase.UNCERTAIN, Ballot.ZERO, false)))
                .isEmpty();
    }
}
