package synod.server.loop;

import synod.service.zookeeper.ClientNote;

/** Receives the notes about clients, to record the audited ones. Called on the event loop. */
public interface AuditSink {
    /**
     * Records a note, if it belongs into the audit log.
     *
     * @param wallMillis milliseconds since 1970
     * @param recentMillis the age from which an event comes from the journal, which a starting server applies again
     */
    void onNote(ClientNote note, long wallMillis, long recentMillis);
}
