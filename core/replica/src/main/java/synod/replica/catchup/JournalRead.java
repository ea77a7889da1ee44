package synod.replica.catchup;

import java.util.List;
import synod.paxos.Ballot;

/**
 * The order to read the values of consecutive slots from the journal. The answer ends before the first value that is unreadable.
 *
 * @param runs the places of the values, at least one, without gaps between their slots
 * @param maxBytes the size of the answer; one value always fits
 */
public record JournalRead(List<Run> runs, long maxBytes) {
    /** Consecutive slots with one ballot, whose records are in the same order between two positions. */
    public record Run(long firstSlot, long lastSlot, Ballot ballot, long firstPosition, long lastPosition) {}

    /** Copies the list. */
    public JournalRead {
        runs = List.copyOf(runs);
    }

    public long firstSlot() {
        return runs.get(0).firstSlot();
    }
}
