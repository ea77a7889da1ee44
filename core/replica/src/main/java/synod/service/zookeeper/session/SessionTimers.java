package synod.service.zookeeper.session;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Timers that expire sessions. Only the leader has them, and they are not stored.
 *
 * <p>The timers have their own clock. It stops while no quorum answers the leader, and it never jumps far. A deadline is
 * rounded up to the next multiple of an interval. A session therefore expires between its timeout and one interval
 * later, never earlier.
 *
 * <p>The sessions are in a wheel of buckets, one bucket per interval. A touch only changes the deadline. When the time
 * of a bucket comes, sessions with a later deadline move to a later bucket. A touch therefore has a constant cost, and
 * a session needs 44 bytes in arrays.
 */
public final class SessionTimers {
    /** Receives sessions that have expired. */
    @FunctionalInterface
    public interface Expired {
        /** @param silentMillis time since the last sign of the session, by the clock of the timers; a lower bound */
        void onExpired(long id, long silentMillis);
    }

    private static final int BUCKETS = 1024;
    private static final int NONE = -1;
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Receives sessions one by one. */
    @FunctionalInterface
    public interface Visitor {
        /**
         * Called for one session.
         *
         * @param leftNanos remaining time on the clock of the timers; negative if the session is due to expire
         */
        void onSession(long id, long leftNanos);
    }

    private final long intervalNanos;
    private final long longestStepNanos;
    private final long graceNanos;

    private SessionIndex slots = new SessionIndex();
    private final int[] heads = new int[BUCKETS];
    private int[] after = new int[slots.capacity()];
    private int[] before = new int[slots.capacity()];
    private int[] timeouts = new int[slots.capacity()];
    /** Deadlines, in intervals since the start of the timers' clock. */
    private long[] deadlines = new long[slots.capacity()];
    /** The bucket of each session, never later than its deadline. */
    private long[] buckets = new long[slots.capacity()];

    private boolean isRunning;
    private long lastNow;
    /** The time on the timers' clock, in nanoseconds. */
    private long elapsed;
    /** The last bucket that is processed. */
    private long done;
    /** The rest of the postponements that is shorter than an interval. */
    private long unpostponedNanos;

    /**
     * Creates stopped timers without sessions.
     *
     * @param intervalNanos deadlines are rounded up to multiples of this
     * @param longestStepNanos the maximum step of the timers' clock, at least one interval. A leader that was stalled
     *     for longer therefore does not expire sessions immediately
     * @throws IllegalArgumentException when an argument is out of range
     */
    public SessionTimers(long intervalNanos, long longestStepNanos) {
        this(intervalNanos, longestStepNanos, 0);
    }

    /** @param graceNanos the time that each session gets in addition to its timeout */
    SessionTimers(long intervalNanos, long longestStepNanos, long graceNanos) {
        if (intervalNanos <= 0 || longestStepNanos < intervalNanos) {
            throw new IllegalArgumentException("an interval of " + intervalNanos + " ns, at most " + longestStepNanos
                    + " ns at once: the first must be positive and not more than the second");
        }
        this.intervalNanos = intervalNanos;
        this.longestStepNanos = longestStepNanos;
        this.graceNanos = graceNanos;
        Arrays.fill(heads, NONE);
    }

    /** Starts the timers for these sessions, each with its full timeout. */
    public void start(Sessions sessions, long now) {
        stop();
        isRunning = true;
        lastNow = now;
        for (long id : sessions.ids()) {
            add(id, sessions.timeoutMillis(id), now);
        }
    }

    /** Removes all sessions, because this server no longer leads. */
    public void stop() {
        slots = new SessionIndex();
        Arrays.fill(heads, NONE);
        isRunning = false;
        elapsed = 0;
        done = 0;
    }

    /** Stops the timers. Time that passes from now on does not count. */
    public void pause(long now) {
        elapse(now);
        isRunning = false;
    }

    /** Starts the timers again. */
    public void resume(long now) {
        if (!isRunning) {
            isRunning = true;
            lastNow = now;
        }
    }

    /** Adds a session, or changes its timeout. Restarts the timeout in both cases. */
    public void add(long id, int timeoutMillis, long now) {
        elapse(now);
        int slot = slots.find(id);
        if (slot < 0) {
            slot = slots.add(id);
            makeRoom();
        } else {
            unlink(slot);
        }
        timeouts[slot] = timeoutMillis;
        deadlines[slot] = deadlineOf(timeoutMillis);
        link(slot);
    }

    /** Removes a session. */
    public void remove(long id) {
        int slot = slots.remove(id);
        if (slot >= 0) {
            unlink(slot);
        }
    }

    /** Restarts the timeout of a session. Returns false if the session is unknown. */
    public boolean touch(long id, long now) {
        elapse(now);
        int slot = slots.find(id);
        if (slot < 0) {
            return false;
        }
        deadlines[slot] = deadlineOf(timeouts[slot]);
        return true;
    }

    /** Gives this time back to the sessions whose timeouts pass a test, unless the timers stand still anyway. */
    void postpone(long nanos, IntPredicate timeoutMillis) {
        long intervals = (unpostponedNanos + nanos) / intervalNanos;
        unpostponedNanos = (unpostponedNanos + nanos) % intervalNanos;
        for (int slot = 0; isRunning && slot < slots.bound(); slot++) {
            if (slots.id(slot) != 0 && timeoutMillis.test(timeouts[slot])) {
                long later = deadlines[slot] + intervals;
                deadlines[slot] = Math.max(deadlines[slot], Math.min(later, deadlineOf(timeouts[slot])));
            }
        }
    }

