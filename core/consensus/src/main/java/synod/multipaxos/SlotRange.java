package synod.multipaxos;

import java.util.List;

/** Consecutive slots, including both ends. */
public record SlotRange(long first, long last) {
    boolean contains(long slot) {
        return slot >= first && slot <= last;
    }

    /** Adds a slot above all others to a list of ranges. */
    static void append(List<SlotRange> ranges, long slot) {
        int end = ranges.size() - 1;
        if (end >= 0 && ranges.get(end).last == slot - 1) {
            ranges.set(end, new SlotRange(ranges.get(end).first, slot));
        } else {
            ranges.add(new SlotRange(slot, slot));
        }
    }
}
