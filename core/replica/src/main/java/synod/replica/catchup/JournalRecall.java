package synod.replica.catchup;

import java.util.List;
import java.util.function.Consumer;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.Entry;
import synod.multipaxos.MultiPaxos;

/**
 * Reads the chosen values that did not fit into the memory at the start, a page at a time. At an unreadable one it waits until a peer has
 * supplied that slot. The log treats the values as lost until they arrive, so a failure here cannot break a promise.
 */
public final class JournalRecall {
    /** A read can fail for a passing reason, and there may be no peer. */
    private static final long RETRY_NANOS = 10_000_000_000L;

    private final NodeId self;
    private final MultiPaxos core;
    private final JournalIndex index;
    private final CatchUpPort disk;
    private final Consumer<Note> notes;
    private final long lastSlot;
    private final long pageBytes;

    private boolean isReading;
    private long failedSlot;
    private long retryAt;

    /** @param lastSlot the values after the snapshot up to this slot were left out */
    public JournalRecall(
            NodeId self,
            MultiPaxos core,
            JournalIndex index,
            CatchUpPort disk,
            Consumer<Note> notes,
            long lastSlot,
            long pageBytes) {
        this.self = self;
        this.core = core;
        this.index = index;
        this.disk = disk;
        this.notes = notes;
        this.lastSlot = lastSlot;
        this.pageBytes = pageBytes;
    }

    /** Returns true if the next slot comes from the journal. */
    public boolean isRunning() {
        long next = core.chosenUpTo() + 1;
        return next <= lastSlot
                && next != failedSlot
                && index.recordedUpTo(next) >= next
                && !self.equals(core.leader());
    }

    /** Orders the next page, if one is due. */
    public void advance(long now, long durable) {
        if (failedSlot != 0 && now >= retryAt) {
            failedSlot = 0;
        }
        if (isReading || !isRunning()) {
            return;
        }
        long next = core.chosenUpTo() + 1;
        JournalRead read = index.read(next, Math.min(lastSlot, index.recordedUpTo(next)), pageBytes, durable);
        if (read == null) {
            fail(now, next);
        } else {
            isReading = true;
            disk.readJournal(self, read);
        }
    }

    /** Notes the answer of the disk. The caller gives the values to the log. */
    public void onRead(long now, long firstSlot, List<Entry> entries) {
        isReading = false;
        if (entries.isEmpty()) {
            notes.accept(new CatchUpNote.Unreadable(firstSlot));
            fail(now, firstSlot);
        }
        // The snapshot of the start keeps these records.
        disk.releaseFiles(self);
    }

    private void fail(long now, long slot) {
        failedSlot = slot;
        retryAt = now + RETRY_NANOS;
    }
}
