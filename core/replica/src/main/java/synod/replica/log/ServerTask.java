package synod.replica.log;

/**
 * Volatile work of one server that needs the time and the role of the server. All methods are called between the beginning and the
 * end of a batch of inputs.
 */
public interface ServerTask {
    /**
     * Sets the time for everything that follows.
     *
     * @param now monotonic nanoseconds; never less than before
     * @param wallMillis milliseconds since 1970 on this server's clock; may jump
     */
    void advance(long now, long wallMillis);

    /** This server has applied everything that {@link CommandLog#awaitRead} asked for. */
    void onReadable(long waiter);

    /** This server serves other clients than before. */
    void onServing(ServingMode mode);

    /** While it is held, this server must answer no client, even if it leads: another ensemble may have the same clients. */
    default void onHeld(boolean isHeld) {}

    /** This server begins to lead, or it has stopped to. The leader has duties, such as ending silent sessions. */
    void onLeading(boolean isLeading);

    /**
     * Time has passed. Due at {@link #deadline}, harmless at any other time.
     *
     * @param isFollowed true if this server leads, and answers of a quorum keep arriving. Another leader may exist, so a duty must take
     *     effect by a command that the state machine checks
     */
    void onTick(boolean isFollowed);

    /**
     * Precedes each {@link #onTick} of a server with Multi-Paxos, for the measurements that outlast a leader.
     *
     * @param isWorking true if this server is in touch with a leader that chooses slots, or is such a leader
     */
    default void measureLeader(boolean isWorking) {}

    /** Ends a batch of inputs: the gathered answers leave. */
    default void endOfBatch() {}

    /** Returns the time at which {@link #onTick} is due, in the nanoseconds of {@link #advance}. */
    long deadline();

    /**
     * A request of this service was applied, from whichever server. The task may now read its effect from the state.
     *
     * @param waiter see {@link CommandLog#waiter}
     */
    default void onApplied(long waiter) {}
}
