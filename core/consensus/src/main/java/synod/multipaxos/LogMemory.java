package synod.multipaxos;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits the values that a replica has in memory, and those that a restart has to apply again.
 *
 * <ul>
 *   <li><i>Open</i> values are accepted, and not known to be chosen. They are limited to the window of a leader.
 *   <li>The <i>tail</i> has the newest chosen values, for peers that lag behind. It gives way to open values. A chosen value
 *       leaves it if a snapshot contains it, or if the host {@linkplain Hosting#readsJournal reads its journal}.
 *   <li><i>Unsaved</i> values are chosen and in no snapshot. At their limit the replica takes no more commands.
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

    /** The slots since the older of two snapshots must fit into the span of the log. */
    private static final long MAX_UNSAVED_SLOTS = SlotLog.MAX_SPAN / 8 * 3;

    /** The tail keeps this part of its size, because a candidate that is behind the tail gets no support. */
    private static final int SHORTEST_TAIL = 4;

    /** The unsaved values outside the memory are counted in this many parts of their limit. */
    private static final int PARTS = 64;

    /** Consecutive unsaved values that have left the memory. */
    private static final class Part {
        long lastSlot;
        long bytes;
    }

    private final PaxosSettings settings;
    private final SlotLog log;
    private final long maxOpenBytes;
    private final ArrayDeque<Part> dropped = new ArrayDeque<>();

    private boolean hasJournal;
    private long lastSnapshot;
    private long lastDelivered;
    private long keptForPeerUntil = Long.MIN_VALUE;
    private long tailBytes;
    private long unsavedBytes;
    private long deliveredBytes;

    LogMemory(PaxosSettings settings, SlotLog log, long snapshotSlot) {
        this.settings = settings;
        this.log = log;
        this.lastSnapshot = snapshotSlot;
        this.lastDelivered = snapshotSlot;
        // A value occupies up to twice its weight.
        this.maxOpenBytes = 2 * settings.windowBytes() + (long) SlotLog.COMMAND_OVERHEAD_BYTES * settings.windowSlots();
    }

    /** Lets unsaved values leave the memory. */
    void relyOnJournal() {
        hasJournal = true;
    }

    boolean hasJournal() {
        return hasJournal;
    }

    /** Returns the first slot of the tail. */
    public long firstSlot() {
        return log.first();
    }

    /** Returns consecutive chosen values of the tail, up to a slot or a size. One value always fits. */
    List<Entry> page(long firstSlot, long lastSlot, long maxBytes) {
        List<Entry> entries = new ArrayList<>();
        long weight = 0;
        for (long slot = firstSlot; slot >= log.first() && slot <= Math.min(lastSlot, lastDelivered); slot++) {
            Value value = log.valueAt(slot);
            if (value == null || value instanceof Value.Damaged) {
                throw LogRule.DAMAGE_NEVER_SPREADS.broken("slot " + slot + " was delivered and contains " + value);
            }
            Entry entry = new Entry(slot, log.ballotAt(slot), value);
            weight += entry.weight();
            if (!entries.isEmpty() && weight > maxBytes) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    /** Returns the approximate heap that a value occupies in the log. */
    public static long bytesOf(Value value) {
        return SlotLog.heapBytes(value);
    }

    /** Returns the approximate heap that all values occupy. */
    public long bytes() {
        return log.weight();
    }

    /** Returns the limit of {@link #bytes}. */
    public long maxBytes() {
        return hasJournal
                ? Math.max(settings.retainedBytes(), settings.retainedBytes() / SHORTEST_TAIL + maxOpenBytes)
                : Math.max(settings.retainedBytes(), settings.unsavedBytes()) + maxOpenBytes;
    }

    /** Returns true if a snapshot must begin now. The remaining room is for the commands that arrive while it is written. */
    public boolean needsSnapshot() {
        return unsavedBytes >= settings.unsavedBytes() / 3 * 2
                || lastDelivered - lastSnapshot >= MAX_UNSAVED_SLOTS / 3 * 2;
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
        return unsavedBytes >= settings.unsavedBytes() || lastDelivered - lastSnapshot >= MAX_UNSAVED_SLOTS;
    }

    /** Returns the slot of the newest snapshot on this node's disk. */
    public long lastSnapshot() {
        return lastSnapshot;
    }

    /** Returns true if there is room for these values in the slots from {@code firstSlot} on. */
    boolean admits(long firstSlot, List<Value> values, long chosenUpTo) {
        long openBytes = log.weight() - tailBytes;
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
        lastDelivered++;
        tailBytes += bytes;
        unsavedBytes += bytes;
        deliveredBytes += bytes;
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
        while (now >= keptForPeerUntil && log.first() <= lastSnapshot) {
            dropFirst();
        }
        while (!dropped.isEmpty() && dropped.getFirst().lastSlot <= slot) {
            unsavedBytes -= dropped.removeFirst().bytes;
        }
        for (long saved = Math.max(lastSnapshot + 1, log.first()); saved <= slot; saved++) {
            unsavedBytes -= SlotLog.heapBytes(log.valueAt(saved));
        }
        lastSnapshot = slot;
    }

    /** Shortens the tail until the log fits into its limit. Call it between events: a leader needs a value until it has closed the slot. */
    void shrink() {
        long last = hasJournal ? lastDelivered : lastSnapshot;
        while (log.weight() > settings.retainedBytes()
                && tailBytes > settings.retainedBytes() / SHORTEST_TAIL
                && log.first() <= last) {
            dropFirst();
        }
    }

    private void dropFirst() {
        long slot = log.first();
        long bytes = SlotLog.heapBytes(log.valueAt(slot));
        log.trimBelow(slot + 1);
        tailBytes -= bytes;
        if (slot > lastSnapshot) {
            if (dropped.isEmpty() || dropped.getLast().bytes + bytes > settings.unsavedBytes() / PARTS) {
                dropped.addLast(new Part());
            }
            dropped.getLast().lastSlot = slot;
            dropped.getLast().bytes += bytes;
        }
    }
}
