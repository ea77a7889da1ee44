package synod.replica.log;

import synod.journal.JournalRecord;

/** The journal of this server. */
@FunctionalInterface
public interface JournalPort {
    /**
     * Appends a record. Positions are counted from the journal's last position at the start. An input of its own tells up to
     * which position everything is durable.
     */
    void persist(JournalRecord record);
}
