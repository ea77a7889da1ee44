package synod.service.mirror.tasks;

import synod.kernel.LogLine;
import synod.kernel.Note;

/**
 * An event of log shipping, for the operator's log.
 *
 * @param isWarning true if the operator may have to act
 */
public record MirrorNote(boolean isWarning, String text) implements Note {
    @Override
    public LogLine logLine() {
        return LogLine.of(isWarning ? LogLine.Level.WARN : LogLine.Level.INFO, "{}", text);
    }
}
