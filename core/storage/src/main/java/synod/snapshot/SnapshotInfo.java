package synod.snapshot;

import synod.kernel.Bytes;

/**
 * Describes a snapshot without its state.
 *
 * @param slot the last slot that the state includes
 * @param journalPosition the first position of the journal that is needed together with the snapshot. It applies only
 *     to this server and is not sent to others
 * @param length the length of the file in bytes; 0 before it is written
 * @param header the data that the writer adds to the snapshot (membership, digest); at most 32 KiB. It should contain
 *     the number of the server, because files of two servers for the same slot differ
 */
public record SnapshotInfo(long slot, long journalPosition, long length, Bytes header) {
    /** Creates the description of a snapshot that is not written yet. */
    public static SnapshotInfo of(long slot, long journalPosition, Bytes header) {
        return new SnapshotInfo(slot, journalPosition, 0, header);
    }
}
