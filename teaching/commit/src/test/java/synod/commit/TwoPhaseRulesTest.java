package synod.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import synod.commit.CommitAction.Conclude;
import synod.commit.CommitAction.PrepareResource;
import synod.commit.CommitAction.Report;
import synod.commit.CommitAction.Result;
import synod.commit.ProcessDriver.Persisted;
import synod.commit.ProcessDriver.Sent;
import synod.commit.ProcessDriver.SentAhead;
import synod.commit.twophase.Message;
import synod.commit.twophase.Message.Acknowledged;
import synod.commit.twophase.Message.Ask;
import synod.commit.twophase.Message.Decided;
import synod.commit.twophase.Message.Prepare;
import synod.commit.twophase.Message.Presumed;
import synod.commit.twophase.Message.Voted;
import synod.commit.twophase.Presumption;
import synod.commit.twophase.Record;
import synod.commit.twophase.Record.Concluded;
import synod.commit.twophase.Record.Decision;
import synod.commit.twophase.Record.Ended;
import synod.commit.twophase.Record.Members;
import synod.commit.twophase.Record.Prepared;
import synod.commit.twophase.TwoPhase;
import synod.commit.twophase.TwoPhaseSettings;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;

/** Rules of {@link CommitRule} in two-phase commit. Process 1 coordinates; processes 2 and 3 participate. */
class TwoPhaseRulesTest {
    private static final List<NodeId> MEMBERS = List.of(NodeId.of(2), NodeId.of(3));
    private static final TransactionId ID = new TransactionId(NodeId.of(1), 2, 1);

    private static ProcessDriver<Message, Record> process(int self, Presumption presumption, Record... journal) {
        TwoPhaseSettings settings = new TwoPhaseSettings(presumption, 1_000, 200);
        return new ProcessDriver<>(TwoPhase.restore(NodeId.of(self), 2, settings, List.of(journal), 0));
    }

    /** Returns a coordinator that has asked both participants to prepare. */
    private static ProcessDriver<Message, Record> preparing(Presumption presumption) {
        ProcessDriver<Message, Record> coordinator = process(1, presumption);
        coordinator.step(new Event.Begin<>(ID, MEMBERS));
        return coordinator;
    }

    private static ProcessDriver<Message, Record> participant(Record... journal) {
        return process(2, Presumption.ABORT, journal);
    }

    private static ProcessDriver<Message, Record> working() {
        ProcessDriver<Message, Record> participant = participant();
        participant.step(new Event.Joined<>(ID));
        return participant;
    }

    @Test
    void ac1ParticipantAbortsForGoodBeforeItReportsAnAbort() {
        ProcessDriver<Message, Record> participant = working();
        assertThat(participant.receive(3, new Ask(ID)))
                .containsExactly(
                        new Conclude(ID, Outcome.ABORTED),
                        new Persisted(new Concluded(ID, Outcome.ABORTED)),
                        new Sent(3, new Decided(ID, Outcome.ABORTED)));
        assertThat(participant.receive(1, new Prepare(ID, MEMBERS)))
                .containsExactly(new SentAhead(1, new Voted(ID, Vote.NO)));
    }

    @Test
    void ac2PresumedOutcomeDoesNotReplaceKnownOutcome() {
        ProcessDriver<Message, Record> participant = participant(new Concluded(ID, Outcome.COMMITTED));
        assertThat(participant.receive(1, new Presumed(ID, Outcome.ABORTED))).isEmpty();
        assertThat(participant.process().concluded()).isEqualTo(Map.of(ID, Outcome.COMMITTED));
    }

    @Test
    void ac3OneNoVoteAborts() {
        ProcessDriver<Message, Record> coordinator = preparing(Presumption.ABORT);
        assertThat(coordinator.receive(2, new Voted(ID, Vote.YES))).isEmpty();
        assertThat(coordinator.receive(3, new Voted(ID, Vote.NO)))
                .containsExactly(new SentAhead(2, new Decided(ID, Outcome.ABORTED)), new Report(ID, Result.ABORTED));
    }

    @Test
    void ac3ParticipantRefusesCommitWithoutItsVote() {
        ProcessDriver<Message, Record> participant = working();
        assertThatThrownBy(() -> participant.receive(1, new Decided(ID, Outcome.COMMITTED)))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageStartingWith("AC3");
    }

    @Test
    void t1PreparedRecordIsDurableBeforeYesVoteIsSent() {
        ProcessDriver<Message, Record> participant = working();
        assertThat(participant.receive(1, new Prepare(ID, MEMBERS))).containsExactly(new PrepareResource(ID));
        assertThat(participant.step(new Event.Voted<>(ID, Vote.YES)))
                .containsExactly(new Persisted(new Prepared(ID, MEMBERS)), new Sent(1, new Voted(ID, Vote.YES)));
    }

    @Test
    void t2ParticipantAbortsAloneOnlyBeforeItsYesVote() {
        assertThat(working().tick()).containsExactly(new Conclude(ID, Outcome.ABORTED));

        ProcessDriver<Message, Record> prepared = participant(new Prepared(ID, MEMBERS));
        assertThat(prepared.step(new Event.Abandon<>(ID))).isEmpty();
        assertThat(prepared.tick()).containsExactly(new SentAhead(1, new Ask(ID)));
        assertThat(prepared.tick()).containsExactly(new SentAhead(1, new Ask(ID)), new SentAhead(3, new Ask(ID)));
        assertThat(prepared.process().inDoubt()).containsExactly(ID);
    }

