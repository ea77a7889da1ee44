package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.multipaxos.TestReplica.ballot;
import static synod.multipaxos.TestReplica.command;
import static synod.multipaxos.TestReplica.entry;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.kernel.InvariantViolationException;
import synod.kernel.MajorityQuorums;
import synod.kernel.Quorums;
import synod.paxos.Ballot;

/**
 * Tests the selection of the value that a new leader must propose, with and without damaged values. One test runs
 * through every small history.
 */
class ValueSelectionTest {
    private static final Quorums THREE = new MajorityQuorums(3);

    private static ValueSelection.Selected of(long answered, @Nullable Entry... reports) {
        return ValueSelection.of(reports, answered, THREE);
    }

    @Test
    void selectsTheValueOfTheHighestBallot() {
        assertThat(of(0b011, entry(1, ballot(1, 1), command("a")), entry(1, ballot(2, 2), command("b")), null)
                        .value())
                .isEqualTo(command("b"));
    }

    @Test
    void selectsANoOpWithoutReports() {
        assertThat(of(0b011, null, null, null).value()).isEqualTo(Value.NO_OP);
    }

    @Test
    void anIntactCopyReplacesADamagedOne() {
        assertThat(of(0b011, entry(1, ballot(2, 2), Value.DAMAGED), entry(1, ballot(2, 2), command("b")), null)
                        .value())
                .isEqualTo(command("b"));
    }

    @Test
    void waitsForMoreAnswersIfTheHighestValueIsLost() {
        ValueSelection.Selected selected =
                of(0b011, entry(1, ballot(2, 2), Value.DAMAGED), entry(1, ballot(1, 1), command("a")), null);
        assertThat(selected.value()).isNull();
        assertThat(selected.lost()).isEqualTo(ballot(2, 2));
    }

    @Test
    void ignoresALostValueThatCannotBeChosen() {
        assertThat(of(0b111, entry(1, ballot(2, 2), Value.DAMAGED), entry(1, ballot(1, 1), command("a")), null)
                        .value())
                .isEqualTo(command("a"));
        assertThat(of(0b111, entry(1, ballot(2, 2), Value.DAMAGED), null, null).value())
                .isEqualTo(Value.NO_OP);
    }

    @Test
    void neverIgnoresALostValueThatMayBeChosen() {
        assertThat(of(
                                0b111,
                                entry(1, ballot(2, 2), Value.DAMAGED),
                                entry(1, ballot(2, 2), Value.DAMAGED),
                                entry(1, ballot(1, 1), command("a")))
                        .value())
                .isNull();
        // The acceptor of the higher ballot may have accepted the lower one before. Together they may have been a
        // quorum.
        assertThat(of(0b111, entry(1, ballot(3, 2), Value.DAMAGED), entry(1, ballot(2, 2), Value.DAMAGED), null)
                        .value())
                .isNull();
    }

    @Test
    void twoValuesUnderOneBallotAreAViolation() {
        assertThatThrownBy(() ->
                        of(0b011, entry(1, ballot(2, 2), command("a")), entry(1, ballot(2, 2), command("b")), null))
                .isInstanceOf(InvariantViolationException.class);
    }

    /**
     * Runs through every history of one slot with three acceptors and up to three ballots. Each ballot is prepared by a
     * majority, proposes the value that P2c requires, and is accepted by some acceptors that have promised no later
     * ballot. Then some copies are damaged, and a majority or all acceptors answer. The selection must never contradict
     * a chosen value.
     */
    @Test
    @Tag("full")
    void neverContradictsAChosenValueInAnyHistoryOfThreeBallots() {
        int[] checked = new int[1];
        play(new ArrayList<>(), new Entry[3], checked);
        assertThat(checked[0]).isGreaterThan(10_000);
    }

    /** One proposal and its acceptors. */
    private record Round(Ballot ballot, Value value, long acceptors) {}

    private static void play(List<Round> rounds, @Nullable Entry[] state, int[] checked) {
        decide(rounds, state, checked);
        if (rounds.size() == 3) {
            return;
        }
        Ballot ballot = ballot(rounds.size() + 1, 1);
        for (long prepared = 0; prepared < 8; prepared++) {
            if (THREE.isPrepareQuorum(prepared)) {
                Value value = demanded(state, prepared, "v" + rounds.size());
                for (long acceptors = 0; acceptors < 8; acceptors++) {
                    @Nullable Entry[] next = state.clone();
                    for (int i = 0; i < 3; i++) {
                        next[i] = (acceptors & (1L << i)) == 0 ? next[i] : entry(1, ballot, value);
                    }
                    List<Round> longer = new ArrayList<>(rounds);
                    longer.add(new Round(ballot, value, acceptors));
                    play(longer, next, checked);
                }
            }
        }
    }

    private static Value demanded(@Nullable Entry[] state, long prepared, String own) {
        Entry highest = null;
        for (int i = 0; i < 3; i++) {
            Entry entry = (prepared & (1L << i)) == 0 ? null : state[i];
            if (entry != null && (highest == null || entry.ballot().isAbove(highest.ballot()))) {
                highest = entry;
            }
        }
        return highest == null ? command(own) : highest.value();
    }

    private static void decide(List<Round> rounds, @Nullable Entry[] state, int[] checked) {
        for (long lost = 0; lost < 8; lost++) {
            for (long answered = 0; answered < 8; answered++) {
                if (!THREE.isPrepareQuorum(answered)) {
                    continue;
                }
                @Nullable Entry[] reports = new Entry[3];
                for (int i = 0; i < 3; i++) {
                    Entry entry = (answered & (1L << i)) == 0 ? null : state[i];
                    boolean isLost = (lost & (1L << i)) != 0;
                    reports[i] = entry == null || !isLost ? entry : entry(1, entry.ballot(), Value.DAMAGED);
                }
                Value decision = ValueSelection.of(reports, answered, THREE).value();
                for (Round round : rounds) {
                    if (decision != null && THREE.isAcceptQuorum(round.acceptors)) {
                        assertThat(decision)
                                .as("%s lost %s answered %s", rounds, lost, answered)
                                .isEqualTo(round.value);
                    }
                }
                checked[0]++;
            }
        }
    }
}
