package synod.replica.port;

import synod.kernel.Bytes;

/** Counts each request in the {@link RequestMemory} and in the {@link Throttle}, from its last byte to its reply. For the event loop only. */
public final class RequestLimits {
    private final RequestMemory memory;
    private final Throttle throttle;

    /** @param nowNanos the time from which the tokens for connect requests count */
    public RequestLimits(RequestMemory.Sizes sizes, ThrottleSettings settings, PortHost host, long nowNanos) {
        this.memory = new RequestMemory(sizes, host);
        this.throttle = new Throttle(settings, host, nowNanos);
    }

    public RequestMemory memory() {
        return memory;
    }

    public Throttle throttle() {
        return throttle;
    }

    /** Takes a complete request that the throttle {@linkplain Throttle#admits admits}. It reaches the node now or in a later turn. */
    public void onRequest(LimitedConnection connection, Bytes frame, long nowNanos) {
        memory.onRequest(connection, frame.length());
        throttle.take(connection, frame, nowNanos);
    }

    /** The node has answered a request of this length. */
    public void onAnswered(LimitedConnection connection, int length) {
        throttle.onAnswered(length);
        memory.onAnswered(connection, length);
    }

    /** The socket of a connection is closed. Call it once. */
    public void onGone(LimitedConnection connection) {
        memory.forget(connection);
        throttle.onGone(connection);
    }

    /** Passes on the requests, and reads the connections, that have room now. Call it after the replies of a turn, never from the node. */
    public void endOfTurn(long nowNanos) {
        throttle.release(nowNanos);
        memory.resume();
    }
}
