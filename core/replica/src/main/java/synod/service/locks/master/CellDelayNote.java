package synod.service.locks.master;

import synod.kernel.Note;

/**
 * Reports that the master begins to measure a {@link synod.service.locks.state.CellDelay}, or that its time is over.
 *
 * @param millis the duration; 0 at the end
 */
public record CellDelayNote(int millis) implements Note {}
