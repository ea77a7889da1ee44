package synod.sim.multipaxos;

/** Receives the readable trace of a run. */
@FunctionalInterface
public interface TraceSink {
    /** Marker for a run without a readable trace. */
    TraceSink NONE = (nanos, who, what) -> {};

    /**
     * Receives a line.
     *
     * @param nanos simulated nanoseconds since the start of the run
     * @param who a node, a client, or the cluster
     * @param what the event
     */
    void line(long nanos, String who, String what);
}
