package synod.jta;

import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import synod.registry.GlobalId;
import synod.transactions.xa.XaAnswer;
import synod.transactions.xa.XaCommit;
import synod.transactions.xa.XaEvent;
import synod.transactions.xa.XaResult;

/** One transaction. Several threads may enlist resources. One thread ends it: any of the application, or a reaper after a timeout. */
final class SynodTransaction implements Transaction {
    /** The time for which an application may still use a connection that the manager cannot take away. */
    static final long GRACE_MILLIS = 5_000;

    private static final String TIMEOUT = "its timeout has passed";
    private static final String MARKED = "the application has marked it with setRollbackOnly";
    private static final long ASK_AGAIN_MILLIS = 50;
    private static final int SYNCHRONIZATIONS = 100_000;

    private enum Stage {
        WORKING,
        SYNCHRONIZING,
        INTERPOSED,
        /** The connections end their work. No branch is prepared yet. */
        ENDING,
        COMPLETING,
        REAPED,
        OVER
    }

    final SynodTransactions owner;
    private final TransactionRuntime runtime;
    private final RecoveryLoop recovery;
    private final GlobalId id;
    private final Enlistments enlistments;
    private final List<Synchronization> registered = new CopyOnWriteArrayList<>();
    private final List<Synchronization> interposed = new CopyOnWriteArrayList<>();
    private final Map<Object, Object> values = Collections.synchronizedMap(new HashMap<>());
    private final long deadlineNanos;
    private volatile @Nullable Future<?> timer;
    private volatile Stage stage = Stage.WORKING;
    private volatile int status = Status.STATUS_ACTIVE;
    private volatile boolean isReaped;
    private volatile boolean isSuspended;
    private volatile ConnectionMode mode = ConnectionMode.UNCHANGED;

    /** The thread of the application that has the right to end the transaction. */
    private @Nullable Thread ender;

    /** The first reason for a rollback. */
    private final AtomicReference<XaResult> doomed = new AtomicReference<>();

