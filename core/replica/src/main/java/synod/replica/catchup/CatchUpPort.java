package synod.replica.catchup;

import synod.kernel.NodeId;

/** The journal of this server, for reading. */
public interface CatchUpPort {
    /**
     * Reads chosen values. The answer is {@code PaxosReplica.onJournalRead}.
     *
     * @param reader a peer, for which the journal is then kept from these values on, or this server
     */
    void readJournal(NodeId reader, JournalRead read);

    /** Stops keeping the journal and a snapshot for a reader. */
    void releaseFiles(NodeId reader);
}
