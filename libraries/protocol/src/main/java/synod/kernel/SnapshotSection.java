package synod.kernel;

import java.util.function.Consumer;

/** The part of a snapshot that holds the state of one state machine. It shows the state at the moment of its creation. */
public interface SnapshotSection {
    /**
     * Writes the next slice. The state machine may apply commands between two slices.
     *
     * @param items the maximum number of items, such as znodes, in this slice
     * @param blocks receives the bytes; a block is never empty
     * @return true if the section is complete
     */
    boolean write(int items, Consumer<Bytes> blocks);

    /** Returns the length of the old versions of changed items that this section has to keep until a later slice. */
    default long waitingBytes() {
        return 0;
    }

    /** Takes back a block that was written to disk, for reuse. */
    default void release(Bytes block) {}
}
