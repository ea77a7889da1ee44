package synod.server.gateway.stats;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.gateway.stats.OpenRequest.LateStart;

/**
 * Queue with the arrival time, the length, the kind and the path of each request in process, oldest first. The limits of the
 * gateway also limit its size.
 */
final class ArrivalTimes {
    private long[] times = new long[8];
    private int[] lengths = new int[8];
    private RequestClass[] kinds = new RequestClass[8];
    private @Nullable Bytes[] heads = new @Nullable Bytes[8];

    /** The requests that have started late, by their xids; null if there are none. */
    private @Nullable Map<Integer, LateStart> lateStarts;

    private int head;
    private int size;

    /** @param start see {@link RequestHead#shortened}; null for a request without a header */
    void add(long nanos, int length, RequestClass kind, @Nullable Bytes start) {
        if (size == times.length) {
            grow();
        }
        int place = (head + size) & (times.length - 1);
        times[place] = nanos;
        lengths[place] = length;
        heads[place] = start;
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
        @Nullable Bytes[] moreHeads = new @Nullable Bytes[2 * size];
        for (int i = 0; i < size; i++) {
            int place = (head + i) & (times.length - 1);
            moreTimes[i] = times[place];
            moreLengths[i] = lengths[place];
            moreKinds[i] = kinds[place];
            moreHeads[i] = heads[place];
        }
        times = moreTimes;
        lengths = moreLengths;
        kinds = moreKinds;
        heads = moreHeads;
        head = 0;
    }

    void onLateStart(int xid, LateStart start) {
        if (lateStarts == null) {
            lateStarts = new HashMap<>();
        }
        lateStarts.put(xid, start);
    }

    /** Returns the arrival time of the oldest request. There must be one. */
    long oldestNanos() {
        return times[head];
    }

    /** Returns the oldest request. There must be one. */
    OpenRequest oldest() {
        Bytes start = heads[head];
        return new OpenRequest(
                kinds[head],
                start == null ? Bytes.EMPTY : RequestHead.path(start),
                lengths[head],
                times[head],
                start == null || lateStarts == null ? null : lateStarts.get(RequestHead.xid(start)));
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
        Bytes start = heads[head];
        heads[head] = null;
        head = (head + 1) & (times.length - 1);
        size--;
        if (lateStarts != null) {
            if (size == 0) {
                lateStarts = null;
            } else if (start != null) {
                lateStarts.remove(RequestHead.xid(start));
            }
        }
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
