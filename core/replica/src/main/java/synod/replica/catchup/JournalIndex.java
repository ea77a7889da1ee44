package synod.replica.catchup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.paxos.Ballot;

/**
 * Knows for each slot the highest ballot in the journal, and roughly the place of its record. It has one entry for a run of slots, so its
 * size does not depend on their number. The journal may have trimmed or lost a record that the index lists.
 */
public final class JournalIndex {
    private static final int MAX_RUNS = 4_096;

    /** The approximate length of a record without its body. */
    private static final int RECORD_BYTES = 64;

    private static final class Run {
        final Ballot ballot;
        final long firstPosition;

        /** The length of all records before the first one of this run. */
        final long begin;

        long lastSlot;
        long lastPosition;
        long bytes;

        Run(Ballot ballot, long firstPosition, long begin) {
            this.ballot = ballot;
            this.firstPosition = firstPosition;
            this.begin = begin;
        }
    }

    private final long runBytes;

    /** By first slot. */
    private final TreeMap<Long, Run> runs = new TreeMap<>();

    /** Ranges of slots whose chosen values were in the journal at the start: the last slot, by the slot before the first. */
    private final TreeMap<Long, Long> recorded = new TreeMap<>();

    private long totalBytes;

    /** The slots up to this one have left the index for good. A later record of such a slot may not be the one with the highest ballot. */
    private long forgotten;

    /** @param runBytes a reader scans at most about this many bytes to find a record */
    public JournalIndex(long runBytes) {
        this.runBytes = runBytes;
    }

    /** Notes the record of an accepted value. It has no effect if the slot has a higher ballot. */
    public void put(long slot, Ballot ballot, long position, int bodyBytes) {
        Map.Entry<Long, Run> floor = runs.floorEntry(slot);
        boolean isKnown = floor != null && floor.getValue().lastSlot >= slot;
        if (slot <= forgotten || (floor != null && isKnown && ballot.isBelow(floor.getValue().ballot))) {
            return;
        }
        if (floor != null && isKnown) {
            cut(floor.getKey(), floor.getValue(), slot);
            floor = runs.floorEntry(slot - 1);
        }
        Run run = floor == null ? null : floor.getValue();
        if (run == null
                || run.lastSlot != slot - 1
                || !run.ballot.equals(ballot)
                || run.lastPosition > position
                || totalBytes - run.begin >= runBytes) {
            run = new Run(ballot, position, totalBytes);
            runs.put(slot, run);
        }
        run.lastSlot = slot;
        run.lastPosition = position;
        run.bytes += bodyBytes + RECORD_BYTES;
        totalBytes += bodyBytes + RECORD_BYTES;
    }

    /** Notes a record whose value is lost. If it has the highest ballot, the other values of the slot may not be the chosen one. */
    public void putDamaged(long slot, Ballot ballot, long position) {
        Run run = runOf(slot);
        if (run == null || ballot.isAbove(run.ballot)) {
            put(slot, ballot, position, 0);
        }
    }

    /** Takes a slot out of its run. */
    private void cut(long firstSlot, Run run, long slot) {
        long bytesPerSlot = run.bytes / (run.lastSlot - firstSlot + 1);
        if (slot < run.lastSlot) {
            Run rest = new Run(run.ballot, run.firstPosition, run.begin);
            rest.lastSlot = run.lastSlot;
            rest.lastPosition = run.lastPosition;
            rest.bytes = bytesPerSlot * (run.lastSlot - slot);
            runs.put(slot + 1, rest);
        }
        run.lastSlot = slot - 1;
        run.bytes = bytesPerSlot * (slot - firstSlot);
        if (slot == firstSlot) {
            runs.remove(firstSlot);
        }
    }

    private @Nullable Run runOf(long slot) {
        Map.Entry<Long, Run> floor = runs.floorEntry(slot);
        return floor == null || floor.getValue().lastSlot < slot ? null : floor.getValue();
    }

