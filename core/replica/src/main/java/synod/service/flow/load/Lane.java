package synod.service.flow.load;

/** Kinds of requests. Each kind has a share of the server when all of them wait; an idle kind leaves its share to the others. */
public enum Lane {
    /** Pings, logins, the end of sessions, and the delete of an ephemeral znode by its owner, which releases locks. */
    VITAL(0),
    /** Writes and sync. */
    WRITE(50),
    /** Reads of single znodes. */
    READ(35),
    /** Reads of many znodes. */
    BULK(15),
    /** Long writes. They wait while the log has enough bytes, and short writes then pass them. */
    LONG_WRITE(15);

    /** The share compared with the others; 0 for the kind that always goes first. */
    public final int share;

    Lane(int share) {
        this.share = share;
    }
}
