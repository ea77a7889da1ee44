package synod.transactions.store;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import synod.commit.TransactionId;
import synod.kernel.Bytes;
import synod.transactions.lock.Age;
import synod.transactions.record.StoreEntry.OpenTransaction;
import synod.transactions.record.StoreEntry.Stage;

/** State of one open transaction in the store. */
final class StoreTransaction {
    /** Data to undo one update. */
    record Undo(long position, String key, @Nullable Bytes before, long prev) {}

    final TransactionId id;
    final Age age;
    Stage stage = Stage.ACTIVE;
    long first;
    long prepared;
    long concluded;
    /** Updates to undo, newest first. */
    final Deque<Undo> undo = new ArrayDeque<>();

    StoreTransaction(Age age) {
        this.id = age.transaction();
        this.age = age;
    }

    long undoNext() {
        Undo newest = undo.peek();
        return newest == null ? 0 : newest.position;
    }

    OpenTransaction checkpointed() {
        return new OpenTransaction(id, stage, first, prepared, undoNext());
    }

    /** Remembers the position of the first entry. */
    void wrote(long position) {
        if (first == 0) {
            first = position;
        }
    }
}
