package synod.jta;

import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import synod.jta.ConnectionSource.Wear;

/**
 * One use of a connection of the driver. It ends with its transaction, or when the application closes it if it began without one.
 * It has at most one branch at a time. No statement can run after the use has ended, or while its branch ends.
 *
 * <p>A thread may take the lock of this object, or {@code inUse}, while it has that of a transaction, and never the other way round.
 */
final class LentConnection {
    /** The SQL state for an invalid state of a transaction. */
    static final String INVALID_STATE = "25000";

    private final ConnectionOwner pool;
    private final RecoverableResource resource;
    private final ConnectionSource.Physical physical;
    private final ReentrantLock inUse = new ReentrantLock();
    private final RunningCall running = new RunningCall();

    /** The statements that stay open from one transaction to the next. */
    private final Set<Statement> statements = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isEnded = new AtomicBoolean();
    private volatile @Nullable Branch branch;

    /** True while the application has a connection that it has opened without a transaction. */
    private boolean isHeld;

    private volatile boolean isReusable = true;
    private volatile boolean isBroken;
    private volatile boolean isCustomized;
    private volatile boolean isExposed;
    private volatile boolean mayCopy;
    private volatile boolean hasLocalWork;

    LentConnection(
            ConnectionOwner pool, RecoverableResource resource, ConnectionSource.Physical physical, boolean isHeld) {
        this.pool = pool;
        this.resource = resource;
        this.physical = physical;
        this.isHeld = isHeld;
    }

    static SQLException notAllowed(String call) {
        return new SQLException(call + " is not allowed in a distributed transaction", INVALID_STATE);
    }

    Connection sql() {
        return physical.sql();
    }

    ResourceKind kind() {
        return resource.kind();
    }

    @Nullable
    Branch branch() {
        return branch;
    }

    /** Returns true if an object can no longer be used. Its scope is the branch with which it ends, or null. */
    boolean isClosed(@Nullable Branch scope) {
        return isEnded.get() || (scope != null && scope.isRevoked);
    }

    void checkOpen(@Nullable Branch scope) throws SQLException {
        if (isClosed(scope)) {
            throw new SQLException(
                    "the connection is closed, or its transaction has ended or passed its timeout", INVALID_STATE);
        }
    }

    /** Returns the open statements that end with a scope. */
    Set<Statement> statements(@Nullable Branch scope) {
        return scope == null ? statements : scope.ownStatements;
    }

    /** Returns true if the connection may have a setting. No other user must inherit it, and no other connection has it. */
    boolean isCustomized() {
        return isCustomized || isExposed;
    }

    void onSetting() {
        isCustomized = true;
    }

    /** Notes that the application has an object of the driver, whose calls the manager cannot stop. */
    void onExposed(Object object) {
        isExposed = true;
        if (ResourceKind.isOfPostgresDriver(object)) {
            mayCopy = true;
        }
    }

    boolean hasLocalWork() {
        return hasLocalWork;
    }

    void onLocalEnd() {
        hasLocalWork = false;
    }

    /** Returns the branch for the work of a thread with this transaction, and starts it if necessary. Null means local work. */
    @Nullable
    Branch enter(@Nullable SynodTransaction ofThread) throws SQLException {
        Branch now = branch;
        if (now == null) {
            return ofThread == null ? null : join(ofThread);
        }
        now.transaction.checkWorker(ofThread);
        return now;
    }

    /** Returns the branch of this connection in a transaction, and starts it if necessary. */
    Branch join(SynodTransaction transaction) throws SQLException {
        synchronized (transaction) {
            Branch begun;
            synchronized (this) {
                Branch now = branch;
                if (now != null) {
                    now.transaction.checkWorker(transaction);
                    return now;
                }
                transaction.checkOpenForConnections();
                boolean wasManual = leaveLocalMode();
                begun = new Branch(transaction, wasManual, enterMode(transaction.mode()));
                branch = begun;
            }
            try {
                transaction.enlistConnection(new NamedXaResource(resource, physical.xa(), begun));
            } catch (RollbackException | SystemException | IllegalStateException e) {
                begun.release(false);
                throw new SQLException(e.getMessage(), INVALID_STATE, e);
            }
            try {
                kind().onStarted(sql());
            } catch (SQLException e) {
                transaction.setRollbackOnly();
                throw e;
            }
            if (!isCustomized()) {
                transaction.values().putIfAbsent(pool, begun);
            }
            return begun;
        }
    }

    /** Returns true if auto-commit was off. Some drivers would make open local work a part of the branch. */
    private boolean leaveLocalMode() throws SQLException {
        checkOpen(null);
        if (hasLocalWork) {
            throw new SQLException(
                    "the connection has a local transaction. Commit it or roll it back before begin", INVALID_STATE);
        }
        boolean isManual = !sql().getAutoCommit();
        if (isManual) {
            sql().setAutoCommit(true);
        }
        return isManual;
    }

    /** Returns the changes. A database without XA must stay writable, because it gets the commit marker. */
    private ConnectionMode enterMode(ConnectionMode mode) throws SQLException {
        try {
            return (resource.markers() == null ? mode : new ConnectionMode(mode.isolation(), false)).applyTo(sql());
        } catch (SQLException | RuntimeException e) {
            isBroken = true;
            throw e;
        }
    }

    /** Makes a call that can change data, in a branch that {@link #enter} has returned. */
    @Nullable
    Object work(@Nullable Branch entered, Object target, Method method, Object @Nullable [] arguments)
            throws Throwable {
        if (entered != null) {
            entered.hasWork = true;
        } else if (!isEnded.get() && !sql().getAutoCommit()) {
            hasLocalWork = true;
        }
        return call(entered, target, method, arguments);
    }

