package synod.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.commit.CommitAction.Conclude;
import synod.commit.ProcessDriver.Persisted;
import synod.commit.ProcessDriver.Sent;
import synod.commit.ProcessDriver.SentAhead;
import synod.commit.pruning.Message;
import synod.commit.pruning.Message.Inner;
import synod.commit.pruning.Message.Prune;
import synod.commit.pruning.Message.PrunePromise;
import synod.commit.pruning.Message.PruneRequest;
import synod.commit.pruning.OutcomePruning;
import synod.commit.pruning.PruningSettings;
import synod.commit.pruning.Record;
import synod.commit.twophase.Message.Ask;
import synod.commit.twophase.Message.NoIdea;
import synod.commit.twophase.Presumption;
import synod.commit.twophase.TwoPhase;
import synod.commit.twophase.TwoPhaseSettings;
import synod.kernel.NodeId;

/** Rule F1 of {@link CommitRule}: the processes agree on a mark, and forget the transactions below it. */
class OutcomePruningRulesTest {
    private static final List<NodeId> ALL = List.of(NodeId.of(1), NodeId.of(2), NodeId.of(3));

    private static TransactionId id(long number) {
        return new TransactionId(NodeId.of(1), 1, number);
    }

    private static ProcessDriver<Message<synod.commit.twophase.Message>, Record<synod.commit.twophase.Record>> process(
            int self, List<Record<synod.commit.twophase.Record>> journal) {
        TwoPhaseSettings settings = new TwoPhaseSettings(Presumption.ABORT, 1_000, 200);
        return new ProcessDriver<>(OutcomePruning.restore(
                NodeId.of(self),
                1,
                new PruningSettings(ALL, 0, 1),
                journal,
                synod.commit.twophase.Message::transaction,
                records -> TwoPhase.restore(NodeId.of(self), 1, settings, records, 0)));
    }

    @Test
    void f1ProcessPromisesOnlyUpToItsOldestOpenTransaction() {
        var process = process(2, List.of());
        process.step(new Event.Joined<>(id(3)));
        assertThat(process.receive(1, new PruneRequest<>(id(5))))
                .containsExactly(new Persisted(new Record.Promised<>(id(3))), new Sent(1, new PrunePromise<>(id(3))));
    }

    @Test
    void f1NothingBeginsBelowAPromise() {
        var process = process(2, List.of(new Record.Promised<>(id(5))));
        assertThat(process.step(new Event.Joined<>(id(4)))).containsExactly(new Conclude(id(4), Outcome.ABORTED));
        assertThat(process.step(new Event.Joined<>(id(5)))).isEmpty();
    }

    @Test
    void f1OriginForgetsAfterAllOthersHavePromised() {
        var origin = process(1, List.of());
        assertThat(origin.receive(2, new PrunePromise<>(id(7)))).isEmpty();
        assertThat(origin.receive(3, new PrunePromise<>(id(5))))
                .containsExactly(
                        new Persisted(new Record.Pruned<>(id(5))),
                        new Sent(2, new Prune<>(id(5))),
                        new Sent(3, new Prune<>(id(5))));
    }

    @Test
    void f1OriginKeepsItsOwnOpenTransactions() {
        var origin = process(1, List.of());
        origin.step(new Event.Joined<>(id(4)));
        origin.receive(2, new PrunePromise<>(id(7)));
        assertThat(origin.receive(3, new PrunePromise<>(id(7)))).contains(new Persisted(new Record.Pruned<>(id(4))));
    }

    @Test
    void f1MessageAboutForgottenTransactionIsAnsweredWithTheMark() {
        var process = process(2, List.of(new Record.Pruned<>(id(5))));
        assertThat(process.receive(3, new Inner<>(new Ask(id(4))))).containsExactly(new Sent(3, new Prune<>(id(5))));
        assertThat(process.receive(3, new Inner<>(new Ask(id(5)))))
                .containsExactly(new SentAhead(3, new Inner<>(new NoIdea(id(5), false))));
    }
}
