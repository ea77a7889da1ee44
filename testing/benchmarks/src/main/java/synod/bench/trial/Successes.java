package synod.bench.trial;

import java.util.Arrays;

/** Times of all successful writes in ascending order, with the begin of the wait for each of them. */
final class Successes {
    private long[] begins = new long[1024];
    private long[] times = new long[1024];
    private int count;

    /**
     * Adds a successful write.
     *
     * @param since start of the client's wait
     * @param nanos time of the success; not earlier than the last one
     */
    void add(long since, long nanos) {
        if (count == times.length) {
            begins = Arrays.copyOf(begins, 2 * count);
            times = Arrays.copyOf(times, 2 * count);
        }
        begins[count] = since;
        times[count] = nanos;
        count++;
    }

    int count() {
        return count;
    }

    /**
     * Returns the longest time without a success that ends after {@code from}. It may start earlier. The last one ends at {@code
     * until} if there is no later success.
     *
     * @throws IllegalArgumentException if there is no success before {@code until}
     */
    long longestGap(long from, long until) {
        if (count == 0 || times[0] - until >= 0) {
            throw new IllegalArgumentException("no write succeeded");
        }
        long longest = 0;
        long last = times[0];
        for (int i = 1; i <= count; i++) {
            long next = i < count && times[i] - until < 0 ? times[i] : until;
            if (next - from > 0) {
                longest = Math.max(longest, next - last);
            }
            last = next;
            if (next == until) {
                break;
            }
        }
        return longest;
    }

    /**
     * Returns the longest wait of one client for one success.
     *
     * @param from waits that ended before do not count, and of the others only the part after it
     * @param to waits that began later do not count
     */
    long longestWait(long from, long to) {
        long longest = 0;
        for (int i = 0; i < count; i++) {
            longest = Math.max(longest, wait(begins[i], times[i], from, to));
        }
        return longest;
    }

    /** Returns the length of one wait by the rules of {@link #longestWait}; 0 if it does not count. */
    static long wait(long begin, long end, long from, long to) {
        if (begin - to > 0 || end - from < 0) {
            return 0;
        }
        return end - (begin - from > 0 ? begin : from);
    }
}
