package synod.service.zookeeper.history;

import java.util.Arrays;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;

/**
 * The long values of one block. The event loop only notes the place of each, and the thread of the log copies them, because the data in
 * the record of a znode never changes.
 */
public final class LongValues {
    /** A shorter value is cheaper to copy than to remember. */
    private static final int MIN_BYTES = 256;

    private static final int FIRST_CAPACITY = 64;

    // The records, which end with the values, and for each its place among the other bytes and its length.
    private byte[][] records = new byte[FIRST_CAPACITY][];
    private int[] positions = new int[FIRST_CAPACITY];
    private int[] lengths = new int[FIRST_CAPACITY];

    private int count;
    private int bytes;
    private int heldBytes;

    /** Appends the last bytes of a record to a block, now or in {@link #merge}. */
    void write(byte[] record, int length, ByteWriter block) {
        if (length < MIN_BYTES) {
            block.write(record, record.length - length, length);
            return;
        }
        if (count == records.length) {
            records = Arrays.copyOf(records, 4 * count);
            positions = Arrays.copyOf(positions, 4 * count);
            lengths = Arrays.copyOf(lengths, 4 * count);
        }
        records[count] = record;
        positions[count] = block.length();
        lengths[count++] = length;
        bytes += length;
        heldBytes += record.length;
    }

    /** Returns the length of the values. */
    int bytes() {
        return bytes;
    }

    /** Returns about the memory that the values keep in use. */
    public int heldBytes() {
        return heldBytes + 3 * Integer.BYTES * records.length;
    }

    /**
     * Returns a block with its values.
     *
     * @param room takes the result, if it is long enough
     */
    Bytes merge(Bytes block, byte[] room) {
        if (count == 0) {
            return block;
        }
        int length = block.length() + bytes;
        ByteWriter out = new ByteWriter(length <= room.length ? room : new byte[length]);
        int done = 0;
        for (int i = 0; i < count; i++) {
            out.write(block.array(), block.offset() + done, positions[i] - done);
            out.write(records[i], records[i].length - lengths[i], lengths[i]);
            done = positions[i];
        }
        out.write(block.array(), block.offset() + done, block.length() - done);
        return Bytes.wrap(out.array(), 0, length);
    }
}
