package synod.transactions;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction;
import synod.commit.CommitAction.Conclude;
import synod.commit.CommitAction.Report;
import synod.commit.CommitProcess;
import synod.commit.CommitRule;
import synod.commit.Event;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.journal.Disk;
import synod.journal.DiskFailureException;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.kernel.Outbox;
import synod.transactions.protocol.CommitProtocol;
import synod.transactions.record.LockMode;
import synod.transactions.record.StoreJournal;
import synod.transactions.record.StoreRule;
import synod.transactions.record.UnreadableStoreException;
import synod.transactions.store.Store;
import synod.transactions.store.StoreListener;
import synod.transactions.store.StoreSettings;

/**
 * Participant with a store: a commit process, a transactional store, and one journal for both. The caller passes events to it,
 * and then calls {@link #flush}, which runs one fsync and then performs the waiting effects. Not thread-safe.
 *
 * @param <M> the protocol's messages
 * @param <R> its records
 */
public final class Participant<M, R> {
    /**
     * Identity of a participant.
     *
     * @param self the number of the process
     * @param store settings of the store
     * @param isKnown true if the participant has run before, so that an empty disk means lost data
     */
    public record Identity(NodeId self, StoreSettings store, boolean isKnown) {}

    private final Identity identity;
    private final CommitProtocol<M, R> protocol;
    private final ParticipantPort<M> port;
    private final StoreJournal journal;
    private final Store store;
    private final boolean hasLostJournal;
    private final long incarnation;
    private final CommitProcess<M, R> process;
    private final Deque<Event<M>> inbox = new ArrayDeque<>();
    private final Outbox outbox = new Outbox(0);
    private final Deque<TransactionId> wounded = new ArrayDeque<>();
    private long checkpointAt;
    private @Nullable RuntimeException failure;

    private Participant(
            Identity identity, Disk disk, CommitProtocol<M, R> protocol, ParticipantPort<M> port, long now) {
        this.identity = identity;
        this.protocol = protocol;
        this.port = port;
        StoreJournal.Contents contents = StoreJournal.open(disk, identity.store.journal(), port);
        this.journal = contents.journal();
        this.hasLostJournal = journal.last() == 0 && (identity.isKnown || Store.isStored(disk));
        // Without the journal the pages are useless, so they are not loaded.
        this.store = Store.restore(
                disk, hasLostJournal ? 0 : identity.store.pages(), journal, contents.entries(), new StoreEvents());
        this.incarnation = contents.incarnation() + 1;
        List<R> records = new ArrayList<>();
        for (Bytes bytes : contents.protocol()) {
            records.add(decode(protocol, bytes));
        }
        this.process = protocol.restore(identity.self, incarnation, records, now);
        if (!hasLostJournal) {
            recover();
        }
    }

    /**
     * Opens a participant. This undoes changes without an outcome, restores the locks of prepared transactions, and writes the
     * new incarnation.
     *
     * @param now monotonic nanoseconds of its clock
     * @throws synod.transactions.record.UnreadableStoreException if the data is damaged (W5); the process must not answer
     *     any messages then
     * @throws DiskFailureException if the disk fails
     */
    public static <M, R> Participant<M, R> open(
            Identity identity, Disk disk, CommitProtocol<M, R> protocol, ParticipantPort<M> port, long now) {
        return new Participant<>(identity, disk, protocol, port, now);
    }

    private static <R> R decode(CommitProtocol<?, R> protocol, Bytes bytes) {
        try {
            return protocol.decodeRecord(bytes);
        } catch (MalformedBytesException malformed) {
            throw new UnreadableStoreException(
                    "a record of the commit protocol is malformed: " + malformed.getMessage());
        }
    }

    private void recover() {
        for (TransactionId transaction : process.inDoubt()) {
            if (!store.prepared().contains(transaction)) {
                throw CommitRule.T1.broken(transaction + " is in doubt, but its undo and redo data is missing");
            }
        }
        Map<TransactionId, Outcome> concluded = process.concluded();
        for (TransactionId transaction : store.prepared()) {
            if (concluded.get(transaction) == Outcome.COMMITTED) {
                store.commit(transaction);
            } else if (!process.inDoubt().contains(transaction)) {
                // It is aborted, or there is no prepared record of the protocol, and so no yes vote was sent.
                store.abort(transaction);
            }
        }
        journal.appendIncarnation(incarnation);
        journal.fsync();
        concluded.forEach((transaction, outcome) -> {
            if (outcome == Outcome.COMMITTED) {
                store.finish(transaction);
            }
        });
        checkpointAt = journal.last() + identity.store.checkpointEvery();
    }

