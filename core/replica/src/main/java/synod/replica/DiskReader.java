package synod.replica;

import synod.journal.JournalRecord;
import synod.kernel.Bytes;
import synod.snapshot.SnapshotInfo;

/**
 * Receives the content of a server's disk at its start: the newest good snapshot, if there is one, and then all records of
 * the journal. {@link NodeStorage#open} reads the disk in this order.
 */
public interface DiskReader {
    /**
     * Begins to load a snapshot; its blocks follow.
     *
     * @throws synod.replica.log.UnusableStateException if another version wrote it
     */
    void snapshot(SnapshotInfo info);

    /** Takes the slot at which the state of this disk was wrong, or 0. Only Multi-Paxos compares states. */
    default void wrongState(long slot) {}

    /** Forgets a snapshot that turned out to be damaged. {@link #snapshot} may be called again. */
    void abandonSnapshot();

    /**
     * Takes the next block of the snapshot.
     *
     * @throws synod.replica.log.UnusableStateException if another version wrote it
     */
    void block(Bytes block);

    /**
     * Takes the next record of the journal.
     *
     * @throws synod.replica.log.UnusableStateException if another version wrote it
     */
    void record(long position, JournalRecord entry);

    /**
     * Checks that the configuration fits the disk, which was read completely.
     *
     * @throws synod.replica.log.OtherVotersException if the disk belongs to an ensemble with other voters
     */
    void checkMembers();
}
