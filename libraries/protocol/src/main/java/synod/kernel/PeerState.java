package synod.kernel;

/** The way in which a replica follows the log. The first of these that applies is its state. */
public enum PeerState {
    /** It is not heard, or it does not hear the replica that judges it. */
    SILENT,
    /** Its disk is full or hangs. It still answers heartbeats, but it cannot promise or accept. */
    UNABLE_TO_WRITE,
    /** Its disk is full, and it lives on the space that its journal has taken in advance. It can fail at any write. */
    OUT_OF_SPACE,
    /** It lacks slots that its sources no longer have, and fetches a snapshot. */
    FROM_SNAPSHOT,
    /** It lacks chosen slots, and gets them in pages. */
    FROM_JOURNAL,
    /** It takes the proposals of the leader as they come. */
    REPLICATING;

    /** Returns true if the ensemble cannot rely on the disk of the replica. */
    public boolean hasBadDisk() {
        return this == UNABLE_TO_WRITE || this == OUT_OF_SPACE;
    }
}