    // ---- events

    /**
     * Begins the local part of a transaction.
     *
     * @param start value that the application chose at the first attempt; see {@link synod.transactions.lock.Age}
     * @return false if this participant has lost its journal (W9)
     */
    public boolean join(long now, TransactionId transaction, long start) {
        requireRunning();
        if (hasLostJournal) {
            return false;
        }
        store.begin(transaction, start);
        step(now, new Event.Joined<>(transaction));
        return true;
    }

    /** See {@link Store#read}. */
    public void read(long now, TransactionId transaction, String key, long request) {
        requireRunning();
        runOrStop(() -> {
            store.read(transaction, key, request);
            abandonWounded(now);
        });
    }

    /** See {@link Store#write}. */
    public void write(long now, TransactionId transaction, String key, @Nullable Bytes value, long request) {
        requireRunning();
        runOrStop(() -> {
            store.write(transaction, key, value, request);
            abandonWounded(now);
        });
    }

    /** Handles a message. */
    public void receive(long now, NodeId from, M message) {
        requireRunning();
        if (hasLostJournal) {
            // Do not even answer "unknown": the sender could understand "aborted".
            port.note(new JournalLost(from));
        } else {
            step(now, new Event.Received<>(from, message));
        }
    }

    /** Handles another event: a request of the application, a tick, or a report of the failure detector. */
    public void happen(long now, Event<M> event) {
        requireRunning();
        if (!hasLostJournal) {
            step(now, event);
        }
    }

    /** Returns the time of the next tick. */
    public long deadline() {
        return hasLostJournal ? Long.MAX_VALUE : process.deadline();
    }

    /**
     * Runs an fsync if an effect waits for it, and then performs the waiting effects. Also writes pages and a checkpoint when
     * they are due.
     *
     * @throws DiskFailureException if the disk fails; the waiting effects are never performed (W6)
     */
    public void flush(long now) {
        requireRunning();
        runOrStop(() -> {
            while (outbox.size() > 0) {
                if (outbox.lastPosition() > journal.forced()) {
                    journal.fsync();
                }
                performWaiting(now);
            }
            if (journal.last() >= checkpointAt && !hasLostJournal) {
                checkpoint();
            }
        });
    }

    /** Writes half of the pages, those with the oldest changes first, and then a checkpoint. */
    public void checkpoint() {
        requireRunning();
        store.storePages((identity.store.pages() + 1) / 2);
        List<Bytes> retained = new ArrayList<>();
        for (R record : process.retained()) {
            retained.add(protocol.encodeRecord(record));
        }
        store.checkpoint(incarnation, List.copyOf(retained));
        checkpointAt = journal.last() + identity.store.checkpointEvery();
    }

    /**
     * Prepares the disk of a participant that has lost its journal for a new start (W9). The operator must first make sure that
     * no coordinator relies on its old promises. It then starts as an unknown participant.
     */
    public static void readmit(Disk disk) {
        Store.drop(disk);
    }

    /** Makes all records durable and closes the files. */
    public void close() {
        journal.close();
    }

    // ---- steps

    private void step(long now, Event<M> event) {
        inbox.add(event);
        runOrStop(() -> drain(now));
    }

    /** Runs work after whose failure the participant must stop. A wrong argument of the caller is no such failure. */
    private void runOrStop(Runnable work) {
        try {
            work.run();
        } catch (IllegalArgumentException | IllegalStateException callers) {
            throw callers;
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        }
    }

    private void drain(long now) {
        while (!inbox.isEmpty()) {
            process.step(now, inbox.remove(), new StepEffects());
        }
    }

    private void abandonWounded(long now) {
        while (!wounded.isEmpty()) {
            step(now, new Event.Abandon<>(wounded.remove()));
        }
    }

