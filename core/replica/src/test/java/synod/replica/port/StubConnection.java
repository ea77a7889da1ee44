package synod.replica.port;

/** A connection with a session that reads its replies and has no open requests. A test overrides the methods that it varies. */
abstract class StubConnection extends LimitedConnection {
    private final long number;
    private final long timeoutMillis;

    /** True while the connection waits for memory. */
    boolean waits;

    StubConnection(long number, AddressMemory address, long timeoutMillis) {
        super(address);
        this.number = number;
        this.timeoutMillis = timeoutMillis;
    }

    @Override
    public long number() {
        return number;
    }

    @Override
    public void waitForMemory(boolean waits) {
        this.waits = waits;
    }

    @Override
    public boolean isPausedByReplica() {
        return false;
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public boolean isSessionless() {
        return false;
    }

    @Override
    public long timeoutMillis() {
        return timeoutMillis;
    }

    @Override
    public int outstanding() {
        return 0;
    }

    @Override
    public long outstandingBytesAbove(int threshold) {
        return 0;
    }

    @Override
    public void closeNow() {
        throw new AssertionError("closed");
    }
}
