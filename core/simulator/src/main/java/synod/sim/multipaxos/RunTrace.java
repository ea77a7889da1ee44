package synod.sim.multipaxos;

import synod.sim.time.EventQueue;

/** Trace of a run: a digest of all events and, if a sink is set, one line of text per event. */
public final class RunTrace {
    private final TraceSink sink;
    private final EventQueue queue;
    private long hash = 0x5359_4e4f_4453_494dL;

    /** Creates the trace of a run. */
    public RunTrace(TraceSink sink, EventQueue queue) {
        this.sink = sink;
        this.queue = queue;
    }

    /** Returns true if a sink wants lines. Otherwise callers need not create them. */
    @SuppressWarnings("ReferenceEquality") // NONE is a marker.
    public boolean isEnabled() {
        return sink != TraceSink.NONE;
    }

    /** Adds an event to the digest. */
    public void mix(long what, long how) {
        hash = (hash ^ queue.now()) * 0x9e37_79b9_7f4a_7c15L;
        hash = (hash ^ what) * 0xbf58_476d_1ce4_e5b9L;
        hash = (hash ^ how) * 0x94d0_49bb_1331_11ebL;
        hash ^= hash >>> 31;
    }

    /** Adds a line of text for the sink. */
    public void line(String who, String what) {
        sink.line(queue.now(), who, what);
    }

    /** Returns the digest. */
    public long hash() {
        return hash;
    }
}
