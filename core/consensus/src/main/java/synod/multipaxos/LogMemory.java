package synod.multipaxos;

import java.util.List;

/**
 * Limits the values that a replica has in memory. A restart reads the same values from the journal, so the limits also
 * apply to it. The log has three parts:
 *
 * <ul>
 *   <li><i>Saved</i> values are in a snapshot. They stay for peers that lag behind, as long as there is room.
 *   <li><i>Unsaved</i> values are chosen and in no snapshot. At their limit the replica takes no more commands.
 *   <li><i>Open</i> values are accepted, and not known to be chosen. They are limited to the window of a leader.
 * </ul>
 *
 * <p>Each part may exceed its limit by one message, so that a value of any size gets through. Only commands wait, so a
 * full log does not prevent an election.
 */
public final class LogMemory {
    /**
     * If a peer has asked for slots that are no longer in the log, snapshots do not shorten the log for this time. The
     * peer fetches a snapshot, loads it, and then needs the slots after it.
     */
    private static final long KEPT_FOR_PEER_NANOS = 600_000_000_000L;

    private final PaxosSettings settings;
    private final SlotLog log;
    private final long maxOpenBytes;

    private long lastSnapshot;
    private long keptForPeerUntil = Long.MIN_VALUE;
    private long savedBytes;
    private long unsavedBytes;
    private long deliveredBytes;

    LogMemory(PaxosSettings settings, SlotLog log, long snapshotSlot) {
        this.settings = settings;
        this.log = log;
        this.lastSnapshot = snapshotSlot;
        // A value occupies up to twice its weight.
        this.maxOpenBytes = 2 * settings.windowBytes() + (long) SlotLog.COMMAND_OVERHEAD_BYTES * settings.windowSlots();
    }

    /** Returns the approximate heap that all values occupy. */
    public long bytes() {
        return log.weight();
    }

    /** Returns the limit of {@link #bytes}. */
    public long maxBytes() {
        return Math.max(settings.retainedBytes(), settings.unsavedBytes()) + maxOpenBytes;
    }

    /** Returns true if a snapshot must begin now. The remaining room is for the commands that arrive while it is written. */
    public boolean needsSnapshot() {
        return unsavedBytes >= settings.unsavedBytes() / 3 * 2;
    }

    /** Returns the room for the commands that arrive while a needed snapshot is written. */
    public long snapshotRoomBytes() {
        return settings.unsavedBytes() / 3;
    }

    /** Returns the sum of the heap of all values that were delivered since the start. */
    public long deliveredBytes() {
        return deliveredBytes;
    }

    /** Returns true if further commands wait for a snapshot. */
    public boolean isFull() {
        return unsavedBytes >= settings.unsavedBytes();
    }

    /** Returns the slot of the newest snapshot on this node's disk. */
    long lastSnapshot() {
        return lastSnapshot;
    }

    /** Returns true if there is room for these values in the slots from {@code firstSlot} on. */
    boolean admits(long firstSlot, List<Value> values, long chosenUpTo) {
        long openBytes = log.weight() - savedBytes - unsavedBytes;
        if (openBytes < maxOpenBytes && unsavedBytes + openBytes < settings.unsavedBytes() + maxOpenBytes) {
            return true;
        }
        // Open values can only leave in order, so they must not keep out the slot before them.
        if (firstSlot <= chosenUpTo + 1 && !isFull()) {
            return true;
        }
        for (int i = 0; i < values.size(); i++) {
            if (grows(firstSlot + i, values.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** Returns true if there is room for the next chosen value. */
    boolean admitsChosen(Entry entry) {
        return !isFull() || !grows(entry.slot(), entry.value());
    }

    private boolean grows(long slot, Value value) {
        return value instanceof Value.Command
                && slot >= log.first()
                && SlotLog.heapBytes(value) > SlotLog.heapBytes(log.valueAt(slot));
    }

    void onDelivered(Value value) {
        long bytes = SlotLog.heapBytes(value);
        unsavedBytes += bytes;
        deliveredBytes += bytes;
        shrink();
    }

    /** Notes that a peer needs a snapshot, and then the slots after it. */
    void keepForPeer(long now) {
        keptForPeerUntil = now + KEPT_FOR_PEER_NANOS;
    }

    /** Allows the log to drop the delivered slots up to {@code slot}. Normally it keeps those since the previous snapshot. */
    void onSnapshotSaved(long now, long slot) {
        if (slot <= lastSnapshot) {
            return;
        }
        if (now >= keptForPeerUntil) {
            trimBelow(lastSnapshot + 1);
        }
        while (lastSnapshot < slot) {
            long bytes = SlotLog.heapBytes(log.valueAt(++lastSnapshot));
            unsavedBytes -= bytes;
            savedBytes += bytes;
        }
        shrink();
    }

    /** Drops old slots until the log fits into its limit. Never drops a slot that is not in a snapshot. */
    private void shrink() {
        while (log.weight() > settings.retainedBytes() && log.first() <= lastSnapshot) {
            trimBelow(log.first() + 1);
        }
    }

    private void trimBelow(long slot) {
        long before = log.weight();
        log.trimBelow(slot);
        savedBytes -= before - log.weight();
    }
}
