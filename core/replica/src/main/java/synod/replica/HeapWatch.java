package synod.replica;

import java.util.function.LongSupplier;

/** Follows the memory of the data, which a snapshot or the log can make larger than the heap of one server. */
public interface HeapWatch {
    /** Ignores the memory. */
    HeapWatch NONE = (bytes, finalBytes) -> {};

    /**
     * Takes the memory of the data after a block of a snapshot, a record of the journal, or a command.
     *
     * @param finalBytes estimates the memory that the data can reach; 0 if that is unknown
     * @throws synod.replica.log.UnusableStateException if the heap has no room for more
     */
    void onData(long bytes, LongSupplier finalBytes);
}
