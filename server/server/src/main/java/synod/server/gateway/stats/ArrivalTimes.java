package synod.server.gateway.stats;

/**
 * Queue with the arrival time, the length and the kind of each request in process, oldest first. The limits of the
 * gateway also limit its size.
 */
final class ArrivalTimes {
    private long[] times = new long[8];
    private int[] lengths = new int[8];
    private RequestClass[] kinds = new RequestClass[8];
    private int head;
    private int size;

    void add(long nanos, int length, RequestClass kind) {
        if (size == times.length) {
            grow();
        }
        int place = (head + size) & (times.length - 1);
        times[place] = nanos;
        lengths[place] = length;
        // Storing a reference costs a memory barrier of the garbage collector.
        if (kinds[place] != kind) {
            kinds[place] = kind;
        }
        size++;
    }

    private void grow() {
        long[] moreTimes = new long[2 * size];
        int[] moreLengths = new int[2 * size];
        RequestClass[] moreKinds = new RequestClass[2 * size];
        for (int i = 0; i < size; i++) {
            int place = (head + i) & (times.length - 1);
            moreTimes[i] = times[place];
            moreLengths[i] = lengths[place];
            moreKinds[i] = kinds[place];
        }
        times = moreTimes;
        lengths = moreLengths;
        kinds = moreKinds;
        head = 0;
    }

    int oldestBytes() {
        return size == 0 ? 0 : lengths[head];
    }

    /** Returns the kind of the oldest request. There must be one. */
    RequestClass oldestKind() {
        return kinds[head];
    }

    /** Returns the total length of the requests that are longer than {@code threshold}. */
    long bytesAbove(int threshold) {
        long sum = 0;
        for (int i = 0; i < size; i++) {
            int length = lengths[(head + i) & (times.length - 1)];
            sum += length > threshold ? length : 0;
        }
        return sum;
    }

    /** Removes the oldest request and returns its arrival time, or {@code fallback} if there is none. */
    long remove(long fallback) {
        if (size == 0) {
            return fallback;
        }
        long oldest = times[head];
        head = (head + 1) & (times.length - 1);
        size--;
        return oldest;
    }

    /** Returns the number of requests for which the queue has room without growing. */
    int capacity() {
        return times.length;
    }

    int size() {
        return size;
    }
}
