package synod.sim.host;

import synod.sim.time.EventQueue;

/** Virtual time and the queue of future events. */
public final class Timeline {
    private final EventQueue queue = new EventQueue();
    private long connections;

    /** Returns a number for a connection. A client can move between the ensembles that share this time. */
    public long nextConnection() {
        return ++connections;
    }

    /** Returns the virtual time in nanoseconds since the start of the run. */
    public long now() {
        return queue.now();
    }

    /** Returns the number of events, including those that have not run yet. */
    public long events() {
        return queue.completed() + queue.size();
    }

    /** Plans an action. */
    public void after(long nanos, Runnable action) {
        queue.at(queue.now() + Math.max(0, nanos), action);
    }

    /** Runs the next event if it is due by {@code until} and returns true. Otherwise advances the time to {@code until}. */
    public boolean step(long until) {
        if (queue.next() > until) {
            queue.advanceTo(until);
            return false;
        }
        queue.step();
        return true;
    }

    /** Runs all events that are due by {@code end}, and advances the time to it. */
    public void runUntil(long end) {
        while (step(end)) {
            // The condition runs the events.
        }
    }
}
