package synod.transactions.record;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.commit.TransactionId;
import synod.kernel.Bytes;

/** A record of the store in the journal. Positions are those of the journal; 0 means none. */
public sealed interface StoreEntry {
    /** An entry that belongs to one transaction. */
    sealed interface OfTransaction extends StoreEntry {
        /** Returns the transaction of this entry. */
        TransactionId transaction();
    }

    /**
     * A transaction changed the value of a key.
     *
     * @param before the value before the change, or null
     * @param after the value after the change, or null
     * @param prev the previous update of the transaction
     */
    record Update(
            TransactionId transaction,
            String key,
            @Nullable Bytes before,
            @Nullable Bytes after,
            long prev) implements OfTransaction {}

    /**
     * The store undid an update. This entry is never undone itself.
     *
     * @param after the restored value, or null
     * @param undoNext the next update of the transaction to undo
     */
    record Compensation(
            TransactionId transaction, String key, @Nullable Bytes after, long undoNext) implements OfTransaction {}

    /**
     * The transaction can be committed and undone after a crash. The commit protocol's record with the other participants
     * follows.
     *
     * @param prev the last update of the transaction
     * @param locks its locks, in ascending order of the keys
     */
    record Prepared(TransactionId transaction, long prev, List<Lock> locks) implements OfTransaction {}

    /** The transaction is committed. */
    record Committed(TransactionId transaction) implements OfTransaction {}

    /**
     * The store starts to undo the transaction.
     *
     * @param undoNext the first update to undo
     */
    record Aborted(TransactionId transaction, long undoNext) implements OfTransaction {}

    /** The transaction has ended here. */
    record End(TransactionId transaction) implements OfTransaction {}

    /**
     * The state of the store and of the commit protocol at one position.
     *
     * @param incarnation the incarnation of the process
     * @param transactions the transactions that have not ended
     * @param pages the state of each page
     * @param protocol records of the commit protocol that replace all earlier ones
     */
    record Checkpoint(long incarnation, List<OpenTransaction> transactions, List<PageMark> pages, List<Bytes> protocol)
            implements StoreEntry {}

    /** A lock of a transaction. */
    record Lock(String key, LockMode mode) {}

    /** State of a transaction. The position of a constant is part of the journal format. */
    enum Stage {
        /** It is working, or was working when the process crashed. */
        ACTIVE,
        /** It voted yes. */
        PREPARED,
        /** It is committed, and still has its locks. */
        COMMITTED,
        /** The store undoes its changes. */
        ABORTING
    }

    /**
     * A transaction in a checkpoint.
     *
     * @param first its first entry
     * @param prepared its prepared entry, or 0
     * @param undoNext the first update to undo if it aborts
     */
    record OpenTransaction(TransactionId transaction, Stage stage, long first, long prepared, long undoNext) {}

    /**
     * A page in a checkpoint.
     *
     * @param stored the position up to which the page file contains all changes; 0 if it was never written
     * @param dirtyFrom the first change that the page file does not contain, or 0
     */
    record PageMark(long stored, long dirtyFrom) {}
}
