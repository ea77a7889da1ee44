package synod.replica.log;

/** The evidence that a leader needs before it tells how far the log is. */
public enum Confirmation {
    /** Its lease is enough, if it reads with one. */
    LEASE,

    /** A quorum must answer a new round of heartbeats, which starts at once because a client waits. */
    QUORUM,

    /** A quorum must answer the next round of heartbeats, whenever that starts. */
    NEXT_ROUND
}