    private void performWaiting(long now) {
        outbox.onDurable(journal.forced());
        abandonWounded(now);
        drain(now);
    }

    private void perform(CommitAction action) {
        switch (action) {
            case Conclude conclude -> conclude(conclude);
            case Report report -> port.report(action.transaction(), report.result());
            case CommitAction.PrepareResource _, CommitAction.Enlisted _, CommitAction.Closed _ ->
                throw new IllegalStateException("not a waiting action: " + action);
        }
    }

    private void dispatch(NodeId to, M message) {
        if (to.equals(identity.self)) {
            inbox.add(new Event.Received<>(to, message));
        } else {
            port.send(to, message);
        }
    }

    private void conclude(Conclude conclude) {
        TransactionId transaction = conclude.transaction();
        if (conclude.outcome() == Outcome.ABORTED) {
            store.abort(transaction);
        } else {
            store.commit(transaction);
            // With presumed commit the record may not be durable yet: the protocol needs no fsync, but the release of
            // the
            // locks does. One fsync is enough for all transactions that are concluded by then.
            if (store.awaitsFsync(transaction)) {
                journal.fsync();
            }
            store.finish(transaction);
        }
    }

    /** Effects of a step. */
    private final class StepEffects implements Effects<M, R, CommitAction> {
        @Override
        public void persist(R record) {
            TransactionId transaction = protocol.transaction(record);
            journal.append(transaction, protocol.encodeRecord(record), Objects.requireNonNull(record));
            if (protocol.conclusion(record) == Outcome.COMMITTED) {
                store.commit(transaction);
            }
        }

        @Override
        public void send(NodeId to, M message) {
            outbox.hold(journal.last(), () -> dispatch(to, message));
        }

        @Override
        public void sendAhead(NodeId to, M message) {
            dispatch(to, message);
        }

        @Override
        public void deliver(long position, CommitAction action) {
            switch (action) {
                case CommitAction.PrepareResource _ -> {
                    // Perform it now: it has no effect outside this process.
                    Vote vote = store.prepare(action.transaction(), protocol.allowsReadOnlyVotes());
                    inbox.add(new Event.Voted<>(action.transaction(), vote));
                }
                case Conclude _, Report _ -> outbox.hold(journal.last(), () -> perform(action));
                case CommitAction.Enlisted _, CommitAction.Closed _ ->
                    throw new IllegalStateException("a participant with a store has no open transactions: " + action);
            }
        }

        @Override
        public void note(Note note) {
            port.note(note);
        }
    }

    /** Passes the answers of the store on, and aborts wounded transactions in the protocol too. */
    private final class StoreEvents implements StoreListener {
        @Override
        public void read(long request, @Nullable Bytes value) {
            port.read(request, value);
        }

        @Override
        public void written(long request) {
            port.written(request);
        }

        @Override
        public void refused(long request, TransactionId transaction) {
            port.refused(request, transaction);
        }

        @Override
        public void wounded(TransactionId transaction) {
            wounded.add(transaction);
            port.wounded(transaction);
        }
    }

    private void requireRunning() {
        if (failure != null) {
            throw new DiskFailureException(StoreRule.W6.id() + ": " + StoreRule.W6.sentence(), failure);
        }
    }

    // ---- state

    /** Returns true if this participant has lost its journal and is not readmitted (W9). */
    public boolean hasLostJournal() {
        return hasLostJournal;
    }

    /** Returns the number of this incarnation, which is part of the transaction ids of this origin. */
    public long incarnation() {
        return incarnation;
    }

    /** Returns the transactions with a yes vote and without a known outcome. */
    public List<TransactionId> inDoubt() {
        return process.inDoubt();
    }

    /** Returns true if {@code transaction} has not ended in the store. */
    public boolean isOpen(TransactionId transaction) {
        return store.isOpen(transaction);
    }

    /** Returns the locks of {@code transaction}. */
    public Map<String, LockMode> locked(TransactionId transaction) {
        return store.locked(transaction);
    }

    /** Returns all keys with their values, including changes of open transactions. For inspection only. */
    public Map<String, Bytes> values() {
        return store.values();
    }

    /** Describes the state of the protocol for people. */
    public List<String> view() {
        return process.view();
    }
}
