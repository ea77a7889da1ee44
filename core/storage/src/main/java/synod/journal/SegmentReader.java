package synod.journal;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Reads a segment through a window in memory. It replaces unreadable sectors by zeros and remembers their places. */
final class SegmentReader {
    private static final int WINDOW_BYTES = 256 * 1024;
    private static final int NO_BEGIN = -1;
    private static final byte[] ZEROS = new byte[16 * 1024];

    private final DiskFile file;
    private final long size;
    private ByteBuffer window;
    private long begin = NO_BEGIN;
    private long end = NO_BEGIN;
    private long lastUnreadable = NO_BEGIN;

    SegmentReader(DiskFile file) {
        this.file = file;
        this.size = file.size();
        this.window = ByteBuffer.allocate((int) Math.max(Segment.SECTOR_BYTES, Math.min(size, WINDOW_BYTES)));
    }

    /** Returns the length of the file. */
    long size() {
        return size;
    }

    /** Returns true if an unreadable sector at or after {@code offset} was found so far. */
    boolean isUnreadableFrom(long offset) {
        return lastUnreadable != NO_BEGIN && lastUnreadable + Segment.SECTOR_BYTES > offset;
    }

    /**
     * Reads a part of the file into the window.
     *
     * @return the index of that part in {@link #window}, or -1 if the file is too short
     */
    int seek(long offset, long length) {
        if (offset + length > size) {
            return -1;
        }
        if (begin == NO_BEGIN || offset < begin || offset + length > end) {
            load(offset, (int) length);
        }
        return (int) (offset - begin);
    }

    /** Returns the number of bytes in the window that belong to the file. */
    int loaded() {
        return (int) (end - begin);
    }

    /** Returns the window; valid until the next {@link #seek}. */
    ByteBuffer window() {
        return window;
    }

    /**
     * Returns the offset of the first byte at or after {@code offset} that is not zero; the size of the file if there
     * is none.
     */
    long skipZeros(long offset) {
        long at = offset;
        while (at < size) {
            int from = seek(at, 1);
            int available = (int) (end - at);
            int found = firstOther(window.array(), from, from + available);
            if (found < from + available) {
                return at + found - from;
            }
            at += available;
        }
        return size;
    }

    private static int firstOther(byte[] array, int from, int to) {
        // Compare in long runs, because the end of a segment has millions of zeros.
        int at = from;
        while (at < to) {
            int run = Math.min(to - at, ZEROS.length);
            int mismatch = Arrays.mismatch(array, at, at + run, ZEROS, 0, run);
            if (mismatch >= 0) {
                return at + mismatch;
            }
            at += run;
        }
        return to;
    }

    private void load(long offset, int length) {
        // The window begins at a sector, so a bad sector is never read in two halves.
        long from = offset - offset % Segment.SECTOR_BYTES;
        int needed = Math.toIntExact(offset - from + length);
        if (needed > window.capacity()) {
            window = ByteBuffer.allocate(needed);
        }
        int count = (int) Math.min(window.capacity(), size - from);
        begin = NO_BEGIN;
        try {
            window.clear().limit(count);
            read(from, count);
        } catch (DiskFailureException failure) {
            loadBySector(from, count, failure);
        }
        window.clear();
        begin = from;
        end = from + count;
    }

    private void loadBySector(long from, int count, DiskFailureException failure) {
        boolean isAnyRead = false;
        for (int at = 0; at < count; at += Segment.SECTOR_BYTES) {
            int length = Math.min(Segment.SECTOR_BYTES, count - at);
            window.clear().position(at).limit(at + length);
            try {
                read(from + at, length);
                isAnyRead = true;
            } catch (DiskFailureException unreadable) {
                Arrays.fill(window.array(), at, at + length, (byte) 0);
                lastUnreadable = Math.max(lastUnreadable, from + at);
            }
        }
        if (!isAnyRead) {
            // The disk does not respond, which is not a bad sector. Do not report records as lost.
            throw failure;
        }
    }

    private void read(long from, int count) {
        int read = file.read(from, window);
        if (read < count) {
            throw new DiskFailureException(
                    "read " + read + " of " + count + " bytes at " + from + " of a segment of " + size);
        }
    }
}
