package synod.replica.port;

/** A connection of a client, as {@link RequestLimits} sees it. It is a class so that the counts need no lookup for each request. */
public abstract class LimitedConnection {
    /** Enough for hours of pings. A client that sends requests faster than it reads their replies has to wait. */
    private static final int READ_BYTES_BEHIND_BACKLOG = 64 << 10;

    final AddressMemory addressMemory;

    /** The requests in process and the reservation. */
    long requestBytes;

    /** The start of a frame without a reservation. */
    int partialBytes;

    /** The bytes that were read since the connection was last writable. */
    private int bytesBehindBacklog;

    protected LimitedConnection(AddressMemory addressMemory) {
        this.addressMemory = addressMemory;
    }

    /** Returns the number by which the node knows this connection. */
    public abstract long number();

    /** Stops or resumes reading, because there is no memory for further requests of this connection. */
    public abstract void waitForMemory(boolean waits);

    /** Returns true while the node has too many requests of this connection. */
    public abstract boolean isPausedByReplica();

    /** Returns false while too many bytes wait to be sent. */
    public abstract boolean isWritable();

    /** Counts the bytes of a read, for {@link #isPausedForOutput}. */
    protected final void countRead(int bytes) {
        bytesBehindBacklog = isWritable() ? 0 : Math.min(READ_BYTES_BEHIND_BACKLOG, bytesBehindBacklog + bytes);
    }

    /** Returns true while the connection must not be read, because its client keeps sending although it has a backlog. */
    public final boolean isPausedForOutput() {
        return bytesBehindBacklog >= READ_BYTES_BEHIND_BACKLOG && !isWritable();
    }

    /** Returns true if the client has no session yet. */
    public abstract boolean isSessionless();

    /** Returns the timeout of the session; 0 if there is none yet. */
    public abstract long timeoutMillis();

    /** Returns the number of requests without a reply. */
    public abstract int outstanding();

    /** Returns the total length of the requests without a reply that are longer than a threshold. */
    public abstract long outstandingBytesAbove(int threshold);

    /** Closes the connection without its remaining replies, and calls {@link RequestMemory#forget}. */
    public abstract void closeNow();
}
