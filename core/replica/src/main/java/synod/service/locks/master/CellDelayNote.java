package synod.service.locks.master;

import synod.kernel.LogLine;
import synod.kernel.Note;

/**
 * Reports that the master begins to measure a {@link synod.service.locks.state.CellDelay}, or that its time is over.
 *
 * @param millis the duration; 0 at the end
 */
public record CellDelayNote(int millis) implements Note {
    @Override
    public LogLine logLine() {
        if (millis <= 0) {
            return LogLine.info("the leases of the former holders of locks have ended");
        }
        return LogLine.warn(
                "the lock service grants no locks for {} s: after a fence, a promotion or a restore, former holders may rely on"
                        + " their locks for this long",
                (millis + 999) / 1_000);
    }
}
