package synod.server.gateway;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.gateway.stats.RequestHead;
import synod.server.gateway.stats.SampleRing;
import synod.server.gateway.stats.TrafficSample;
import synod.wire.zookeeper.OpCode;

/**
 * Keeps random samples of the latest requests and watch events, without pings, for each of three periods. The
 * memory is fixed, and counting allocates nothing. For the event loop only.
 *
 * <p>A summary such as Space-Saving would need a table for each key, period and depth, and an update of each for every request. Samples
 * can be summed by any key when an operator asks. Their error is statistical, not a bound.
 */
public final class TrafficSampler {
    /** The periods in seconds. */
    public static final List<Integer> WINDOWS = List.of(10, 60, 600);

    private static final int SHORT_SAMPLES = 6_144;
    private static final int LONG_SAMPLES = 1_024;
    private static final int EVENT_HEADER_BYTES = 24;

    /** The size of the table of sampled requests without a reply. After a collision, the bytes of one reply are missing. */
    private static final int PENDING = 1_024;

    private final SampleRing[] rings = new SampleRing[WINDOWS.size()];
    private final long[] pendingKeys = new long[PENDING];

    /** One bit for each used place of the table. Most replies read only these two lines of the processor's cache. */
    private final long[] usedPlaces = new long[PENDING / Long.SIZE];

    private final int[] pendingSamples = new int[PENDING * rings.length];

    /** @param now monotonic nanoseconds */
    TrafficSampler(long now) {
        SplittableRandom random = new SplittableRandom(now);
        for (int i = 0; i < rings.length; i++) {
            rings[i] = new SampleRing(
                    i == 0 ? SHORT_SAMPLES : LONG_SAMPLES, TimeUnit.SECONDS.toNanos(WINDOWS.get(i)), now, random);
        }
    }

    /** Counts a request. Its frame has a header, and any bytes after it. */
    void onRequest(Bytes address, @Nullable String login, long session, Bytes frame, long now) {
        if (ClientConnection.intAt(frame.array(), frame.offset() + Integer.BYTES) != OpCode.PING) {
            int due = (rings[0].isDue(now) ? 1 : 0) | (rings[1].isDue(now) ? 2 : 0) | (rings[2].isDue(now) ? 4 : 0);
            if (due != 0) {
                sample(due, address, login, session, frame, now);
            }
        }
    }

    private void sample(int due, Bytes address, @Nullable String login, long session, Bytes frame, long now) {
        byte[] array = frame.array();
        int end = frame.offset() + frame.length();
        int type = ClientConnection.intAt(array, frame.offset() + Integer.BYTES);
        int pathAt = RequestHead.pathAt(frame);
        int pathLength = RequestHead.pathLength(array, pathAt, end);
        boolean mayWatch = type == OpCode.EXISTS
                || type == OpCode.GET_DATA
                || type == OpCode.GET_CHILDREN
                || type == OpCode.GET_CHILDREN2;
        // These lists have further fields after the flag of the watch.
        int flagAt = pathAt + Integer.BYTES + pathLength;
        boolean isWatchingList =
                (type == OpCode.LIST_PAGE || type == OpCode.FILTERED_LIST || type == OpCode.LIST_WITH_STAT_AND_DATA)
                        && flagAt < end
                        && array[flagAt] != 0;
        TrafficSample.Kind kind = OpCode.isWrite(type) ? TrafficSample.Kind.WRITE : TrafficSample.Kind.READ;
        if (type == OpCode.ADD_WATCH || isWatchingList || (mayWatch && array[end - 1] != 0)) {
            kind = TrafficSample.Kind.WATCH;
        }
        long key = key(session, ClientConnection.intAt(array, frame.offset()));
        int place = (int) key & (PENDING - 1);
        pendingKeys[place] = key;
        usedPlaces[place / Long.SIZE] |= 1L << place;
        for (int i = 0; i < rings.length; i++) {
            int sample = -1;
            if ((due & 1 << i) != 0) {
                sample = rings[i].add(kind, address, login, session, frame.length(), now);
                rings[i].setPath(sample, array, pathAt + Integer.BYTES, pathLength);
            }
            pendingSamples[place * rings.length + i] = sample;
        }
    }

    private static long key(long session, int xid) {
        return session * 0x9e3779b97f4a7c15L + xid;
    }

    /** Adds the length of a reply to the samples of its request, if there are any. */
    void onReply(long session, int xid, int length) {
        long key = key(session, xid);
        int place = (int) key & (PENDING - 1);
        if ((usedPlaces[place / Long.SIZE] & 1L << place) != 0 && pendingKeys[place] == key) {
            usedPlaces[place / Long.SIZE] &= ~(1L << place);
            for (int i = 0; i < rings.length; i++) {
                rings[i].addBytes(pendingSamples[place * rings.length + i], session, length);
            }
        }
    }

    /** Counts a frame that the client has not asked for, if it is a watch event. */
    void onEvent(Bytes address, @Nullable String login, long session, byte[] array, int offset, int length, long now) {
        if (length > EVENT_HEADER_BYTES) {
            for (SampleRing ring : rings) {
                if (ring.isDue(now)) {
                    int at = offset + EVENT_HEADER_BYTES;
                    int sample = ring.add(TrafficSample.Kind.EVENT, address, login, session, length, now);
                    ring.setPath(sample, array, at + Integer.BYTES, RequestHead.pathLength(array, at, offset + length));
                }
            }
        }
    }

    /**
     * Returns a copy of the samples of one of the {@link #WINDOWS}. Another thread may read it.
     *
     * @param withPaths false for empty paths, which saves three quarters of the bytes
     */
    public SampleRing copy(int windowSeconds, boolean withPaths) {
        return new SampleRing(rings[WINDOWS.indexOf(windowSeconds)], withPaths);
    }
}
