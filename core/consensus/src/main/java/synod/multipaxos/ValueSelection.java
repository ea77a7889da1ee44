package synod.multipaxos;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Quorums;
import synod.paxos.Ballot;

/**
 * Selects the value that a new leader must propose in a slot. This is rule P2c, extended to accepted values whose bytes
 * are lost.
 *
 * <p>The voters in {@code answered} are a prepare quorum. They have promised the new ballot and reported what they
 * accepted. The selection examines the reported ballots, starting with the highest one. If any report has an intact
 * value for a ballot, the leader proposes this value. If all reporters have lost the value of a ballot k, the leader
 * may ignore k only if no accept quorum can have accepted k.
 *
 * <p>Three groups of voters may have accepted k: those that report k, those that report a higher ballot, which replaced
 * k, and those that have not answered. All other voters have promised the new ballot without accepting k, and will
 * never accept it. If the three groups contain no accept quorum, no value was chosen under k. The same is true for the
 * ballots between k and the next lower reported one, because their acceptors are in the same groups. If no ballot is
 * left, no value was chosen, and the slot is free.
 */
final class ValueSelection {
    private ValueSelection() {}

    /**
     * Result of the selection.
     *
     * @param value the value to propose, or null if it is not certain yet
     * @param lost the ballot whose lost value prevents a decision, or {@link Ballot#ZERO}
     */
    record Selected(@Nullable Value value, Ballot lost) {}

    /**
     * Selects the value of one slot.
     *
     * @param reports the report of each voter by index, or null
     * @param answered the voters that have sent all their reports
     */
    static Selected of(@Nullable Entry[] reports, long answered, Quorums quorums) {
        long silent = quorums.allVoters() & ~answered;
        List<Entry> highestFirst = Arrays.stream(reports)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(Entry::ballot).reversed())
                .toList();
        for (Entry report : highestFirst) {
            Value intact = intactOf(highestFirst, report.ballot());
            if (intact != null) {
                return new Selected(intact, Ballot.ZERO);
            }
            if (quorums.isAcceptQuorum(silent | reportersFrom(reports, report.ballot()))) {
                return new Selected(null, report.ballot());
            }
        }
        return new Selected(Value.NO_OP, Ballot.ZERO);
    }

    private static @Nullable Value intactOf(List<Entry> reports, Ballot ballot) {
        Value found = null;
        for (Entry report : reports) {
            if (report.ballot().equals(ballot) && !(report.value() instanceof Value.Damaged)) {
                if (found != null && !found.equals(report.value())) {
                    throw LogRule.BALLOT_UNIQUE.broken("slot " + report.slot() + " has two values under " + ballot
                            + ": " + found + " and " + report.value());
                }
                found = report.value();
            }
        }
        return found;
    }

    /** Returns the voters that reported this ballot or a higher one. */
    private static long reportersFrom(@Nullable Entry[] reports, Ballot ballot) {
        long set = 0;
        for (int i = 0; i < reports.length; i++) {
            Entry report = reports[i];
            if (report != null && !report.ballot().isBelow(ballot)) {
                set |= 1L << i;
            }
        }
        return set;
    }
}
