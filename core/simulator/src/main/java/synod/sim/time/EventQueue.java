package synod.sim.time;

import java.util.Arrays;

/**
 * Queue of future events, ordered by time. Events with the same time run in the order in which they were added. It is a binary
 * heap in plain arrays, because one run adds millions of events.
 */
public final class EventQueue {
    private long[] times = new long[1024];
    private long[] orders = new long[1024];
    private Runnable[] actions = new Runnable[1024];
    private int size;
    private long added;
    private long completed;
    private long now;

    /** Returns the current virtual time, in nanoseconds since the start of the run. */
    public long now() {
        return now;
    }

    /** Returns the number of events that have run. */
    public long completed() {
        return completed;
    }

    /** Returns the number of events that have not run yet. */
    public int size() {
        return size;
    }

    /** Adds an event. If {@code time} is in the past, the event runs at the current time. */
    public void at(long time, Runnable action) {
        if (size == times.length) {
            times = Arrays.copyOf(times, size * 2);
            orders = Arrays.copyOf(orders, size * 2);
            actions = Arrays.copyOf(actions, size * 2);
        }
        int hole = size++;
        long when = Math.max(time, now);
        long order = added++;
        while (hole > 0) {
            int parent = (hole - 1) >>> 1;
            if (times[parent] <= when) {
                break;
            }
            move(parent, hole);
            hole = parent;
        }
        set(hole, when, order, action);
    }

    /** Returns the time of the next event, or {@link Long#MAX_VALUE} if there is none. */
    public long next() {
        return size == 0 ? Long.MAX_VALUE : times[0];
    }

    /** Advances the time to the next event and runs it. */
    public void step() {
        now = times[0];
        Runnable action = actions[0];
        removeFirst();
        completed++;
        action.run();
    }

    /** Advances the time without running an event: at most to the time of the next one. */
    public void advanceTo(long time) {
        now = Math.max(now, Math.min(time, next()));
    }

    private void removeFirst() {
        size--;
        long time = times[size];
        long order = orders[size];
        Runnable last = actions[size];
        actions[size] = EventQueue::nothing;
        if (size == 0) {
            return;
        }
        int hole = 0;
        while (true) {
            int child = 2 * hole + 1;
            if (child >= size) {
                break;
            }
            if (child + 1 < size && isBefore(child + 1, times[child], orders[child])) {
                child++;
            }
            if (!isBefore(child, time, order)) {
                break;
            }
            move(child, hole);
            hole = child;
        }
        set(hole, time, order, last);
    }

    private static void nothing() {
        // Replaces events that have run, so that the garbage collector can free them.
    }

    private boolean isBefore(int index, long time, long order) {
        return times[index] < time || (times[index] == time && orders[index] < order);
    }

    private void move(int from, int to) {
        times[to] = times[from];
        orders[to] = orders[from];
        actions[to] = actions[from];
    }

    private void set(int index, long time, long order, Runnable action) {
        times[index] = time;
        orders[index] = order;
        actions[index] = action;
    }
}
