package synod.jta;

import io.agroal.api.transaction.TransactionAware;
import io.agroal.api.transaction.TransactionIntegration;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * Lets the connections of one Agroal pool take part in transactions. The pool must use an {@code XADataSource}. The application
 * provides the library of Agroal.
 *
 * <p>Agroal refuses new statements on a connection from before {@code begin}, and does not report the execution of an older statement.
 * So a connection in auto-commit mode that a thread has used and not closed joins each transaction of that thread, with a branch of
 * its own. Agroal does not report {@code unwrap} either: do not keep an object of the driver beyond its transaction. Cancel an
 * unfinished {@code COPY} before the next statement or a {@code rollback}, or the driver blocks them.
 */
public final class AgroalTransactions implements TransactionIntegration {
    private final SynodTransactions transactions;
    private final RecoverableResource resource;

    /** The connections that the application has taken without a transaction. */
    private final Map<TransactionAware, Held> held = new ConcurrentHashMap<>();

    /** @param resource the database of the pool, as {@link SynodTransactions#register} has returned it */
    public AgroalTransactions(SynodTransactions transactions, RecoverableResource resource) {
        this.transactions = transactions;
        this.resource = resource;
        transactions.onEntry(transaction -> held.values().forEach(each -> each.join(transaction)));
    }

    /** Returns the transaction of this thread. One that has ended must not let statements commit one by one. */
    private @Nullable SynodTransaction working() throws SQLException {
        SynodTransaction transaction = transactions.transaction();
        if (transaction != null && !transaction.isWorking()) {
            throw new SQLException(
                    "transaction " + transaction + " has ended or passed its timeout", LentConnection.INVALID_STATE);
        }
        return transaction;
    }

    @Override
    public @Nullable TransactionAware getTransactionAware() throws SQLException {
        SynodTransaction transaction = working();
        return transaction == null
                ? null
                : (TransactionAware) transaction.values().get(this);
    }

    @Override
    public void associate(TransactionAware connection, @Nullable XAResource xa) throws SQLException {
        SynodTransaction transaction = working();
        if (transaction == null) {
            if (xa == null) {
                connection.transactionCheckCallback(() -> working() != null);
            } else {
                Held taken = new Held(connection, xa);
                held.put(connection, taken);
                connection.transactionCheckCallback(taken::isRefused);
            }
            return;
        }
        if (xa == null) {
            throw new SQLException(
                    "the pool of " + resource.name() + " has no XA. Give it the XADataSource class of the driver");
        }
        if (connection.equals(transaction.values().get(this))) {
            connection.transactionStart();
            return;
        }
        transaction.checkOpenForConnections();
        // The pool resets these settings when it gets the connection back.
        transaction.mode().applyTo((Connection) connection.getConnection());
        // The pool turns auto-commit off here, which PostgreSQL refuses after the start of a branch.
        connection.transactionStart();
        Pooled pooled = new Pooled(connection, transaction, connection::transactionEnd);
        connection.transactionCheckCallback(pooled::isInTransaction);
        try {
            transaction.enlistConnection(new NamedXaResource(resource, xa, pooled));
        } catch (RollbackException | SystemException | IllegalStateException e) {
            pooled.release(false);
            throw new SQLException(e.getMessage(), LentConnection.INVALID_STATE, e);
        }
        transaction.values().put(this, connection);
        resource.kind().onStarted(pooled.physical());
    }

    /** Returns false for a connection from before {@code begin} whose branch still needs it. */
    @Override
    public boolean disassociate(TransactionAware connection) {
        Held taken = held.remove(connection);
        return taken == null || taken.onClosed();
    }

    /** Recovery uses the data source of the registered resource. */
    @Override
    public void addResourceRecoveryFactory(ResourceRecoveryFactory factory) {}

    @Override
    public void removeResourceRecoveryFactory(ResourceRecoveryFactory factory) {}

    /** A connection from outside a transaction. The pool does not know of its branches, and so leaves it to the application. */
    private final class Held {
        private final TransactionAware connection;
        private final XAResource xa;
        private volatile @Nullable Thread user;
        private volatile @Nullable SynodTransaction joined;
        private boolean isClosed;

        Held(TransactionAware connection, XAResource xa) {
            this.connection = connection;
            this.xa = xa;
        }

        /** The pool asks this before it creates a statement. */
        boolean isRefused() throws SQLException {
            if (working() != null) {
                return true;
            }
            SynodTransaction now = joined;
            if (now != null) {
                now.checkWorker(null);
            }
            user = Thread.currentThread();
            return false;
        }

        void join(SynodTransaction transaction) {
            if (!Thread.currentThread().equals(user) || !reserve(transaction)) {
                return;
            }
            Pooled pooled = new Pooled(connection, transaction, this::onReleased);
            try {
                if (pooled.physical().getAutoCommit()) {
                    transaction.enlistConnection(new NamedXaResource(resource, xa, pooled));
                } else {
                    // Its statements commit nothing, and its local work must not become a part of the branch.
                    pooled.release(true);
                }
            } catch (SQLException | RollbackException | SystemException | IllegalStateException e) {
                TransactionRuntime.LOG.log(
                        System.Logger.Level.WARNING,
                        "closing a connection to " + resource.name() + " that cannot join transaction " + transaction,
                        e);
                held.remove(connection, this);
                pooled.abort();
                pooled.release(false);
            }
        }

        private synchronized boolean reserve(SynodTransaction transaction) {
            if (isClosed || joined != null) {
                return false;
            }
            joined = transaction;
            return true;
        }

        /** Returns true if the pool may take the connection back now. */
        synchronized boolean onClosed() {
            isClosed = true;
            return joined == null;
        }

        private void onReleased() throws SQLException {
            synchronized (this) {
                joined = null;
                if (!isClosed) {
                    return;
                }
            }
            connection.transactionEnd();
        }
    }

    private final class Pooled implements BranchConnection {
        private final TransactionAware connection;
        private final SynodTransaction transaction;
        private final AutoCloseable end;
        private final RunningCall running = new RunningCall();
        private volatile Thread lastUser = Thread.currentThread();

        Pooled(TransactionAware connection, SynodTransaction transaction, AutoCloseable end) {
            this.end = end;
            this.connection = connection;
            this.transaction = transaction;
        }

        boolean isInTransaction() throws SQLException {
            SynodTransaction ofThread = working();
            if (ofThread == null) {
                return false;
            }
            transaction.checkWorker(ofThread);
            lastUser = Thread.currentThread();
            return true;
        }

        @Override
        public String mark() throws SQLException {
            running.begin();
            try {
                return resource.kind().mark(physical());
            } finally {
                running.end();
            }
        }

        /** The wrapper of the pool refuses calls when the work of the transaction has ended. */
        private Connection physical() throws SQLException {
            return ((Connection) connection.getConnection()).unwrap(Connection.class);
        }

        @Override
        public void revoke(boolean isRollback) {
            if (isRollback && !lastUser.equals(Thread.currentThread())) {
                // The application may be in a call, and Agroal cannot wait for its end.
                abort();
            }
            connection.transactionBeforeCompletion(false);
        }

        @Override
        public void abort() {
            connection.setFlushOnly();
            RecoverableResource.close(() -> physical().abort(Runnable::run));
            if (resource.kind() == ResourceKind.POSTGRESQL) {
                running.interrupt();
            }
        }

        @Override
        public void release(boolean isClean) {
            if (!isClean) {
                connection.setFlushOnly();
            }
            RecoverableResource.close(end);
        }
    }
}
