package synod.transactions.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.journal.Disk;
import synod.kernel.Bytes;
import synod.transactions.lock.Age;
import synod.transactions.lock.KeyLocks;
import synod.transactions.record.LockMode;
import synod.transactions.record.StoreEntry;
import synod.transactions.record.StoreEntry.Aborted;
import synod.transactions.record.StoreEntry.Checkpoint;
import synod.transactions.record.StoreEntry.Committed;
import synod.transactions.record.StoreEntry.Compensation;
import synod.transactions.record.StoreEntry.End;
import synod.transactions.record.StoreEntry.Lock;
import synod.transactions.record.StoreEntry.OpenTransaction;
import synod.transactions.record.StoreEntry.PageMark;
import synod.transactions.record.StoreEntry.Prepared;
import synod.transactions.record.StoreEntry.Stage;
import synod.transactions.record.StoreEntry.Update;
import synod.transactions.record.StoreJournal;
import synod.transactions.record.StoreRule;
import synod.transactions.record.UnreadableStoreException;

/**
 * Transactional key-value store. Its changes are durable after the next fsync of the journal, and the caller must not
 * publish them earlier. Not thread-safe.
 */
public final class Store {
    /** Maximum length of a key in characters. */
    public static final int MAX_KEY_CHARS = 1024;

    /** Maximum length of a value in bytes. */
    public static final int MAX_VALUE_BYTES = 32 * 1024;

    private record LockRequest(
            TransactionId transaction,
            String key,
            LockMode mode,
            @Nullable Bytes value) {}

    private final StoreJournal journal;
    private final StorePages pages;
    private final StoreListener listener;
    private final KeyLocks locks = new KeyLocks();
    private final TreeMap<TransactionId, StoreTransaction> works = new TreeMap<>();
    private final TreeMap<Long, LockRequest> waiting = new TreeMap<>();

    private Store(StoreJournal journal, StorePages pages, StoreListener listener) {
        this.journal = journal;
        this.pages = pages;
        this.listener = listener;
    }

    /** Returns true if the disk contains pages of an earlier incarnation. */
    public static boolean isStored(Disk disk) {
        return StorePages.isStored(disk);
    }

    /** Deletes the pages of an earlier incarnation. */
    public static void drop(Disk disk) {
        StorePages.drop(disk);
    }

    /**
     * Restores a store from its pages and its journal. It undoes changes without an outcome (W3) and restores the locks of
     * prepared transactions (W4).
     *
     * @param entries the records of the store by position
     * @throws UnreadableStoreException if pages and journal do not match (W5)
     */
    public static Store restore(
            Disk disk,
            int pages,
            StoreJournal journal,
            NavigableMap<Long, StoreEntry> entries,
            StoreListener listener) {
        Store store = new Store(journal, StorePages.load(disk, pages), listener);
        StoreRecovery recovery = new StoreRecovery(journal, entries, store.pages);
        for (StoreTransaction work : recovery.run()) {
            store.works.put(work.id, work);
            if (work.stage == Stage.PREPARED) {
                Prepared prepared = recovery.prepared(work.prepared);
                if (prepared == null) {
                    throw new UnreadableStoreException("the prepared record of " + work.id + " is missing");
                }
                for (Lock lock : prepared.locks()) {
                    store.locks.restore(work.id, lock.key(), lock.mode());
                }
            } else {
                store.finish(work.id);
            }
        }
        return store;
    }

    // ---- work

    /**
     * Begins the local part of a transaction.
     *
     * @param start the first field of its {@link Age}
     * @throws IllegalStateException if it has already begun
     */
    public void begin(TransactionId transaction, long start) {
        if (works.putIfAbsent(transaction, new StoreTransaction(new Age(start, transaction))) != null) {
            throw new IllegalStateException(transaction + " has already begun");
        }
    }

    /** Reads a key. The listener receives the answer with the number {@code request}, now or later. */
    public void read(TransactionId transaction, String key, long request) {
        want(new LockRequest(transaction, key, LockMode.SHARED, null), request);
    }

