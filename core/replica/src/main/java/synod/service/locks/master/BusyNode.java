package synod.service.locks.master;

import java.nio.charset.StandardCharsets;
import synod.kernel.Bytes;
import synod.kernel.LogLine;
import synod.kernel.Note;

/**
 * Reports a node that changes often and has many readers.
 *
 * @param events the invalidations and notifications that its changes have caused
 * @param seconds the time in which they were counted
 */
public record BusyNode(Bytes path, int events, int seconds) implements Note {
    @Override
    public LogLine logLine() {
        return LogLine.warn(
                "changes of {} in the lock service caused {} events for clients in {} s. Locks are no message queue: change the"
                        + " node less often, or read it from fewer clients. \"synod locks usage\" shows the readers",
                new String(path.toArray(), StandardCharsets.UTF_8),
                events,
                seconds);
    }
}
