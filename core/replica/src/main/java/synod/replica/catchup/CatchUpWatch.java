package synod.replica.catchup;

import java.util.function.Consumer;
import synod.kernel.Note;

/** Reports a server that is behind for a whole period and comes no closer, with the reason. */
public final class CatchUpWatch {
    private static final long PERIOD_NANOS = 30_000_000_000L;

    /**
     * The progress of a server.
     *
     * @param chosenUpTo the last slot that it has
     * @param missingSlots the chosen slots that it lacks
     * @param arrivedBytes the length of all pieces of snapshots that it has received
     * @param missingBytes the part of a snapshot that it still lacks
     */
    public record Progress(long chosenUpTo, long missingSlots, long arrivedBytes, long missingBytes) {}

    private final Consumer<Note> notes;
    private Progress atStart = new Progress(0, 0, 0, 0);
    private long startedAt;
    private long checkedAt;
    private long diskNanos;

    public CatchUpWatch(Consumer<Note> notes) {
        this.notes = notes;
    }

    /** Takes the present progress. A server that is behind has enough ticks for that, because it keeps asking. */
    public void check(long now, Progress progress, boolean waitsForDisk) {
        diskNanos += waitsForDisk ? now - checkedAt : 0;
        checkedAt = now;
        if (progress.missingSlots > 0 && atStart.missingSlots > 0) {
            if (now - startedAt < PERIOD_NANOS) {
                return;
            }
            if (!isCloser(progress)) {
                notes.accept(new CatchUpNote.Stalled(reason(progress), progress.missingSlots));
            }
        }
        atStart = progress;
        startedAt = now;
        diskNanos = 0;
    }

    private boolean isCloser(Progress progress) {
        boolean hasBegunSnapshot = atStart.missingBytes == 0 && progress.missingBytes > 0;
        return progress.missingSlots < atStart.missingSlots
                || progress.missingBytes < atStart.missingBytes
                || hasBegunSnapshot;
    }

    private CatchUpNote.Reason reason(Progress progress) {
        if (diskNanos >= PERIOD_NANOS / 2) {
            return CatchUpNote.Reason.DISK;
        }
        if (progress.arrivedBytes > atStart.arrivedBytes) {
            return CatchUpNote.Reason.SNAPSHOT;
        }
        return progress.chosenUpTo > atStart.chosenUpTo ? CatchUpNote.Reason.SPEED : CatchUpNote.Reason.SOURCE;
    }
}
