package synod.jta;

import io.agroal.api.transaction.TransactionAware;
import io.agroal.api.transaction.TransactionIntegration;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import java.sql.Connection;
import java.sql.SQLException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * Lets the connections of one Agroal pool take part in transactions. The pool must use an {@code XADataSource}. The application
 * provides the library of Agroal.
 *
 * <p>Agroal cannot let a connection from before {@code begin} join, and refuses new statements on it. It reports neither {@code unwrap}
 * nor the execution of a statement. <b>So create each statement inside its transaction</b>: an older one commits alone. Do not keep an
 * object of the driver beyond its transaction. Cancel an unfinished {@code COPY} before the next statement or a {@code rollback}, or
 * the driver blocks them.
 */
public final class AgroalTransactions implements TransactionIntegration {
    private final SynodTransactions transactions;
    private final RecoverableResource resource;

    /** @param resource the database of the pool, as {@link SynodTransactions#register} has returned it */
    public AgroalTransactions(SynodTransactions transactions, RecoverableResource resource) {
        this.transactions = transactions;
        this.resource = resource;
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
            // The pool then refuses new statements in a transaction. It has no way to let this connection join one.
            connection.transactionCheckCallback(() -> working() != null);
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
        // The pool turns auto-commit off here, which PostgreSQL refuses after the start of a branch.
        connection.transactionStart();
        Pooled pooled = new Pooled(connection, transaction);
        connection.transactionCheckCallback(pooled::isInTransaction);
        try {
            transaction.enlistResource(new NamedXaResource(resource, xa, pooled));
        } catch (RollbackException | SystemException | IllegalStateException e) {
            pooled.release(false);
            throw new SQLException(e.getMessage(), LentConnection.INVALID_STATE, e);
        }
        transaction.values().put(this, connection);
    }

    /** The pool calls this only for connections that no transaction holds. */
    @Override
    public boolean disassociate(TransactionAware connection) {
        return true;
    }

    /** Recovery uses the data source of the registered resource. */
    @Override
    public void addResourceRecoveryFactory(ResourceRecoveryFactory factory) {}

    @Override
    public void removeResourceRecoveryFactory(ResourceRecoveryFactory factory) {}

    private final class Pooled implements BranchConnection {
        private final TransactionAware connection;
        private final SynodTransaction transaction;
        private final RunningCall running = new RunningCall();
        private volatile Thread lastUser = Thread.currentThread();

        Pooled(TransactionAware connection, SynodTransaction transaction) {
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
            RecoverableResource.close(connection::transactionEnd);
        }
    }
}
