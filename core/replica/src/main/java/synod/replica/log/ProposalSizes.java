package synod.replica.log;

/** Lengths of the proposals of this server, in bytes; -1 if there was none. */
public final class ProposalSizes {
    private static final long NONE = -1;

    private long last = NONE;
    private long least = NONE;
    private long most = NONE;

    /** Counts a proposal. */
    public void add(long bytes) {
        last = bytes;
        least = least == NONE ? bytes : Math.min(least, bytes);
        most = Math.max(most, bytes);
    }

    /** Returns the length of the last proposal. */
    public long last() {
        return last;
    }

    /** Returns the length of the shortest proposal. */
    public long least() {
        return least;
    }

    /** Returns the length of the longest proposal. */
    public long most() {
        return most;
    }

    /** Forgets all lengths. */
    public void reset() {
        last = NONE;
        least = NONE;
        most = NONE;
    }
}
