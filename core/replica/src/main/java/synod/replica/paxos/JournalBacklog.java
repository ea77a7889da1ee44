package synod.replica.paxos;

/**
 * Counts the bytes of the records that wait for the disk. It keeps two sums instead of one number for each record, so the
 * count can include durable records of the older sum.
 */
final class JournalBacklog {
    /** The older sum ends with the record at this position. */
    private long olderUpTo;

    private long olderBytes;
    private long newerBytes;

    void add(int bytes) {
        newerBytes += bytes;
    }

    /** @param persisted the position of the last record that was added */
    void onDurable(long durable, long persisted) {
        if (durable >= olderUpTo) {
            olderBytes = durable >= persisted ? 0 : newerBytes;
            olderUpTo = persisted;
            newerBytes = 0;
        }
    }

    long bytes() {
        return olderBytes + newerBytes;
    }
}
