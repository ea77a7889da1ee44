package synod.transactions.store;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.commit.TransactionId;
import synod.kernel.Bytes;
import synod.transactions.lock.Age;
import synod.transactions.record.StoreEntry;
import synod.transactions.record.StoreEntry.Aborted;
import synod.transactions.record.StoreEntry.Checkpoint;
import synod.transactions.record.StoreEntry.Compensation;
import synod.transactions.record.StoreEntry.End;
import synod.transactions.record.StoreEntry.OfTransaction;
import synod.transactions.record.StoreEntry.OpenTransaction;
import synod.transactions.record.StoreEntry.PageMark;
import synod.transactions.record.StoreEntry.Prepared;
import synod.transactions.record.StoreEntry.Stage;
import synod.transactions.record.StoreEntry.Update;
import synod.transactions.record.StoreJournal;
import synod.transactions.record.UnreadableStoreException;

/** Restores the pages from the journal, and undoes changes without an outcome. These are the three passes of ARIES. */
final class StoreRecovery {
    /** State of a transaction that has not ended. */
    private static final class Trace {
        Stage stage = Stage.ACTIVE;
        long first;
        long prepared;
        long undoNext;
    }

    private final StoreJournal journal;
    private final NavigableMap<Long, StoreEntry> entries;
    private final StorePages pages;
    private final TreeMap<TransactionId, Trace> traces = new TreeMap<>();

    StoreRecovery(StoreJournal journal, NavigableMap<Long, StoreEntry> entries, StorePages pages) {
        this.journal = journal;
        this.entries = entries;
        this.pages = pages;
    }

    /** Runs the recovery. Returns the transactions that are prepared, or committed and not ended. */
    List<StoreTransaction> run() {
        analyse();
        redo();
        undo();
        List<StoreTransaction> works = new ArrayList<>();
        traces.forEach((id, trace) -> works.add(work(id, trace)));
        return works;
    }

    // ---- analysis

    private void analyse() {
        Checkpoint newest = null;
        long at = 0;
        for (Map.Entry<Long, StoreEntry> each : entries.descendingMap().entrySet()) {
            if (each.getValue() instanceof Checkpoint checkpoint) {
                newest = checkpoint;
                at = each.getKey();
                break;
            }
        }
        if (newest == null && journal.first() > 1) {
            throw new UnreadableStoreException("the journal starts at " + journal.first() + " without a checkpoint");
        }
        List<PageMark> marks = newest == null ? List.of() : newest.pages();
        if (newest != null) {
            if (marks.size() != pages.size()) {
                throw new IllegalArgumentException(
                        "the store has " + marks.size() + " pages, but the settings say " + pages.size());
            }
            newest.transactions().forEach(this::takeUp);
            requireKept(newest);
        }
        pages.check(marks, journal.last());
        entries.tailMap(at, false).forEach((position, entry) -> {
            if (entry instanceof OfTransaction own) {
                follow(position, own);
            }
        });
    }

    private void takeUp(OpenTransaction checkpointed) {
        Trace trace = new Trace();
        trace.stage = checkpointed.stage();
        trace.first = checkpointed.first();
        trace.prepared = checkpointed.prepared();
        trace.undoNext = checkpointed.undoNext();
        traces.put(checkpointed.transaction(), trace);
    }

    /** W8: checks that the journal contains all records that the recovery needs. */
    private void requireKept(Checkpoint checkpoint) {
        long needed = Long.MAX_VALUE;
        for (OpenTransaction checkpointed : checkpoint.transactions()) {
            needed = checkpointed.first() > 0 ? Math.min(needed, checkpointed.first()) : needed;
        }
        for (PageMark page : checkpoint.pages()) {
            needed = page.dirtyFrom() > 0 ? Math.min(needed, page.dirtyFrom()) : needed;
        }
        if (needed < journal.first()) {
            throw new UnreadableStoreException(
                    "record " + needed + " is missing: the journal starts at " + journal.first());
        }
    }