    /** Forgets the oldest slots if the index is too large, but none after {@code lastSlot}. */
    public void shrink(long lastSlot) {
        while (runs.size() > MAX_RUNS && runs.firstEntry().getValue().lastSlot <= lastSlot) {
            forgotten = runs.pollFirstEntry().getValue().lastSlot;
        }
    }

    /** Notes that the journal had the chosen values of the slots after {@code above} up to {@code last} at the start. */
    public void onRecorded(long above, long last) {
        if (last <= above) {
            return;
        }
        Map.Entry<Long, Long> floor = recorded.floorEntry(above);
        long begin = floor != null && floor.getValue() >= above ? floor.getKey() : above;
        Map<Long, Long> joined = recorded.subMap(begin, true, last, true);
        long end = last;
        for (long other : joined.values()) {
            end = Math.max(end, other);
        }
        joined.clear();
        recorded.put(begin, end);
    }

    /** Forgets all calls of {@link #onRecorded}, because the journal has lost records of unknown slots. */
    public void distrust() {
        recorded.clear();
    }

    /** Returns the end of the range of {@link #onRecorded} that contains a slot; a lower slot if there is none. */
    long recordedUpTo(long slot) {
        Map.Entry<Long, Long> range = recorded.lowerEntry(slot);
        return range == null ? slot - 1 : range.getValue();
    }

    /** Returns true if the whole run of a slot is at or before a position. */
    boolean isDurable(long slot, long durable) {
        Run run = runOf(slot);
        return run == null || run.lastPosition <= durable;
    }

    /** Returns the approximate length of the records of a range of slots. */
    long bytes(long firstSlot, long lastSlot) {
        long bytes = 0;
        for (Map.Entry<Long, Run> entry : from(firstSlot).entrySet()) {
            if (entry.getKey() > lastSlot) {
                break;
            }
            bytes += share(entry.getKey(), entry.getValue(), firstSlot, lastSlot);
        }
        return bytes;
    }

    private static long share(long start, Run run, long firstSlot, long lastSlot) {
        long slots = Math.min(run.lastSlot, lastSlot) - Math.max(start, firstSlot) + 1;
        return Math.max(0, slots) * run.bytes / (run.lastSlot - start + 1);
    }

    private Map<Long, Run> from(long slot) {
        Long start = runs.floorKey(slot);
        return runs.tailMap(start == null ? slot : start, true);
    }

    /** Returns the first position that a slot in this range can have; {@link Long#MAX_VALUE} if there is none. */
    public long firstPosition(long firstSlot, long lastSlot) {
        long position = Long.MAX_VALUE;
        for (Map.Entry<Long, Run> entry : from(firstSlot).entrySet()) {
            if (entry.getKey() <= lastSlot && entry.getValue().lastSlot >= firstSlot) {
                position = Math.min(position, entry.getValue().firstPosition);
            }
        }
        return position;
    }

    /**
     * Returns the order to read about this many bytes from a slot on; null if the index lacks that slot.
     *
     * @param lastSlot the caller knows that the journal has received the chosen value of each slot up to this one
     * @param durable the order has no later position
     */
    @Nullable
    JournalRead read(long firstSlot, long lastSlot, long maxBytes, long durable) {
        List<JournalRead.Run> places = new ArrayList<>();
        long next = firstSlot;
        long bytes = 0;
        for (Map.Entry<Long, Run> entry : from(firstSlot).entrySet()) {
            Run run = entry.getValue();
            if (entry.getKey() > next || run.lastSlot < next || next > lastSlot || bytes > maxBytes) {
                break;
            }
            long last = Math.min(run.lastSlot, lastSlot);
            places.add(new JournalRead.Run(
                    next, last, run.ballot, run.firstPosition, Math.min(run.lastPosition, durable)));
            bytes += share(entry.getKey(), run, next, last);
            next = last + 1;
        }
        return places.isEmpty() ? null : new JournalRead(places, maxBytes);
    }
}
