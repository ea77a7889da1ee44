package synod.sim.world.rollback;

import java.util.Map;
import java.util.TreeMap;
import synod.journal.JournalRecord;
import synod.replica.wire.peer.RecordCodec;

/** The facts about one disk, from the records and the states of its server. A copy of the disk gets a copy of these facts. */
final class DiskFacts {
    private record State(WriteHistory history, long digest) {}

    /** The states that the server has had, by slot or zxid. */
    private final TreeMap<Long, State> states = new TreeMap<>();

    /** The writes that the disk durably knows as chosen. */
    WriteHistory chosen;

    long chosenSlot;
    long acceptedSlot;

    /** The highest round of an accepted value, or the current epoch of ZAB. */
    long acceptedRound;

    /** Counts the empty disks that the server had got when it began this one. */
    final int generation;

    /** False from the start with an empty disk until the server votes again. */
    boolean hasPromises;

    DiskFacts(WriteHistory chosen, int generation) {
        this.chosen = chosen;
        this.generation = generation;
    }

    DiskFacts copy() {
        DiskFacts copy = new DiskFacts(chosen, generation);
        copy.states.putAll(states);
        copy.chosenSlot = chosenSlot;
        copy.acceptedSlot = acceptedSlot;
        copy.acceptedRound = acceptedRound;
        copy.hasPromises = hasPromises;
        return copy;
    }

    void onApplied(long slot, WriteHistory history, long digest) {
        states.put(slot, new State(history, digest));
    }

    /** A server that starts with this state may apply other values than before in all slots that it does not know as chosen. */
    void onLoaded(long slot, WriteHistory history) {
        states.tailMap(chosenSlot, false).clear();
        chosenSlot = Math.max(chosenSlot, slot);
        chosen = history.length() > chosen.length() ? history : chosen;
    }

    /** Takes a record of Multi-Paxos. */
    void onDurable(JournalRecord entry) {
        if (entry.kind() == RecordCodec.ACCEPTED) {
            acceptedSlot = Math.max(acceptedSlot, entry.slot());
            acceptedRound = Math.max(acceptedRound, entry.round());
        } else if (entry.kind() == RecordCodec.CHOSEN_UP_TO) {
            onChosen(entry.slot());
        }
    }

    void onChosen(long slot) {
        chosenSlot = Math.max(chosenSlot, slot);
        Map.Entry<Long, State> state = states.floorEntry(slot);
        if (state != null && state.getValue().history.length() > chosen.length()) {
            chosen = state.getValue().history;
        }
    }

    /** Returns true if the two servers have had different states at one position. This also shows branches without a write of a client. */
    boolean contradicts(DiskFacts other) {
        return !chosen.agreesWith(other.chosen)
                || states.entrySet().stream()
                        .anyMatch(
                                own -> !own.getValue().equals(other.states.getOrDefault(own.getKey(), own.getValue())));
    }
}
