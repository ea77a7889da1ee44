package synod.service.zookeeper.clients;

import synod.kernel.LogLine;
import synod.kernel.Note;

/** This server begins to send clients away, because its state may be so old. With 0, it has caught up again. */
public record LagNote(long nanos) implements Note {
    @Override
    public LogLine logLine() {
        return nanos == 0
                ? LogLine.info("this server is up to date again, and takes clients with any session timeout")
                : LogLine.warn(
                        "this server may be {} ms behind the ensemble, and sends its clients to other servers, those with short"
                                + " session timeouts first. Check that there is a leader, the link to it, and the disk",
                        nanos / 1_000_000);
    }
}
