package synod.replica.snapshot;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Member;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.log.LogApplier;
import synod.replica.log.OrderedLog;
import synod.snapshot.SnapshotInfo;

/**
 * Decides when a snapshot of the state is taken, and writes it a slice per batch of inputs, while the log continues. There is
 * at most one at a time. If {@value #MAX_PENDING_BLOCKS} of its blocks wait for the disk, the snapshot waits. The log
 * waits only if the snapshot has to keep too many old versions of the changed items.
 */
public final class SnapshotSchedule {
    private static final int MAX_PENDING_BLOCKS = 8;

    /** Slices per batch while the log or the old versions run out of room. The batches of a busy server are few and long. */
    private static final int URGENT_SLICES = 16;

    /** A snapshot that the disk had no room for is tried again after this many {@link SnapshotSettings#retransmitNanos}. */
    private static final int RETRY_INTERVALS = 10;

    private final SnapshotSettings settings;
    private final SnapshotPort disk;
    private final Consumer<Note> notes;
    private final OrderedLog log;
    private final LogApplier applier;
    private final LongSupplier zxid;
    private final SnapshotInterval interval;
    private @Nullable StateSnapshot snapshot;
    private boolean saving;
    private boolean wanted;
    private boolean wasLeading;
    private long electedAt;
    private int handOvers;
    private final ArrayDeque<Bytes> pendingBlocks = new ArrayDeque<>();

    /** Number of the oldest pending blocks that belong to an earlier snapshot. */
    private int earlierBlocks;

    private long snapshotSlot;
    private long suspectedSlot;
    private long pendingBytes;

    /** The log may not ask for a snapshot before this time; {@link Long#MAX_VALUE} if it may do so now. */
    private long retryAt = Long.MAX_VALUE;

    /**
     * @param zxid the zxid of the last change, for the operator
     * @param coin spreads the times at which the servers of an ensemble take their snapshots
     */
    public SnapshotSchedule(
            SnapshotSettings settings,
            SnapshotPort disk,
            Consumer<Note> notes,
            OrderedLog log,
            LogApplier applier,
            LongSupplier zxid,
            long coin) {
        this.settings = settings;
        this.disk = disk;
        this.notes = notes;
        this.log = log;
        this.applier = applier;
        this.zxid = zxid;
        this.interval = new SnapshotInterval(settings, applier.requests(), coin);
    }

    public boolean isRunning() {
        return snapshot != null || saving;
    }

    /** Returns true if there is more to write and the disk takes it. */
    public boolean canAdvance() {
        return snapshot != null
                && pendingBlocks.size() < MAX_PENDING_BLOCKS
                && pendingBytes < settings.memoryBytes() / 4 + 1;
    }

    /** Returns when {@link #advance} is due. */
    public long deadline(long now) {
        return canAdvance() ? now : retryAt;
    }

    /** Returns true if further commands must wait until the disk has taken a part of the running snapshot. */
    public boolean isFull() {
        return snapshot != null && pendingBytes + snapshot.waitingBytes() >= settings.memoryBytes();
    }

    /** Asks for a snapshot of the present state or a later one. A snapshot that was begun earlier is not enough. */
    public void want() {
        wanted |= !isRunning() || snapshotSlot != applier.appliedSlot();
    }

    /**
     * A peer needs the snapshot of this slot, and the file here may be damaged. Takes one new snapshot: without that peer
     * the log may have no quorum, and would never ask for one. If that has the same slot, and is damaged too, it takes another one
     * once the state has changed.
     */
    public void onSuspected(long slot) {
        if (slot != suspectedSlot || (slot == snapshotSlot && applier.appliedSlot() > slot)) {
            suspectedSlot = slot;
            want();
        }
    }

    /** Returns the length of the last snapshot that this server has written. */
    public long lastBytes() {
        return interval.snapshotBytes();
    }

    /** Returns the time at which the last snapshot began. */
    public long begunAt() {
        return interval.begunAt();
    }

    /** A command of this length was applied. */
    public void onApplied(int commandBytes) {
        interval.onApplied(commandBytes);
    }

    public void onBlockWritten() {
        Bytes written = pendingBlocks.removeFirst();
        pendingBytes -= written.length();
        if (earlierBlocks > 0) {
            earlierBlocks--;
        } else if (snapshot != null) {
            snapshot.release(written);
        }
    }

    public void onSaved(long slot) {
        saving = false;
        notes.accept(new SnapshotNote.SnapshotSaved(slot));
    }

    public void onAbandoned(long now) {
        retryAt = now + RETRY_INTERVALS * settings.retransmitNanos();
        saving = false;
        notes.accept(new SnapshotNote.SnapshotAbandoned(snapshotSlot));
        // A new leader waits for its second attempt, because all disks may be full.
        if (log.isLeading() && !log.hasRoom() && now - electedAt >= RETRY_INTERVALS * settings.retransmitNanos()) {
            handOver(now);
        }
    }

    /** Only a snapshot frees a full log, so this leader stops all writes. It does not know the other disks, and tries them in turn. */
    private void handOver(long now) {
        List<NodeId> others = log.membership().voters().stream()
                .map(Member::id)
                .filter(voter -> !voter.equals(log.leader()))
                .toList();
        if (!others.isEmpty()) {
            log.transfer(now, others.get(Math.floorMod(handOvers++, others.size())));
        }
    }

    /**
     * Begins a snapshot if it is time for one, and writes the next slice of the one under way.
     *
     * @param isDelayed true if the number of requests alone is no reason for a snapshot now
     */
    public void advance(long now, boolean isDelayed) {
        // The disk may have room again, and the full log of a leader stops all writes.
        boolean isElected = log.isLeading() && !wasLeading;
        wasLeading = log.isLeading();
        electedAt = isElected ? now : electedAt;
        if (now >= retryAt || isElected) {
            retryAt = Long.MAX_VALUE;
        }
        if (isRunning()) {
            interval.onRunning(now);
        } else if (isDue(now, isDelayed) && applier.end() == null) {
            begin(now);
        }
        boolean isUrgent = log.memory().needsSnapshot()
                || (snapshot != null && snapshot.waitingBytes() >= settings.memoryBytes() / 4);
        if (snapshot != null) {
            interval.writeSlices(isUrgent ? URGENT_SLICES : 1, this::canAdvance, this::writeSlice);
        }
    }

    private void writeSlice(int items) {
        if (Objects.requireNonNull(snapshot).advance(items, this::write)) {
            snapshot = null;
            saving = true;
            disk.commitSnapshot();
        }
    }

    private boolean isDue(long now, boolean isDelayed) {
        boolean isNeeded = retryAt == Long.MAX_VALUE && log.memory().needsSnapshot();
        return !log.isReplaying() && (wanted || isNeeded || interval.isOver(now, applier.requests(), isDelayed));
    }

    private void begin(long now) {
        interval.onBegun(now, applier.requests());
        wanted = false;
        snapshotSlot = applier.appliedSlot();
        long neededPosition = log.beginSnapshot(now);
        notes.accept(new SnapshotNote.SnapshotBegun(snapshotSlot, zxid.getAsLong()));
        disk.beginSnapshot(SnapshotInfo.of(
                snapshotSlot,
                neededPosition,
                new SnapshotHeader(log.membership(), log.snapshotState(), log.ensembleId(), log.cluster()).encode()));
        snapshot = new StateSnapshot(applier);
        earlierBlocks = pendingBlocks.size();
    }

    private void write(Bytes block) {
        pendingBlocks.addLast(block);
        pendingBytes += block.length();
        interval.onWritten(block.length());
        disk.writeSnapshot(block);
    }
}