    SynodTransaction(
            SynodTransactions owner, TransactionRuntime runtime, RecoveryLoop recovery, GlobalId id, Duration timeout) {
        this.owner = owner;
        this.runtime = runtime;
        this.recovery = recovery;
        this.id = id;
        this.enlistments = new Enlistments(runtime.realm(), id);
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /** Returns false if the manager has closed meanwhile. */
    boolean startTimer() {
        try {
            timer = runtime.timers.schedule(
                    () -> runtime.reapers.execute(this::expire),
                    deadlineNanos - System.nanoTime(),
                    TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException _) {
            runtime.end(id, false);
            return false;
        }
    }

    static SystemException failure(String message, @Nullable Throwable cause) {
        return caused(new SystemException(message), cause);
    }

    private static <T extends Exception> T caused(T failure, @Nullable Throwable cause) {
        failure.initCause(cause);
        return failure;
    }

    private void doom(String reason, @Nullable Exception cause) {
        doomed.compareAndSet(null, new XaResult(XaResult.Kind.ROLLED_BACK, reason, cause));
    }

    /** Marks the transaction and rolls it back. If the application has begun to commit, it only ends blocked calls. */
    void expire() {
        doom(TIMEOUT, null);
        Enlistments reachable;
        synchronized (this) {
            awaitApplication();
            if (stage != Stage.WORKING) {
                if (stage.compareTo(Stage.COMPLETING) < 0) {
                    enlistments.abort(false);
                }
                return;
            }
            isReaped = true;
            if (enlistments.areReachable()) {
                reachable = enlistments;
                stage = Stage.REAPED;
                status = Status.STATUS_ROLLING_BACK;
            } else {
                reachable = enlistments.removeReachable();
            }
            // The application must find them closed when it learns of the rollback.
            reachable.abort(true);
        }
        if (reachable.equals(enlistments)) {
            runtime.note(XaEvent.TIMED_OUT, "transaction " + id + " rolls back");
            owner.within(this, () -> complete(() -> rollBack(TIMEOUT, null)));
            return;
        }
        runtime.note(
                XaEvent.TIMED_OUT,
                "transaction " + id
                        + " rolls back. A connection that the manager cannot close keeps its locks until the"
                        + " application calls commit or rollback");
        try {
            rollBack(reachable, TIMEOUT, null);
        } finally {
            reachable.release(recovery);
        }
    }

    /** Gives the application time to end the transaction, so that its own connections stay open. */
    private synchronized void awaitApplication() {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(GRACE_MILLIS);
        try {
            while (stage == Stage.WORKING && enlistments.haveForeign() && end - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Takes the right to end the transaction. Returns false if another thread has rolled it back for this one. */
    private synchronized boolean take(Stage next) {
        if (next == Stage.COMPLETING && stage.compareTo(Stage.ENDING) < 0) {
            doom("the application has called rollback", null);
        }
        if (stage == Stage.WORKING) {
            stage = next;
            ender = Thread.currentThread();
            isSuspended = false;
            notifyAll();
            return true;
        }
        boolean isCallback = Thread.currentThread().equals(ender) && stage != Stage.OVER;
        boolean hasLeft = !isCallback && owner.leave(this);
        if (stage == Stage.REAPED
                || (hasLeft && (status == Status.STATUS_ROLLING_BACK || status == Status.STATUS_ROLLEDBACK))) {
            doom("another thread has ended it", null);
            return false;
        }
        throw new IllegalStateException("transaction " + id + " is ending or has ended");
    }

    @Override
    public void commit()
            throws RollbackException, HeuristicMixedException, HeuristicRollbackException, SystemException {
        XaResult result = take(Stage.SYNCHRONIZING) ? completeForApplication(this::commitAll) : reasonForRollback();
        String text = "transaction " + id;
        String repair = ". Check the data, then run: synod tx forget " + runtime.realm() + " " + id;
        switch (result.kind()) {
            case COMMITTED -> {}
            case ROLLED_BACK ->
                throw caused(new RollbackException(text + " is rolled back: " + result.reason()), result.cause());
            case UNKNOWN ->
                throw caused(
                        new OutcomeUnknownException("the outcome of " + text + " is unknown: " + result.reason()),
                        result.cause());
            case HEURISTIC_MIXED ->
                throw caused(new HeuristicMixedException(text + ": " + result.reason() + repair), result.cause());
            case HEURISTIC_ROLLBACK ->
                throw caused(new HeuristicRollbackException(text + ": " + result.reason() + repair), result.cause());
        }
    }

    @Override
    public void rollback() throws SystemException {
        XaResult result =
                take(Stage.COMPLETING) ? completeForApplication(_ -> rollBack("", null)) : reasonForRollback();
        if (result.kind() != XaResult.Kind.ROLLED_BACK) {
            throw failure("transaction " + id + " did not roll back everywhere: " + result.reason(), result.cause());
        }
    }

    private XaResult reasonForRollback() {
        return Objects.requireNonNull(doomed.get());
    }

    private XaResult completeForApplication(Function<Uninterrupted, XaResult> ending) {
        try (Uninterrupted interrupt = new Uninterrupted()) {
            // Any thread may call commit, and the work of the synchronizations belongs to this transaction.
            return owner.within(
                    this,
                    () -> complete(() -> {
                        XaResult result = ending.apply(interrupt);
                        // The connections return to their pools next.
                        interrupt.hide();
                        return result;
                    }));
        } finally {
            stage = Stage.OVER;
            owner.leave(this);
        }
    }

    private XaResult complete(Supplier<XaResult> ending) {
        int outcome = Status.STATUS_UNKNOWN;
        try {
            XaResult result = ending.get();
            outcome = switch (result.kind()) {
                case COMMITTED -> Status.STATUS_COMMITTED;
                case ROLLED_BACK, HEURISTIC_ROLLBACK -> Status.STATUS_ROLLEDBACK;
                case UNKNOWN, HEURISTIC_MIXED -> Status.STATUS_UNKNOWN;
            };
            return result;
        } finally {
            Future<?> scheduled = timer;
            if (scheduled != null) {
                scheduled.cancel(false);
            }
            boolean needsRecovery = true;
            try {
                needsRecovery = enlistments.release(recovery);
            } finally {
                runtime.end(id, needsRecovery);
            }
            status = outcome;
            afterCompletion(interposed);
            afterCompletion(registered);
        }
    }

    private XaResult commitAll(Uninterrupted interrupt) {
        try {
            beforeCompletion(registered);
            stage = Stage.INTERPOSED;
            beforeCompletion(interposed);
        } catch (Exception e) {
            // Other languages also throw checked exceptions here.
            // Hibernate calls setRollbackOnly before it throws, and the exception is the better reason.
            XaResult failed = new XaResult(XaResult.Kind.ROLLED_BACK, "a synchronization has failed: " + e, e);
            doomed.updateAndGet(first -> first == null || first.reason().equals(MARKED) ? failed : first);
        } catch (Error e) {
            rollBack("", null);
            throw e;
        }
        XaResult reason = advance(Stage.ENDING);
        if (reason != null) {
            return rollBack(reason.reason(), reason.cause());
        }
        try {
            enlistments.revoke(false);
            enlistments.endForCommit();
        } catch (XAException | SQLException | RuntimeException e) {
            doom("a resource cannot end its work: " + e, e);
        }
        reason = advance(Stage.COMPLETING);
        return reason == null
                ? new XaCommit(runtime, id, enlistments.branches()).commit(new CommitTimers(interrupt))
                : rollBack(reason.reason(), reason.cause());
    }

    /** Returns the reason for a rollback, or null. */
    private synchronized @Nullable XaResult advance(Stage next) {
        stage = next;
        XaResult reason = doomed.get();
        status = reason == null ? Status.STATUS_PREPARING : Status.STATUS_ROLLING_BACK;
        return reason;
    }

    private XaResult rollBack(String reason, @Nullable Exception cause) {
        synchronized (this) {
            stage = stage == Stage.REAPED ? stage : Stage.COMPLETING;
            status = Status.STATUS_ROLLING_BACK;
        }
        return rollBack(enlistments, reason, cause);
    }

    private XaResult rollBack(Enlistments connections, String reason, @Nullable Exception cause) {
        connections.revoke(true);
        connections.endForRollback();
        return new XaCommit(runtime, id, connections.branches()).rollBack(reason, cause);
    }

    /** The list can grow meanwhile. */
    private void beforeCompletion(List<Synchronization> all) {
        for (int i = 0; i < all.size() && doomed.get() == null; i++) {
            all.get(i).beforeCompletion();
        }
    }

    private void afterCompletion(List<Synchronization> all) {
        for (Synchronization each : all) {
            try {
                each.afterCompletion(status);
            } catch (Exception | Error e) {
                // The caller must learn the outcome, and the other synchronizations return connections to their pools.
                TransactionRuntime.LOG.log(
                        Level.WARNING, "afterCompletion of transaction " + id + " has failed. The outcome stays", e);
            }
        }
    }

    private final class CommitTimers implements XaCommit.Timers {
        private final Uninterrupted interrupt;
        private long giveUpNanos;

        CommitTimers(Uninterrupted interrupt) {
            this.interrupt = interrupt;
        }

        @Override
        public boolean isExpired() {
            giveUpNanos = System.nanoTime() + runtime.settings.decisionWait().toNanos();
            return !continuesIf(isInTime());
        }

        /** In a long outage, a transaction fails at once, so that the threads and the locks of the application stay free. */
        @Override
        public boolean mayAwaitConnection() {
            return continuesIf(!runtime.isLongGone() && mayAskAgain() && isInTime());
        }

        private boolean isInTime() {
            return doomed.get() == null && System.nanoTime() - deadlineNanos <= 0;
        }

        private boolean continuesIf(boolean isAllowed) {
            status = isAllowed ? Status.STATUS_COMMITTING : Status.STATUS_ROLLING_BACK;
            return isAllowed;
        }

        /** An interrupt ends the wait for a silent ensemble, and nothing else. */
        @Override
        public boolean mayAskAgain() {
            if (interrupt.wasInterrupted()) {
                return false;
            }
            try {
                Thread.sleep(ASK_AGAIN_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
            return giveUpNanos - System.nanoTime() > 0;
        }
    }

    private void checkWorking() {
        if (stage.compareTo(Stage.ENDING) >= 0) {
            throw new IllegalStateException("transaction " + id
                    + (stage == Stage.REAPED ? " has passed its timeout" : " is ending or has ended"));
        }
    }

    /** Throws unless the transaction can still commit. */
    private void checkActive() throws RollbackException {
        XaResult reason = doomed.get();
        if (reason != null && (stage.compareTo(Stage.ENDING) < 0 || stage == Stage.REAPED)) {
            throw caused(
                    new RollbackException("transaction " + id + " can only roll back: " + reason.reason()),
                    reason.cause());
        }
        checkWorking();
    }

    /** An application may go on after {@code setRollbackOnly}, as in a local transaction. */
    private void checkActiveOrMarked() throws RollbackException {
        XaResult reason = doomed.get();
        if (reason == null || !reason.reason().equals(MARKED) || !isWorking()) {
            checkActive();
        }
    }

    /** Throws unless another connection can take part. */
    void checkOpenForConnections() throws SQLException {
        try {
            checkActiveOrMarked();
        } catch (RollbackException | IllegalStateException e) {
            throw new SQLException(e.getMessage(), LentConnection.INVALID_STATE, e);
        }
    }

    /**
     * Throws unless a thread may change data on a connection of this transaction. A thread without a transaction may, because
     * applications pass connections to workers.
     */
    void checkWorker(@Nullable SynodTransaction ofThread) throws SQLException {
        if (ofThread == null ? isSuspended : !equals(ofThread)) {
            throw new SQLException(
                    "the connection belongs to transaction " + id
                            + (ofThread == null ? ", which is suspended" : ", and this thread has " + ofThread)
                            + ". Get another connection",
                    LentConnection.INVALID_STATE);
        }
    }

    void onSuspended(boolean value) {
        isSuspended = value;
    }

    /** Returns true if the connections of the transaction can be used. That includes a transaction that must roll back. */
    boolean isWorking() {
        return stage.compareTo(Stage.ENDING) < 0 && !isReaped;
    }

    /** Returns true if a timeout has taken the connections away. */
    boolean isReaped() {
        return isReaped;
    }

    boolean isOver() {
        return stage == Stage.OVER;
    }

    @Override
    public synchronized boolean enlistResource(XAResource resource) throws RollbackException, SystemException {
        checkActive();
        return enlistConnection(resource);
    }

    /** Also enlists in a marked transaction, which Jakarta Transactions forbids for {@link #enlistResource}. */
    synchronized boolean enlistConnection(XAResource resource) throws RollbackException, SystemException {
        checkActiveOrMarked();
        if (!(resource instanceof NamedXaResource named) || !recovery.has(named.resource())) {
            doom("a resource is not registered for recovery", null);
            throw failure(
                    "recovery could not find this " + resource.getClass().getName()
                            + ". Use SynodTransactions.dataSource, or register the resource and enlist the result of its method wrap",
                    null);
        }
        try {
            enlistments.enlist(named);
            return true;
        } catch (XAException | RuntimeException e) {
            doom(named.resource().name() + " cannot start its branch: " + e, e);
            throw failure(named.resource().name() + " cannot start a branch of transaction " + id + ": " + e, e);
        }
    }

    @Override
    public synchronized boolean delistResource(XAResource resource, int flag) throws SystemException {
        checkWorking();
        if (flag != XAResource.TMSUCCESS && flag != XAResource.TMSUSPEND && flag != XAResource.TMFAIL) {
            throw new IllegalArgumentException("the flag must be TMSUCCESS, TMSUSPEND or TMFAIL, but is " + flag);
        }
        if (flag == XAResource.TMFAIL) {
            doom("a resource was delisted with TMFAIL", null);
        }
        try {
            return resource instanceof NamedXaResource named && enlistments.delist(named, flag);
        } catch (XAException e) {
            doom("a resource cannot end its work: " + e, e);
            if (new XaAnswer(e.errorCode, e).isRolledBack()) {
                return true;
            }
            throw failure("cannot delist a resource from transaction " + id + ": " + e, e);
        }
    }

    @Override
    public synchronized void registerSynchronization(Synchronization synchronization) throws RollbackException {
        checkActive();
        if (stage == Stage.INTERPOSED) {
            throw new IllegalStateException(
                    "the interposed synchronizations of transaction " + id + " are running already");
        }
        add(registered, synchronization);
    }

    synchronized void interpose(Synchronization synchronization) {
        checkWorking();
        add(interposed, synchronization);
    }

    private static void add(List<Synchronization> all, Synchronization synchronization) {
        if (all.size() == SYNCHRONIZATIONS) {
            throw new IllegalStateException("a transaction can have at most " + SYNCHRONIZATIONS + " synchronizations");
        }
        all.add(Objects.requireNonNull(synchronization));
    }

    @Override
    public synchronized void setRollbackOnly() {
        if (stage != Stage.REAPED) {
            checkWorking();
            doom(MARKED, null);
        }
    }

    @Override
    public int getStatus() {
        int now = status;
        return now == Status.STATUS_ACTIVE && doomed.get() != null ? Status.STATUS_MARKED_ROLLBACK : now;
    }

    GlobalId id() {
        return id;
    }

    ConnectionMode mode() {
        return mode;
    }

    synchronized void setMode(ConnectionMode value) {
        checkWorking();
        mode = value;
    }

    /** Returns the values that the application and the pools keep for this transaction. */
    Map<Object, Object> values() {
        return values;
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