    /** Lets a session expire as if it had been silent for this time. */
    void backdate(long id, long silentMillis) {
        int slot = slots.find(id);
        if (slot >= 0) {
            unlink(slot);
            deadlines[slot] = deadlineOf((int) (timeouts[slot] - silentMillis));
            link(slot);
        }
    }

    /** Returns a lower bound of the time since the last sign of a session, or {@link Long#MAX_VALUE} if it has no timer. */
    long silentMillis(long id) {
        int slot = slots.find(id);
        return slot < 0 ? Long.MAX_VALUE : silentMillisOf(slot);
    }

    private long silentMillisOf(int slot) {
        long heardMillis = (deadlines[slot] * intervalNanos - graceNanos) / NANOS_PER_MILLI - timeouts[slot];
        return elapsed / NANOS_PER_MILLI - heardMillis;
    }

    /** Visits every session, ordered by deadline and then by id. */
    public void eachByDeadline(Visitor visitor) {
        long[][] order = new long[slots.size()][];
        int count = 0;
        for (int slot = 0; slot < slots.bound(); slot++) {
            if (slots.id(slot) != 0) {
                order[count++] = new long[] {deadlines[slot], slots.id(slot)};
            }
        }
        Arrays.sort(order, Arrays::compare);
        for (long[] each : order) {
            visitor.onSession(each[1], each[0] * intervalNanos - elapsed);
        }
    }

    /** Returns the number of sessions. */
    public int size() {
        return slots.size();
    }

    /**
     * Reports and removes every session that has expired, ordered by deadline and then by id.
     *
     * @return the number of expired sessions
     */
    public int expire(long now, Expired expired) {
        elapse(now);
        long current = elapsed / intervalNanos;
        int[] due = new int[0];
        int count = 0;
        // One turn of the wheel visits every session, however long the time was.
        for (long bucket = Math.max(done + 1, current - BUCKETS + 1); bucket <= current; bucket++) {
            int slot = heads[index(bucket)];
            while (slot != NONE) {
                int next = after[slot];
                unlink(slot);
                if (deadlines[slot] <= current) {
                    due = count == due.length ? Arrays.copyOf(due, Math.max(8, 2 * count)) : due;
                    due[count++] = slot;
                } else {
                    link(slot, current);
                }
                slot = next;
            }
        }
        done = Math.max(done, current);
        handOver(due, count, expired);
        return count;
    }

    private void handOver(int[] due, int count, Expired expired) {
        long[][] order = new long[count][];
        for (int i = 0; i < count; i++) {
            order[i] = new long[] {deadlines[due[i]], slots.id(due[i]), silentMillisOf(due[i])};
        }
        Arrays.sort(order, Arrays::compare);
        for (long[] each : order) {
            slots.remove(each[1]);
        }
        for (long[] each : order) {
            expired.onExpired(each[1], each[2]);
        }
    }

    /**
     * Returns the time of the next call of {@link #expire} that may have work, on the clock of {@code now}. Returns
     * {@link Long#MAX_VALUE} if there are no sessions or the timers are stopped.
     */
    public long deadline() {
        if (!isRunning || slots.size() == 0) {
            return Long.MAX_VALUE;
        }
        // Empty buckets need no call, but the clock must not lose time by a step that is too long.
        long last = done + longestStepNanos / intervalNanos / 2;
        long next = done + 1;
        while (next < last && heads[index(next)] == NONE) {
            next++;
        }
        return lastNow + Math.max(0, next * intervalNanos - elapsed);
    }

    private void elapse(long now) {
        if (isRunning) {
            elapsed += Math.max(0, Math.min(now - lastNow, longestStepNanos));
            lastNow = now;
        }
    }

    private long deadlineOf(int timeoutMillis) {
        long at = elapsed + timeoutMillis * NANOS_PER_MILLI + graceNanos;
        return (at + intervalNanos - 1) / intervalNanos;
    }

    private void link(int slot) {
        link(slot, Math.max(done, elapsed / intervalNanos));
    }

    /** Puts a session into the bucket of its deadline, or into the last bucket that one turn of the wheel reaches. */
    private void link(int slot, long current) {
        long bucket = Math.min(Math.max(deadlines[slot], current + 1), current + BUCKETS - 1);
        buckets[slot] = bucket;
        int head = heads[index(bucket)];
        after[slot] = head;
        before[slot] = NONE;
        if (head != NONE) {
            before[head] = slot;
        }
        heads[index(bucket)] = slot;
    }

    private void unlink(int slot) {
        if (before[slot] == NONE) {
            heads[index(buckets[slot])] = after[slot];
        } else {
            after[before[slot]] = after[slot];
        }
        if (after[slot] != NONE) {
            before[after[slot]] = before[slot];
        }
    }

    private void makeRoom() {
        int capacity = slots.capacity();
        if (capacity > timeouts.length) {
            after = Arrays.copyOf(after, capacity);
            before = Arrays.copyOf(before, capacity);
            timeouts = Arrays.copyOf(timeouts, capacity);
            deadlines = Arrays.copyOf(deadlines, capacity);
            buckets = Arrays.copyOf(buckets, capacity);
        }
    }

    private static int index(long bucket) {
        return (int) (bucket & (BUCKETS - 1));
    }
}
