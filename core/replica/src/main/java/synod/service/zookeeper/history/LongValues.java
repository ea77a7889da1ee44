package synod.service.zookeeper.history;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;

/**
 * The long values of one block. The event loop only leaves a hole for each, and the thread of the log copies them, because the data in the
 * record of a znode never changes.
 */
public final class LongValues {
    /** A shorter value is cheaper to copy than to remember. */
    private static final int MIN_BYTES = 256;

    private record Hole(int position, Bytes value) {}

    private final List<Hole> holes = new ArrayList<>();
    private int heldBytes;

    /** Appends a value to a block, now or in {@link #fill}. */
    void write(Bytes value, ByteWriter block) {
        if (value.length() < MIN_BYTES) {
            block.write(value);
        } else {
            holes.add(new Hole(block.length(), value));
            heldBytes += value.array().length;
            block.skip(value.length());
        }
    }

    /** Returns the length of the records that the values keep in memory. */
    public int heldBytes() {
        return heldBytes;
    }

    /** Copies the values into their block. */
    void fill(Bytes block) {
        for (Hole hole : holes) {
            Bytes value = hole.value;
            System.arraycopy(
                    value.array(), value.offset(), block.array(), block.offset() + hole.position, value.length());
        }
    }
}