    /** Calls an object of the driver, unless this branch or the present one has ended. */
    @Nullable
    Object call(@Nullable Branch scope, Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        inUse.lock();
        running.begin();
        try {
            checkOpen(scope);
            checkOpen(branch);
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            Branch now = branch;
            if (now == null) {
                // Without a transaction, no later call shows whether the connection still works.
                isReusable = false;
            } else {
                now.onFailure(cause);
            }
            throw cause;
        } finally {
            running.end();
            inUse.unlock();
        }
    }

    private void cancel() {
        isBroken = true;
        statements.forEach(statement -> RecoverableResource.close(statement::cancel));
        Branch now = branch;
        if (now != null) {
            now.ownStatements.forEach(statement -> RecoverableResource.close(statement::cancel));
        }
    }

    /** Cuts the connection, so that the database rolls back and no object of the driver can reach it. */
    void abort() {
        cancel();
        RecoverableResource.close(() -> sql().abort(Runnable::run));
        RecoverableResource.close(() -> {
            // H2 ignores abort.
            if (!sql().isClosed()) {
                physical.closer().close();
            }
        });
        if (mayCopy) {
            running.interrupt();
        }
    }

    /** Closes statements when no call is running. The caller has made new calls impossible. */
    private void closeAfterCall(Set<Statement> open, boolean cancels) {
        if (!cancels) {
            inUse.lock();
        } else if (!inUse.tryLock()) {
            cancel();
            if (!awaitEndOfCall()) {
                abort();
                inUse.lock();
            }
        }
        try {
            open.forEach(RecoverableResource::close);
            open.clear();
        } finally {
            inUse.unlock();
        }
    }

    private boolean awaitEndOfCall() {
        try {
            return inUse.tryLock(SynodTransaction.GRACE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Ends the use for the application. A branch keeps the connection until its own end. */
    void close() {
        synchronized (this) {
            isHeld = false;
            if (branch != null || isEnded.getAndSet(true)) {
                return;
            }
        }
        giveBack();
    }

    private void giveBack() {
        closeAfterCall(statements, true);
        Wear wear = isReusable && !isCustomized ? Wear.NONE : Wear.CHANGED;
        boolean isClean = !isBroken && reset(false, ConnectionMode.UNCHANGED);
        pool.giveBack(physical, isClean && !isExposed ? wear : Wear.SPENT);
    }

    /** Rolls back open local work and sets auto-commit, which a failed commit can leave off. Returns false if that fails. */
    private boolean reset(boolean isManual, ConnectionMode changes) {
        try {
            LocalConnection.rollBack(sql());
            changes.undo(sql());
            if (isManual) {
                sql().setAutoCommit(false);
            }
            return true;
        } catch (SQLException | RuntimeException e) {
            TransactionRuntime.LOG.log(Level.DEBUG, "cannot reset a connection", e);
            return false;
        }
    }

    /** The part of this use that belongs to one transaction. */
    final class Branch implements BranchConnection {
        final SynodTransaction transaction;
        private final boolean wasManual;
        private final ConnectionMode changes;
        private final Set<Statement> ownStatements = ConcurrentHashMap.newKeySet();
        private final AtomicBoolean isReleased = new AtomicBoolean();
        private volatile boolean isRevoked;
        private volatile boolean hasWork;
        private volatile boolean hasFailure;

        /** The error with which the database has rolled back the work. Later statements may run in a new local transaction. */
        private volatile @Nullable SQLException rollback;

        private Branch(SynodTransaction transaction, boolean wasManual, ConnectionMode changes) {
            this.transaction = transaction;
            this.changes = changes;
            this.wasManual = wasManual;
        }

        LentConnection connection() {
            return LentConnection.this;
        }

        boolean hasWork() {
            return hasWork;
        }

        private void onFailure(Throwable failure) {
            hasFailure = true;
            if (failure instanceof SQLException cause && SqlStates.isRollback(cause)) {
                rollback = cause;
            }
        }

        @Override
        public String mark() throws SQLException {
            SQLException cause = rollback;
            if (cause != null) {
                throw new SQLException(
                        "the database has rolled back the work: " + cause.getMessage(), cause.getSQLState(), cause);
            }
            if (isBroken) {
                throw new SQLException("the connection was aborted", INVALID_STATE);
            }
            running.begin();
            try {
                if (kind() == ResourceKind.OTHER && (hasFailure || isExposed) && ResourceKind.isPostgres(sql())) {
                    // A wrapper hides the driver. The query fails if the commit would be a silent rollback.
                    ResourceKind.POSTGRESQL.mark(sql());
                }
                return kind().mark(sql());
            } finally {
                running.end();
            }
        }

        @Override
        public void revoke(boolean isRollback) {
            isRevoked = true;
            if (isRollback && isExposed) {
                abort();
            }
            closeAfterCall(ownStatements, isRollback);
        }

        @Override
        public void abort() {
            LentConnection.this.abort();
        }

        @Override
        public void release(boolean isClean) {
            if (isReleased.getAndSet(true)) {
                return;
            }
            if (!isRevoked) {
                revoke(true);
            }
            isBroken = isBroken || !isClean || !reset(wasManual, changes);
            synchronized (LentConnection.this) {
                // After a timeout, a thread that still works for the transaction must not reach auto-commit.
                boolean goesOn = isHeld && !isBroken && !transaction.isReaped();
                isEnded.set(!goesOn);
                branch = null;
                if (goesOn) {
                    return;
                }
            }
            giveBack();
        }
    }
}
