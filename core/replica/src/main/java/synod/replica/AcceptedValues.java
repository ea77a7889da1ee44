package synod.replica;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFailureException;
import synod.journal.JournalReader;
import synod.journal.JournalRecord;
import synod.kernel.MalformedBytesException;
import synod.multipaxos.Entry;
import synod.multipaxos.Record;
import synod.multipaxos.SlotRange;
import synod.paxos.Ballot;
import synod.replica.log.UnusableStateException;
import synod.replica.wire.peer.RecordCodec;

/** The places of the accepted values in a journal. The values stay on the disk, because a log can be longer than the heap. */
final class AcceptedValues {
    private static final int PAGE_SLOTS = 256;

    /** Consecutive slots. One without a value has the position 0. */
    private static final class Page {
        final long[] positions = new long[PAGE_SLOTS];
        final long[] millis = new long[PAGE_SLOTS];
        final Ballot[] ballots = new Ballot[PAGE_SLOTS];
    }

    private final TreeMap<Long, Page> pages = new TreeMap<>();
    private Ballot lastBallot = Ballot.ZERO;
    private long lastSlot;

    /** Notes a record, unless its slot has one with a higher ballot. */
    void add(long position, Record.Accepted value) {
        Page page = pages.computeIfAbsent(value.slot() / PAGE_SLOTS, number -> new Page());
        int at = (int) (value.slot() % PAGE_SLOTS);
        if (page.positions[at] == 0 || !value.ballot().isBelow(page.ballots[at])) {
            lastBallot = lastBallot.equals(value.ballot()) ? lastBallot : value.ballot();
            page.positions[at] = position;
            page.millis[at] = StoppedServer.timeOf(value.value());
            page.ballots[at] = lastBallot;
            lastSlot = Math.max(lastSlot, value.slot());
        }
    }

    /** Forgets the values of these slots. */
    void remove(SlotRange slots) {
        for (long slot = slots.first(); slot <= Math.min(slots.last(), lastSlot); slot++) {
            Page page = pages.get(slot / PAGE_SLOTS);
            if (page != null) {
                page.positions[(int) (slot % PAGE_SLOTS)] = 0;
                page.millis[(int) (slot % PAGE_SLOTS)] = 0;
            }
        }
        while (lastSlot > 0 && !has(lastSlot)) {
            lastSlot = lastSlot > pages.firstKey() * PAGE_SLOTS ? lastSlot - 1 : 0;
        }
    }

    /** Returns the highest slot with a value; 0 if there is none. */
    long lastSlot() {
        return lastSlot;
    }

    boolean has(long slot) {
        return positionOf(slot) != 0;
    }

    private long positionOf(long slot) {
        Page page = pages.get(slot / PAGE_SLOTS);
        return page == null ? 0 : page.positions[(int) (slot % PAGE_SLOTS)];
    }

    /** Returns the time of the last value that has one; 0 if there is none. */
    long lastMillis() {
        for (Page page : pages.descendingMap().values()) {
            for (int at = PAGE_SLOTS - 1; at >= 0; at--) {
                if (page.millis[at] > 0) {
                    return page.millis[at];
                }
            }
        }
        return 0;
    }

    /** Reads the values of all slots after this one. */
    SortedMap<Long, Entry> after(long slot, JournalReader.Cursor journal) {
        SortedMap<Long, Entry> entries = new TreeMap<>();
        for (Map.Entry<Long, Page> page : pages.tailMap(slot / PAGE_SLOTS).entrySet()) {
            long first = page.getKey() * PAGE_SLOTS;
            for (long each = Math.max(first, slot + 1); each < first + PAGE_SLOTS; each++) {
                Entry entry = read(each, journal);
                if (entry != null) {
                    entries.put(each, entry);
                }
            }
        }
        return entries;
    }

    /**
     * Reads the value of a slot; null if it has none.
     *
     * @throws UnusableStateException if the journal no longer has it
     */
    @Nullable
    Entry read(long slot, JournalReader.Cursor journal) {
        long position = positionOf(slot);
        if (position == 0) {
            return null;
        }
        OneRecord found = new OneRecord();
        try {
            journal.read(position, position, found);
            JournalRecord entry = found.record;
            if (entry != null
                    && RecordCodec.decode(entry.kind(), entry.slot(), entry.round(), entry.node(), entry.body())
                            instanceof Record.Accepted value
                    && value.slot() == slot) {
                return new Entry(slot, value.ballot(), value.value());
            }
        } catch (MalformedBytesException | DiskFailureException e) {
            throw new UnusableStateException("the journal's record " + position + " cannot be read: " + e.getMessage());
        }
        throw new UnusableStateException(
                "the journal's record " + position + " has changed while it was read: stop the server, and try again");
    }

    private static final class OneRecord implements JournalReader.Receiver {
        @Nullable
        JournalRecord record;

        @Override
        public boolean wants(int kind, long slot, long round, int node) {
            return true;
        }

        @Override
        public boolean take(JournalRecord taken) {
            record = taken;
            return false;
        }
    }
}
