package synod.service.locks.master;

import java.util.Arrays;

/** The last handles of a session that were released or did not get their lock. A late copy of their requests must have no effect. */
final class ClosedHandles {
    private static final int MIN_KEPT = 32;
    private static final int MAX_KEPT = 1_024;

    private long[] handles = new long[0];
    private int count;
    private int oldest;

    boolean isEmpty() {
        return count == 0;
    }

    /** Returns the number of further places that the next handle asks for; 0 if it has a place or must replace the oldest one. */
    int wantedPlaces() {
        return count == handles.length && count < MAX_KEPT && oldest == 0 ? Math.max(MIN_KEPT, count) : 0;
    }

    void grow(int places) {
        handles = Arrays.copyOf(handles, count + places);
    }

    void add(long handle) {
        if (count < handles.length) {
            handles[count++] = handle;
        } else {
            handles[oldest] = handle;
            oldest = (oldest + 1) % count;
        }
    }

    boolean contains(long handle) {
        for (int i = 0; i < count; i++) {
            if (handles[i] == handle) {
                return true;
            }
        }
        return false;
    }
}