    private void follow(long position, OfTransaction entry) {
        TransactionId id = entry.transaction();
        if (entry instanceof StoreEntry.End) {
            traces.remove(id);
            return;
        }
        Trace trace = traces.computeIfAbsent(id, absent -> new Trace());
        if (trace.first == 0) {
            trace.first = position;
        }
        switch (entry) {
            case Update _ -> trace.undoNext = position;
            case Compensation compensation -> {
                trace.stage = Stage.ABORTING;
                trace.undoNext = compensation.undoNext();
            }
            case Prepared _ -> {
                trace.stage = Stage.PREPARED;
                trace.prepared = position;
            }
            case StoreEntry.Committed _ -> trace.stage = Stage.COMMITTED;
            case Aborted aborted -> {
                trace.stage = Stage.ABORTING;
                trace.undoNext = aborted.undoNext();
            }
            case End _ -> throw new IllegalArgumentException("not an entry of an open transaction: " + entry);
        }
    }

    // ---- redo

    /** W3: repeats all changes that the pages do not contain yet, including those without an outcome. */
    private void redo() {
        entries.forEach((position, entry) -> {
            switch (entry) {
                case Update update -> redo(position, update);
                case Compensation compensation -> {
                    if (position > pages.changed(compensation.key())) {
                        pages.put(compensation.key(), compensation.after(), position);
                    }
                }
                case Prepared _, StoreEntry.Committed _, Aborted _, End _, Checkpoint _ -> {
                    // They change no value.
                }
            }
        });
    }

    private void redo(long position, Update update) {
        if (position <= pages.changed(update.key())) {
            return;
        }
        Bytes now = pages.value(update.key());
        if (!Objects.equals(now, update.before())) {
            throw new UnreadableStoreException("record " + position + " changed \"" + update.key() + "\" from "
                    + update.before() + ", but the page contains " + now);
        }
        pages.put(update.key(), update.after(), position);
    }

    // ---- undo

    /** Undoes all transactions without an outcome, newest change first. Each step writes a record with the next step. */
    private void undo() {
        TreeMap<Long, TransactionId> next = new TreeMap<>();
        for (Map.Entry<TransactionId, Trace> each : List.copyOf(traces.entrySet())) {
            Trace trace = each.getValue();
            if (trace.stage == Stage.ACTIVE) {
                journal.append(new Aborted(each.getKey(), trace.undoNext));
                trace.stage = Stage.ABORTING;
            }
            if (trace.stage == Stage.ABORTING) {
                proceed(each.getKey(), trace.undoNext, next);
            }
        }
        while (!next.isEmpty()) {
            Map.Entry<Long, TransactionId> newest = next.pollLastEntry();
            Update update = update(newest.getKey(), newest.getValue());
            long position = journal.append(
                    new Compensation(update.transaction(), update.key(), update.before(), update.prev()));
            pages.put(update.key(), update.before(), position);
            proceed(newest.getValue(), update.prev(), next);
        }
    }

    private void proceed(TransactionId id, long undoNext, Map<Long, TransactionId> next) {
        if (undoNext == 0) {
            journal.append(new End(id));
            traces.remove(id);
        } else {
            next.put(undoNext, id);
        }
    }

    private Update update(long position, TransactionId id) {
        if (entries.get(position) instanceof Update update
                && update.transaction().equals(id)) {
            return update;
        }
        throw new UnreadableStoreException(
                "record " + position + " is not an update of " + id + ", and its undo data is missing");
    }

    // ---- result

    private StoreTransaction work(TransactionId id, Trace trace) {
        StoreTransaction work = new StoreTransaction(new Age(Long.MIN_VALUE, id));
        work.stage = trace.stage;
        work.first = trace.first;
        work.prepared = trace.prepared;
        Deque<StoreTransaction.Undo> newestFirst = new ArrayDeque<>();
        for (long position = trace.stage == Stage.PREPARED ? trace.undoNext : 0; position != 0; ) {
            Update update = update(position, id);
            newestFirst.addLast(new StoreTransaction.Undo(position, update.key(), update.before(), update.prev()));
            position = update.prev();
        }
        work.undo.addAll(newestFirst);
        return work;
    }

    /** Returns the prepared entry at {@code position}, or null. */
    @Nullable
    Prepared prepared(long position) {
        return entries.get(position) instanceof Prepared prepared ? prepared : null;
    }
}