    @Test
    void t3CommitNeedsOneVoteOfEachMember() {
        ProcessDriver<Message, Record> coordinator = preparing(Presumption.ABORT);
        assertThat(coordinator.receive(2, new Voted(ID, Vote.YES))).isEmpty();
        assertThat(coordinator.receive(2, new Voted(ID, Vote.YES))).isEmpty();
        assertThat(coordinator.receive(4, new Voted(ID, Vote.YES))).isEmpty();
        assertThat(coordinator.tick())
                .containsExactly(
                        new SentAhead(2, new Decided(ID, Outcome.ABORTED)),
                        new SentAhead(3, new Decided(ID, Outcome.ABORTED)),
                        new Report(ID, Result.ABORTED));
    }

    @Test
    void t4DecisionIsDurableBeforeCommitIsSent() {
        ProcessDriver<Message, Record> coordinator = preparing(Presumption.ABORT);
        coordinator.receive(2, new Voted(ID, Vote.YES));
        assertThat(coordinator.receive(3, new Voted(ID, Vote.YES)))
                .containsExactly(
                        new Persisted(new Decision(ID, Outcome.COMMITTED, MEMBERS)),
                        new Sent(2, new Decided(ID, Outcome.COMMITTED)),
                        new Sent(3, new Decided(ID, Outcome.COMMITTED)),
                        new Report(ID, Result.COMMITTED));
    }

    @Test
    void t5CoordinatorForgetsCommitAfterAllAcknowledgements() {
        ProcessDriver<Message, Record> coordinator =
                process(1, Presumption.ABORT, new Decision(ID, Outcome.COMMITTED, MEMBERS));
        assertThat(coordinator.receive(2, new Acknowledged(ID))).isEmpty();
        assertThat(coordinator.receive(2, new Ask(ID)))
                .containsExactly(new Sent(2, new Decided(ID, Outcome.COMMITTED)));
        assertThat(coordinator.tick()).containsExactly(new Sent(3, new Decided(ID, Outcome.COMMITTED)));
        assertThat(coordinator.receive(3, new Acknowledged(ID))).containsExactly(new Persisted(new Ended(ID)));
    }

    @Test
    void t5ParticipantAcknowledgesCommitAfterItIsDurable() {
        ProcessDriver<Message, Record> participant = participant(new Prepared(ID, MEMBERS));
        assertThat(participant.receive(1, new Decided(ID, Outcome.COMMITTED)))
                .containsExactly(
                        new Persisted(new Concluded(ID, Outcome.COMMITTED)),
                        new Sent(1, new Acknowledged(ID)),
                        new Conclude(ID, Outcome.COMMITTED));
    }

    @Test
    void t6UnknownTransactionHasPresumedOutcomeAndNeverBegins() {
        ProcessDriver<Message, Record> coordinator = process(1, Presumption.ABORT);
        assertThat(coordinator.receive(2, new Ask(ID)))
                .containsExactly(new SentAhead(2, new Presumed(ID, Outcome.ABORTED)));
        assertThat(coordinator.step(new Event.Begin<>(ID, MEMBERS))).isEmpty();
    }

    @Test
    void t6MembersAreDurableBeforeVotesAreRequestedIfCommitIsPresumed() {
        ProcessDriver<Message, Record> coordinator = process(1, Presumption.COMMIT);
        assertThat(coordinator.step(new Event.Begin<>(ID, MEMBERS)))
                .containsExactly(
                        new Persisted(new Members(ID, MEMBERS)),
                        new Sent(2, new Prepare(ID, MEMBERS)),
                        new Sent(3, new Prepare(ID, MEMBERS)));
    }

    @Test
    void t7RepeatedMessageHasSameAnswer() {
        ProcessDriver<Message, Record> prepared = participant(new Prepared(ID, MEMBERS));
        assertThat(prepared.receive(1, new Prepare(ID, MEMBERS))).containsExactly(new Sent(1, new Voted(ID, Vote.YES)));

        ProcessDriver<Message, Record> committed = participant(new Concluded(ID, Outcome.COMMITTED));
        assertThat(committed.receive(1, new Decided(ID, Outcome.COMMITTED)))
                .containsExactly(new Sent(1, new Acknowledged(ID)));
    }

    @Test
    void t7LateVoteHasNoEffect() {
        ProcessDriver<Message, Record> coordinator = preparing(Presumption.NOTHING);
        coordinator.receive(2, new Voted(ID, Vote.YES));
        assertThat(coordinator.tick()).contains(new Persisted(new Decision(ID, Outcome.ABORTED, MEMBERS)));
        assertThat(coordinator.receive(3, new Voted(ID, Vote.YES))).isEmpty();
    }

    @Test
    void t8SecondOutcomeStopsTheProcess() {
        ProcessDriver<Message, Record> participant = participant(new Concluded(ID, Outcome.COMMITTED));
        assertThatThrownBy(() -> participant.receive(1, new Decided(ID, Outcome.ABORTED)))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageStartingWith("T8");
    }
}
