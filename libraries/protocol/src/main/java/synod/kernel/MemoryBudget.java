package synod.kernel;

/**
 * The memory of a server. Every limit in bytes is derived from one of its {@linkplain MemoryShare shares}, or from its
 * {@linkplain #poolBytes pool}.
 *
 * @param heapBytes the part of the heap that the server may use
 * @param directBytes the part of the direct memory that the server may use
 */
public record MemoryBudget(long heapBytes, long directBytes) {
    /** The budget of a server that {@code bin/synod} starts without options. */
    public static final MemoryBudget DEFAULT = new MemoryBudget(1L << 30, 1L << 30);

    /** One request may exceed every share on its way to the tree, so it must be small compared with the whole. */
    private static final int BYTES_PER_FRAME_BYTE = 20;

    /** The smallest region of the G1 collector. An array of at least half a region has whole regions for itself. */
    private static final long REGION_BYTES = 1 << 20;

    /** The heap of a server without data and clients. */
    private static final long BASE_BYTES = 8 << 20;

    /** The copies of a request on its way to the tree. */
    private static final int COPIES_OF_FRAME = 4;

    /** The part of the heap that may be in use when everything is full. The collector needs the rest. */
    private static final int MAX_LIVE_PERCENT = 90;

    private static final int MIN_POOL_PERCENT = 35;
    private static final int MAX_POOL_PERCENT = 75;

    /** @throws IllegalArgumentException if a size is not positive */
    public MemoryBudget {
        if (heapBytes < 1 || directBytes < 1) {
            throw new IllegalArgumentException("memory must be positive, not " + heapBytes + " and " + directBytes);
        }
    }

    /** Returns the size of a share. Above the default heap, most shares grow half as fast, because the pool needs the memory more. */
    public long bytes(MemoryShare share) {
        long whole = share.pool() == MemoryShare.Pool.HEAP ? heapBytes : directBytes;
        // These limit the number of clients, and cannot borrow.
        boolean isLinear =
                share.pool() != MemoryShare.Pool.HEAP || share == MemoryShare.HTTP || share == MemoryShare.LOCK_CALLS;
        long counted = isLinear ? whole : Math.min(whole, (whole + DEFAULT.heapBytes) / 2);
        return counted / 100 * share.percent();
    }

    /**
     * Returns the heap that the shares leave for the replicated state, and for those who borrow from it.
     *
     * @param maxFrameBytes the maximum length of a request. The shares have room for requests of one MiB
     */
    public long poolBytes(int maxFrameBytes) {
        long left = heapBytes / 100 * MAX_LIVE_PERCENT - BASE_BYTES;
        for (MemoryShare share : MemoryShare.values()) {
            left -= share.pool() == MemoryShare.Pool.HEAP ? bytes(share) : 0;
        }
        left -= COPIES_OF_FRAME * Math.max(0, maxFrameBytes - REGION_BYTES);
        return Math.max(heapBytes / 100 * MIN_POOL_PERCENT, Math.min(heapBytes / 100 * MAX_POOL_PERCENT, left));
    }

    /** Returns the length of the longest request that this budget can carry. */
    public long maxFrameBytes() {
        return Math.min(heapBytes, directBytes) / BYTES_PER_FRAME_BYTE;
    }

    /** Returns the heap, and the direct memory, that a server needs for requests of this length. */
    public static long neededFor(int frameBytes) {
        return (long) frameBytes * BYTES_PER_FRAME_BYTE;
    }

    /**
     * Returns the heap that a short-lived array of this length occupies. The result is part of the replicated count of the data at
     * the second feature level, so the formula must not change.
     */
    public static long footprint(long length) {
        return length < REGION_BYTES / 2 ? length : (length + REGION_BYTES - 1) / REGION_BYTES * REGION_BYTES;
    }

    /**
     * Returns the heap for each of many arrays of this size, with regions of any size. An array does not cross the end of a region,
     * so only two of 350 KiB fit into one MiB. Another formula needs a new feature level.
     */
    public static long heapOfArray(long bytes) {
        if (bytes <= REGION_BYTES / 1024) {
            return bytes;
        }
        return bytes <= REGION_BYTES ? REGION_BYTES / (REGION_BYTES / bytes) : Long.highestOneBit(bytes - 1) * 2;
    }
}
