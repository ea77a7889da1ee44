package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.multipaxos.RecordedEffects.Persisted;
import synod.multipaxos.RecordedEffects.Sent;
import synod.multipaxos.RecordedEffects.SentAhead;
import synod.paxos.Ballot;

/**
 * Tests the acceptor with every combination of cases. The ballot of the message is below, equal to or above the
 * promise. The slot is empty, or has a value that was accepted under such a ballot, and that is intact or damaged.
 */
class AcceptorAllCasesTest {
    private static final List<Ballot> BALLOTS = List.of(
            TestReplica.ballot(3, 1),
            TestReplica.ballot(3, 2),
            TestReplica.ballot(3, 3),
            TestReplica.ballot(4, 1),
            TestReplica.ballot(4, 2));

    private interface Case {
        void check(Ballot promised, Record.@Nullable Accepted held, Ballot incoming);
    }

    private static void forAll(Case each) {
        for (Ballot promised : BALLOTS) {
            List<Record.@Nullable Accepted> states = new ArrayList<>();
            states.add(null);
            for (Ballot accepted : BALLOTS) {
                if (!accepted.isAbove(promised)) {
                    states.add(TestReplica.accepted(accepted, 1, TestReplica.command("v" + accepted)));
                    states.add(TestReplica.accepted(accepted, 1, Value.DAMAGED));
                }
            }
            for (Record.Accepted held : states) {
                for (Ballot incoming : BALLOTS) {
                    if (incoming.node() != 1) {
                        each.check(promised, held, incoming);
                    }
                }
            }
        }
    }

    private static TestReplica with(Ballot promised, Record.@Nullable Accepted held) {
        Record promise = new Record.Promised(promised);
        return held == null
                ? TestReplica.voter(promise)
                : TestReplica.voter(PaxosSettings.defaults(), Damage.VALUES, held, promise);
    }

    @Test
    void prepare() {
        forAll((promised, held, incoming) -> {
            TestReplica replica = with(promised, held);
            List<Entry> entries = held == null ? List.of() : List.of(TestReplica.entry(1, held.ballot(), held.value()));
            Message promise = new Message.Promise(incoming, 1, entries, 0, 0, NodeNumbers.NONE);
            List<Object> effects = replica.receive(incoming.node(), new Message.Prepare(incoming, 1, Ballot.ZERO));
            if (incoming.isBelow(promised)) {
                assertThat(effects)
                        .containsExactly(new SentAhead(incoming.node(), new Message.Refused(incoming, promised)));
                assertThat(replica.notes()).containsExactly(Ignored.of(IgnoreReason.STALE_BALLOT));
            } else if (incoming.equals(promised)) {
                assertThat(effects).containsExactly(new Sent(incoming.node(), promise));
            } else {
                assertThat(effects)
                        .containsExactly(
                                new Persisted(new Record.Promised(incoming)), new Sent(incoming.node(), promise));
            }
        });
    }

    @Test
    void accept() {
        forAll((promised, held, incoming) -> {
            TestReplica replica = with(promised, held);
            // Each ballot has one value, so a repeated message has the accepted value.
            Value value = TestReplica.command("v" + incoming);
            List<Object> effects = replica.receive(incoming.node(), new Message.Accept(incoming, 1, List.of(value), 0));
            if (incoming.isBelow(promised)) {
                assertThat(effects)
                        .containsExactly(new SentAhead(incoming.node(), new Message.Refused(incoming, promised)));
                return;
            }
            List<Object> expected = new ArrayList<>();
            if (incoming.isAbove(promised)) {
                expected.add(new Persisted(new Record.Promised(incoming)));
            }
            boolean isRepetition = held != null
                    && held.ballot().equals(incoming)
                    && held.value().equals(value);
            if (!isRepetition) {
                expected.add(new Persisted(TestReplica.accepted(incoming, 1, value)));
            }
            expected.add(new Sent(incoming.node(), new Message.Accepted(incoming, 1, 1, NodeNumbers.NONE)));
            assertThat(effects).containsExactlyElementsOf(expected);
            boolean wasLost = held != null && held.value() instanceof Value.Damaged;
            assertThat(replica.notes().contains(new ConsensusNote.SlotRepaired(1)))
                    .isEqualTo(wasLost);
        });
    }

    @Test
    void aRestartRestoresThePromiseFromAcceptedValues() {
        forAll((promised, held, incoming) -> {
            Ballot implied = held == null ? Ballot.ZERO : held.ballot();
            TestReplica replica = held == null
                    ? TestReplica.voter()
                    : TestReplica.voter(PaxosSettings.defaults(), Damage.VALUES, held);
            List<Object> effects = replica.receive(incoming.node(), new Message.Prepare(incoming, 1, Ballot.ZERO));
            assertThat(TestReplica.messages(Message.Refused.class, effects)).hasSize(incoming.isBelow(implied) ? 1 : 0);
        });
    }
}
