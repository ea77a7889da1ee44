package synod.multipaxos;

/**
 * The number of bytes that one transfer may have on its way. It grows until the bytes begin to queue up before the link, which shows as a
 * longer round trip. So a long link is full, and heartbeats on a slow one wait only briefly.
 */
public final class TransferWindow {
    private static final long MIN_BYTES = 32 << 10;
    private static final long MAX_BYTES = 32 << 20;

    /** The first window of a catch-up. A link of 10 Mbit/s carries it in a tenth of a second. */
    private static final long CATCH_UP_BYTES = 128 << 10;

    /** The time that a piece may wait in queues, besides a quarter of the round trip. */
    private static final long QUEUE_NANOS = 40_000_000L;

    /** A shorter wait does not show a queue. */
    private static final long NO_QUEUE_NANOS = 10_000_000L;

    /** The limit of the delay that counts as noise. A queue may be twice as long, which is well below the silence that ends a leader. */
    private static final long MAX_NOISE_NANOS = 200_000_000L;

    /** The noise loses this part with each piece. */
    private static final int NOISE_DECAY = 128;

    private static final int PIECES = 4;

    /** In one round trip without a queue, the window grows by at most this multiple of itself. */
    private static final int MAX_GROWTH = 3;

    /** A slow link carries this many bytes in one {@code retransmitNanos}. */
    private static final long SLOW_BYTES = 64 << 10;

    private static final int MAX_DOUBLINGS = 3;

    /** The timeout is at most this multiple of the shortest one. A measured round trip can include an outage or a pause of the receiver. */
    private static final int MAX_STRETCH = 50;

    private final long minBytes;
    private final long maxBytes;
    private final long maxPieceBytes;
    private final long retransmitNanos;

    private long bytes;

    /** The round trip without queues, as far as it is known. */
    private long emptyNanos = Long.MAX_VALUE;

    /** The recent delay that was not due to this transfer, such as the pauses of a busy server. */
    private long noiseNanos;

    /** The longest recent round trip. */
    private long longestNanos;

    /** The length of the last pieces, as far as all of them were late. */
    private long lateBytes;

    private int doublings;

    /** True until a piece of a catch-up has queued or is lost. Until then the window grows at full speed. */
    private boolean isOpening;

    /** @param retransmitNanos the shortest time after which a piece counts as lost */
    public TransferWindow(long maxBytes, long maxPieceBytes, long retransmitNanos) {
        this.maxBytes = Math.min(maxBytes, MAX_BYTES);
        this.minBytes = Math.min(maxBytes, MIN_BYTES);
        this.maxPieceBytes = maxPieceBytes;
        this.retransmitNanos = retransmitNanos;
        this.bytes = Math.min(this.maxBytes, 2 * minBytes);
    }

    /** Returns a window that fills a long link within a few round trips. */
    public static TransferWindow forCatchUp(long maxBytes, long maxPieceBytes, long retransmitNanos) {
        TransferWindow window = new TransferWindow(maxBytes, maxPieceBytes, retransmitNanos);
        window.bytes = Math.min(window.maxBytes, CATCH_UP_BYTES);
        window.isOpening = true;
        return window;
    }

    public long bytes() {
        return bytes;
    }

    /** Returns the size for the next piece. */
    public int pieceBytes() {
        // The first piece measures the empty link, so its own length must not count.
        long flightBytes = emptyNanos == Long.MAX_VALUE ? Math.min(bytes, 2 * minBytes) : bytes;
        return (int) Math.max(1, Math.min(maxPieceBytes, flightBytes / PIECES));
    }

    /** Notes the round trip of a piece that had no other one before it. A smaller window would not have shortened it. */
    public void onUnqueued(long roundTripNanos) {
        noiseNanos = Math.max(noiseNanos, Math.min(MAX_NOISE_NANOS, roundTripNanos - emptyNanos));
    }

    /** Notes that a piece has arrived, and was sent only once. */
    public void onArrived(long pieceBytes, long roundTripNanos) {
        doublings = 0;
        longestNanos = Math.max(roundTripNanos, longestNanos - longestNanos / 8);
        if (roundTripNanos < emptyNanos || (bytes == minBytes && pieceBytes <= minBytes)) {
            // The smallest window causes no queue. So a longer time is due to the path, or to other traffic.
            emptyNanos = roundTripNanos;
        }
        double target = emptyNanos + emptyNanos / 4.0 + QUEUE_NANOS + 2 * noiseNanos;
        noiseNanos -= noiseNanos / NOISE_DECAY;
        isOpening &= roundTripNanos - emptyNanos <= NO_QUEUE_NANOS;
        double growth = isOpening
                ? MAX_GROWTH
                : Math.max(-0.5, Math.min(MAX_GROWTH, 2 * (target / Math.max(1, roundTripNanos) - 1)));
        lateBytes = growth < 0 ? lateBytes + pieceBytes : 0;
        // A queue before the link delays each piece. A pause of the receiver or its disk delays only some, and needs a
        // wide window.
        if (growth >= 0 || lateBytes >= bytes) {
            bytes = Math.max(minBytes, Math.min(maxBytes, bytes + (long) (growth * Math.min(pieceBytes, bytes))));
        }
    }

    /** Notes that pieces are sent again. */
    public void onLost() {
        isOpening = false;
        doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
        bytes = Math.max(minBytes, bytes / 2);
    }

    /** Returns the time without progress after which a piece of this size counts as lost. */
    public long timeoutNanos(long pieceBytes) {
        long transferNanos = Math.min(pieceBytes / SLOW_BYTES, 50) * retransmitNanos;
        long measuredNanos = (Math.max(retransmitNanos, 2 * longestNanos) + transferNanos) << doublings;
        return Math.min(measuredNanos, MAX_STRETCH * (retransmitNanos + transferNanos));
    }
}
