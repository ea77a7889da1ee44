package synod.transactions.store;

import org.jspecify.annotations.Nullable;
import synod.commit.TransactionId;
import synod.kernel.Bytes;

/**
 * Receives the answers of the store, immediately or when a lock becomes free. Implementations must not call the store.
 */
public interface StoreListener {
    /** Answers a read after it has its lock. The value is null if the key has none. */
    void read(long request, @Nullable Bytes value);

    /** Answers a write after it has its lock. */
    void written(long request);

    /** Refuses a request, because its transaction has not begun here or has ended. */
    void refused(long request, TransactionId transaction);

    /** Reports that an older transaction needed a lock of this one, which is now aborted. A new attempt should keep its start. */
    void wounded(TransactionId transaction);
}