    /** Changes or deletes a key. The listener receives the answer with the number {@code request}, now or later. */
    public void write(TransactionId transaction, String key, @Nullable Bytes value, long request) {
        if (value != null && value.length() > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException(
                    "a value of " + value.length() + " bytes is too long: the maximum is " + MAX_VALUE_BYTES);
        }
        want(new LockRequest(transaction, key, LockMode.EXCLUSIVE, value), request);
    }

    private void want(LockRequest wanted, long request) {
        if (wanted.key.length() > MAX_KEY_CHARS) {
            throw new IllegalArgumentException(
                    "a key of " + wanted.key.length() + " characters is too long: the maximum is " + MAX_KEY_CHARS);
        }
        StoreTransaction work = works.get(wanted.transaction);
        if (work == null || work.stage != Stage.ACTIVE) {
            listener.refused(request, wanted.transaction);
            return;
        }
        KeyLocks.Answer answer = locks.request(work.age, wanted.key, wanted.mode, request);
        if (answer.isGranted()) {
            grant(wanted, request);
            return;
        }
        waiting.put(request, wanted);
        for (TransactionId victim : answer.victims()) {
            wound(victim);
        }
    }

    private void wound(TransactionId victim) {
        StoreTransaction work = works.get(victim);
        if (work == null) {
            return;
        }
        if (work.stage != Stage.ACTIVE) {
            throw StoreRule.W7.broken(victim + " is " + work.stage + " and must not be wounded");
        }
        abort(victim);
        listener.wounded(victim);
    }

    private void grant(LockRequest wanted, long request) {
        if (wanted.mode == LockMode.SHARED) {
            listener.read(request, pages.value(wanted.key));
            return;
        }
        StoreTransaction work = Objects.requireNonNull(works.get(wanted.transaction));
        Bytes before = pages.value(wanted.key);
        long prev = work.undoNext();
        long position = journal.append(new Update(work.id, wanted.key, before, wanted.value, prev));
        work.wrote(position);
        work.undo.push(new StoreTransaction.Undo(position, wanted.key, before, prev));
        pages.put(wanted.key, wanted.value, position);
        listener.written(request);
    }

    // ---- prepare, commit and abort

    /**
     * Writes that the transaction is prepared. The caller may send the yes vote after the next fsync (W2).
     *
     * @param allowsReadOnly true if a transaction without changes may release its locks and vote {@link Vote#READ_ONLY}
     * @return the vote; {@link Vote#NO} if the transaction has ended here
     */
    public Vote prepare(TransactionId transaction, boolean allowsReadOnly) {
        StoreTransaction work = works.get(transaction);
        if (work == null || work.stage != Stage.ACTIVE || locks.isWaiting(transaction)) {
            return Vote.NO;
        }
        if (allowsReadOnly && work.first == 0) {
            works.remove(transaction);
            release(transaction);
            return Vote.READ_ONLY;
        }
        List<Lock> held = new ArrayList<>();
        locks.held(transaction).forEach((key, mode) -> held.add(new Lock(key, mode)));
        long position = journal.append(new Prepared(transaction, work.undoNext(), List.copyOf(held)));
        work.wrote(position);
        work.prepared = position;
        work.stage = Stage.PREPARED;
        locks.prepared(transaction);
        return Vote.YES;
    }

    /**
     * Writes that the transaction is committed. It keeps its locks until {@link #finish}. This has no effect if it is already
     * committed or has ended here.
     */
    public void commit(TransactionId transaction) {
        StoreTransaction work = works.get(transaction);
        if (work == null || work.stage == Stage.COMMITTED) {
            return;
        }
        if (work.stage == Stage.ABORTING) {
            throw StoreRule.W3.broken(transaction + " is being undone and cannot be committed");
        }
        work.concluded = journal.append(new Committed(transaction));
        work.wrote(work.concluded);
        work.stage = Stage.COMMITTED;
    }

