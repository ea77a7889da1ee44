package synod.multipaxos;

import synod.kernel.Effects;
import synod.kernel.NodeId;

/**
 * Reads the chosen values that did not fit into the memory at the start, a page at a time. At an unreadable one it waits until a peer has
 * supplied that slot. The log treats the values as lost until they arrive, so a failure here cannot break a promise.
 */
final class JournalRecall {
    /** A read can fail for a passing reason, and there may be no peer. */
    private static final long RETRY_NANOS = 10_000_000_000L;

    private final NodeId self;
    private final PaxosSettings settings;
    private final Learner learner;

    /** The values after the snapshot up to this slot were left out. */
    private final long lastSlot;

    private boolean isReading;
    private long failedSlot;
    private long retryAt;

    JournalRecall(NodeId self, PaxosSettings settings, Learner learner, long leftOutUpTo) {
        this.self = self;
        this.settings = settings;
        this.learner = learner;
        this.lastSlot = leftOutUpTo;
    }

    /** Returns true if the next slot comes from the journal. */
    boolean isRunning() {
        long next = learner.chosenUpTo() + 1;
        return next <= lastSlot && next != failedSlot;
    }

    /** Orders the next page, if one is due. */
    void advance(long now, Effects<Message, Record, Value> out) {
        if (failedSlot != 0 && now >= retryAt) {
            failedSlot = 0;
        }
        if (!isReading && isRunning()) {
            isReading = true;
            out.note(new JournalNote.Read(self, learner.chosenUpTo() + 1, lastSlot, settings.messageBytes(), false));
        }
    }

    /** Notes the answer of the journal. The caller gives the values to the learner. */
    void onRead(long now, Event.JournalRead read) {
        isReading = false;
        if (read.entries().isEmpty()) {
            failedSlot = read.firstSlot();
            retryAt = now + RETRY_NANOS;
        }
    }
}
