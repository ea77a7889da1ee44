package synod.service.locks.master;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.LogLine;
import synod.kernel.Note;
import synod.service.locks.state.LockObserver;

/**
 * Reports that this server has applied the end of a lock service session.
 *
 * @param atMillis the time of the command, in milliseconds since 1970
 * @param address the IP address of the client; null if it is unknown
 */
public record SessionEndNote(
        long session,
        long atMillis,
        LockObserver.End cause,
        @Nullable Bytes address,
        Bytes label) implements Note {
    @Override
    public LogLine logLine() {
        return LogLine.NONE;
    }
}
