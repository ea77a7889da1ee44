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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import synod.registry.GlobalId;
import synod.transactions.xa.XaAnswer;
import synod.transactions.xa.XaCommit;
import synod.transactions.xa.XaEvent;
import synod.transactions.xa.XaResult;

/** One transaction. Several threads may enlist resources. One thread ends it: the application's, or a reaper after a timeout. */
final class SynodTransaction implements Transaction {
    /** The time for which an application may still use a connection that the manager cannot take away. */
    static final long GRACE_MILLIS = 5_000;

    private static final long ASK_AGAIN_MILLIS = 50;
    private static final int SYNCHRONIZATIONS = 100_000;

    private enum Stage {
        WORKING,
        SYNCHRONIZING,
        INTERPOSED,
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

    void startTimer() {
        timer = runtime.timers.schedule(
                () -> runtime.reapers.execute(this::expire), deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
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

    /** Marks the transaction, and rolls it back unless the application has begun to end it. */
    void expire() {
        doom("its timeout has passed", null);
        try {
            synchronized (this) {
                long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(GRACE_MILLIS);
                while (stage == Stage.WORKING && !enlistments.areRevocable() && end - System.nanoTime() > 0) {
                    TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
                }
                if (stage != Stage.WORKING) {
                    return;
                }
                stage = Stage.REAPED;
                status = Status.STATUS_ROLLING_BACK;
            }
            runtime.note(XaEvent.TIMED_OUT, "transaction " + id + " rolls back");
            complete(() -> rollBack("its timeout has passed", null));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Takes the right to end the transaction. Returns false if a reaper has it. */
    private synchronized boolean take(Stage next) {
        if (stage == Stage.REAPED) {
            return false;
        }
        if (stage != Stage.WORKING) {
            throw new IllegalStateException("transaction " + id + " is ending or has ended");
        }
        stage = next;
        notifyAll();
        return true;
    }

    @Override
    public void commit()
            throws RollbackException, HeuristicMixedException, HeuristicRollbackException, SystemException {
        XaResult result = take(Stage.SYNCHRONIZING) ? completeForApplication(this::commitAll) : leaveReaped();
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
        XaResult result = take(Stage.COMPLETING) ? completeForApplication(() -> rollBack("", null)) : leaveReaped();
        if (result.kind() != XaResult.Kind.ROLLED_BACK) {
            throw failure("transaction " + id + " did not roll back everywhere: " + result.reason(), result.cause());
        }
    }

    private XaResult leaveReaped() {
        owner.leave(this);
        return Objects.requireNonNull(doomed.get());
    }

    private XaResult completeForApplication(Supplier<XaResult> ending) {
        try {
            return complete(ending);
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

    private XaResult commitAll() {
        try {
            beforeCompletion(registered);
            stage = Stage.INTERPOSED;
            beforeCompletion(interposed);
        } catch (RuntimeException e) {
            doom("a synchronization has failed: " + e, e);
        } catch (Error e) {
            rollBack("", null);
            throw e;
        }
        XaResult reason = beginCompletion();
        if (reason != null) {
            return rollBack(reason.reason(), reason.cause());
        }
        try {
            enlistments.endForCommit();
        } catch (XAException | SQLException | RuntimeException e) {
            return rollBack("a resource cannot end its work: " + e, e);
        }
        enlistments.revoke();
        return new XaCommit(runtime, id, enlistments.branches()).commit(new CommitTimers());
    }

    /** Returns the reason for a rollback, or null. */
    private synchronized @Nullable XaResult beginCompletion() {
        stage = Stage.COMPLETING;
        XaResult reason = doomed.get();
        status = reason == null ? Status.STATUS_PREPARING : Status.STATUS_ROLLING_BACK;
        return reason;
    }

    private XaResult rollBack(String reason, @Nullable Exception cause) {
        synchronized (this) {
            stage = stage == Stage.REAPED ? stage : Stage.COMPLETING;
            status = Status.STATUS_ROLLING_BACK;
        }
        enlistments.revoke();
        enlistments.endForRollback();
        return new XaCommit(runtime, id, enlistments.branches()).rollBack(reason, cause);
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
            } catch (RuntimeException e) {
                TransactionRuntime.LOG.log(
                        Level.WARNING, "afterCompletion of transaction " + id + " has failed. The outcome stays", e);
            }
        }
    }

    private final class CommitTimers implements XaCommit.Timers {
        private long giveUpNanos;

        @Override
        public boolean isExpired() {
            giveUpNanos = System.nanoTime() + runtime.settings.decisionWait().toNanos();
            boolean isExpired = doomed.get() != null || System.nanoTime() - deadlineNanos > 0;
            status = isExpired ? Status.STATUS_ROLLING_BACK : Status.STATUS_COMMITTING;
            return isExpired;
        }

        @Override
        public boolean mayAskAgain() {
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
        if (stage.compareTo(Stage.COMPLETING) >= 0) {
            throw new IllegalStateException("transaction " + id
                    + (stage == Stage.REAPED ? " has passed its timeout" : " is ending or has ended"));
        }
    }

    /** Throws unless the transaction can still commit. */
    void checkActive() throws RollbackException {
        XaResult reason = doomed.get();
        if (reason != null && stage != Stage.COMPLETING && stage != Stage.OVER) {
            throw caused(
                    new RollbackException("transaction " + id + " can only roll back: " + reason.reason()),
                    reason.cause());
        }
        checkWorking();
    }

    /** Returns true if the connections of the transaction can be used. That includes a transaction that must roll back. */
    boolean isWorking() {
        return stage.compareTo(Stage.COMPLETING) < 0;
    }

    boolean isReaped() {
        return stage == Stage.REAPED;
    }

    boolean isOver() {
        return stage == Stage.OVER;
    }

    @Override
    public synchronized boolean enlistResource(XAResource resource) throws RollbackException, SystemException {
        checkActive();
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
            doom("the application has marked it with setRollbackOnly", null);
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

    /** Returns the values that the application and the pools keep for this transaction. */
    Map<Object, Object> values() {
        return values;
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