    /**
     * Releases the locks of a transaction whose commit is durable (W2). This has no effect if it has ended here.
     *
     * @throws synod.kernel.InvariantViolationException if its commit is not durable
     */
    public void finish(TransactionId transaction) {
        StoreTransaction work = works.get(transaction);
        if (work == null) {
            return;
        }
        if (work.stage != Stage.COMMITTED || work.concluded > journal.forced()) {
            throw StoreRule.W2.broken(
                    transaction + " is " + work.stage + ", and the journal is durable up to " + journal.forced());
        }
        journal.append(new End(transaction));
        works.remove(transaction);
        release(transaction);
    }

    /**
     * Undoes a transaction and releases its locks. This has no effect if it has ended here.
     *
     * @throws synod.kernel.InvariantViolationException if it is committed
     */
    public void abort(TransactionId transaction) {
        StoreTransaction work = works.get(transaction);
        if (work == null) {
            return;
        }
        if (work.stage == Stage.COMMITTED) {
            throw StoreRule.W3.broken(transaction + " is committed and cannot be undone");
        }
        if (work.first > 0) {
            journal.append(new Aborted(transaction, work.undoNext()));
            work.stage = Stage.ABORTING;
            while (!work.undo.isEmpty()) {
                undoOne(work);
            }
            journal.append(new End(transaction));
        }
        works.remove(transaction);
        release(transaction);
    }

    private void undoOne(StoreTransaction work) {
        StoreTransaction.Undo newest = work.undo.pop();
        long position = journal.append(new Compensation(work.id, newest.key(), newest.before(), newest.prev()));
        pages.put(newest.key(), newest.before(), position);
    }

    private void release(TransactionId transaction) {
        locks.release(transaction).forEach((request, isRemoved) -> {
            LockRequest wanted = Objects.requireNonNull(waiting.remove(request));
            if (isRemoved) {
                listener.refused(request, wanted.transaction);
            } else {
                grant(wanted, request);
            }
        });
    }

    // ---- checkpoints

    /** Writes the {@code count} pages with the oldest changes, including changes of open transactions. */
    public void storePages(int count) {
        pages.store(count, journal);
    }

    /**
     * Writes a checkpoint, and removes journal files that a restart will not need (W8).
     *
     * @param incarnation the incarnation of the process
     * @param protocol records of the commit protocol that replace all earlier ones
     */
    public void checkpoint(long incarnation, List<Bytes> protocol) {
        List<OpenTransaction> open = new ArrayList<>();
        for (StoreTransaction work : works.values()) {
            if (work.first > 0) {
                open.add(work.checkpointed());
            }
        }
        List<PageMark> marks = pages.marks();
        long needed = journal.append(new Checkpoint(incarnation, List.copyOf(open), marks, protocol));
        journal.fsync();
        for (OpenTransaction checkpointed : open) {
            needed = Math.min(needed, checkpointed.first());
        }
        for (PageMark page : marks) {
            needed = page.dirtyFrom() > 0 ? Math.min(needed, page.dirtyFrom()) : needed;
        }
        journal.trimBelow(needed);
    }

    // ---- state

    /** Returns true if {@code transaction} has not ended here. */
    public boolean isOpen(TransactionId transaction) {
        return works.containsKey(transaction);
    }

    /** Returns true if the commit of {@code transaction} is not durable yet, so that {@link #finish} must wait. */
    public boolean awaitsFsync(TransactionId transaction) {
        StoreTransaction work = works.get(transaction);
        return work != null && work.concluded > journal.forced();
    }

    /** Returns the prepared transactions. */
    public List<TransactionId> prepared() {
        List<TransactionId> prepared = new ArrayList<>();
        for (StoreTransaction work : works.values()) {
            if (work.stage == Stage.PREPARED) {
                prepared.add(work.id);
            }
        }
        return prepared;
    }

    /** Returns the locks of {@code transaction}. */
    public Map<String, LockMode> locked(TransactionId transaction) {
        return locks.held(transaction);
    }

    /** Returns all keys with their values, including changes of open transactions. For inspection only. */
    public Map<String, Bytes> values() {
        return pages.values();
    }
}
