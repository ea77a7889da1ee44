package synod.jta;

import io.agroal.api.transaction.TransactionAware;
import io.agroal.api.transaction.TransactionIntegration;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import synod.jta.ConnectionSource.Physical;
import synod.jta.ConnectionSource.Wear;

/**
 * Lets the connections of one Agroal pool take part in transactions. The pool must use an {@code XADataSource}. The application
 * provides the library of Agroal.
 *
 * <p>The connections follow the rules of {@link SynodTransactions#dataSource(String, javax.sql.XADataSource)}, with two differences. A
 * connection from before {@code begin} joins with a branch of its own. A connection from
 * inside a transaction refuses new statements of a thread without that transaction.
 *
 * <p>Agroal has no interface that reports the execution of a statement. So this class replaces the connection of the driver in a private
 * field of Agroal while the application uses it. If that fails, the pool refuses all connections.
 */
public final class AgroalTransactions implements TransactionIntegration {
    /** The field from which Agroal takes the target of each wrapper that it gives to the application. */
    private static final ClassValue<Field> TARGET = new ClassValue<>() {
        @Override
        protected Field computeValue(Class<?> handler) {
            try {
                Field field = handler.getDeclaredField("connection");
                field.setAccessible(true);
                return field;
            } catch (NoSuchFieldException | InaccessibleObjectException e) {
                throw unreachable(e);
            }
        }
    };

    private final SynodTransactions transactions;
    private final RecoverableResource resource;

    /** The connections that the application or a branch still uses. */
    private final Map<TransactionAware, Loan> loans = new ConcurrentHashMap<>();

    /** @param resource the database of the pool, as {@link SynodTransactions#register} has returned it */
    public AgroalTransactions(SynodTransactions transactions, RecoverableResource resource) {
        this.transactions = transactions;
        this.resource = resource;
    }

    private static IllegalStateException unreachable(Exception cause) {
        return new IllegalStateException(
                "AgroalTransactions cannot watch the statements of this pool, so they could commit alone."
                        + " Use Agroal 3.3 on the class path, or HikariTransactions",
                cause);
    }

    private static Connection targetOf(TransactionAware connection) {
        try {
            return (Connection) TARGET.get(connection.getClass()).get(connection);
        } catch (IllegalAccessException e) {
            throw unreachable(e);
        }
    }

    private static void setTarget(TransactionAware connection, Connection target) {
        try {
            TARGET.get(connection.getClass()).set(connection, target);
        } catch (IllegalAccessException e) {
            throw unreachable(e);
        }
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
        if (xa == null) {
            throw new SQLException(
                    "the pool of " + resource.name() + " has no XA. Give it the XADataSource class of the driver");
        }
        SynodTransaction transaction = working();
        if (transaction == null) {
            loan(connection, xa, null).hold();
        } else if (!connection.equals(transaction.values().get(this))) {
            transaction.checkOpenForConnections();
            loan(connection, xa, transaction).enlist(transaction);
        }
    }

    private Loan loan(TransactionAware connection, XAResource xa, @Nullable SynodTransaction transaction)
            throws SQLException {
        // After the failure of an interceptor, Agroal takes a connection back without a call of this class.
        Loan former = loans.get(connection);
        Loan loan = new Loan(connection, former != null ? former.driver : targetOf(connection), xa, transaction);
        loans.put(connection, loan);
        return loan;
    }

    /** Returns false for a connection from before {@code begin} whose branch still needs it. */
    @Override
    public boolean disassociate(TransactionAware connection) {
        Loan loan = loans.remove(connection);
        return loan == null || loan.onClosed();
    }

    /** Recovery uses the data source of the registered resource. */
    @Override
    public void addResourceRecoveryFactory(ResourceRecoveryFactory factory) {}

    @Override
    public void removeResourceRecoveryFactory(ResourceRecoveryFactory factory) {}

    /** One use of a connection of the pool. The pool gets it back when neither the application nor a branch needs it. */
    private final class Loan implements ConnectionOwner {
        final Connection driver;

        private final TransactionAware connection;
        private final boolean hadAutoCommit;
        private final LentConnection lent;

        /** The transaction with which the loan ends; null if the application ends it. */
        private final @Nullable SynodTransaction scope;

        private boolean isHeld;
        private boolean isGivenBack;

        Loan(TransactionAware connection, Connection driver, XAResource xa, @Nullable SynodTransaction scope)
                throws SQLException {
            this.connection = connection;
            this.driver = driver;
            this.scope = scope;
            this.hadAutoCommit = driver.getAutoCommit();
            this.isHeld = scope == null;
            this.lent = new LentConnection(this, resource, new Physical(this::discard, xa, driver), isHeld);
        }

        private void discard() throws SQLException {
            connection.setFlushOnly();
            driver.close();
        }

        void hold() {
            setTarget(connection, new ConnectionHandle(this, lent, null, transactions::transaction).proxy);
            // If Agroal saw the transaction, it would refuse the statements that the target lets join it.
            connection.transactionCheckCallback(() -> false);
        }

        void enlist(SynodTransaction transaction) throws SQLException {
            // The timeout must not end the loan in the middle of these steps.
            synchronized (transaction) {
                try {
                    LentConnection.Branch branch = lent.join(transaction);
                    setTarget(connection, new ConnectionHandle(this, lent, branch, transactions::transaction).proxy);
                    connection.transactionStart();
                } catch (SQLException | RuntimeException e) {
                    // Otherwise Agroal would lend the connection again, although a branch may still have it.
                    if (loans.remove(connection, this)) {
                        connection.setFlushOnly();
                    }
                    lent.close();
                    throw e;
                }
                connection.transactionCheckCallback(() -> isWorker(transaction));
                transaction.values().put(AgroalTransactions.this, connection);
            }
        }

        private boolean isWorker(SynodTransaction transaction) throws SQLException {
            SynodTransaction ofThread = working();
            if (ofThread != null) {
                transaction.checkWorker(ofThread);
            }
            return ofThread != null;
        }

        @Override
        public LentConnection.Branch branchOf(SynodTransaction transaction) throws SQLException {
            return lent.join(transaction);
        }

        /** Returns true if the pool may take the connection back now. */
        boolean onClosed() {
            lent.close();
            synchronized (this) {
                isHeld = false;
                return isGivenBack;
            }
        }

        @Override
        public void giveBack(Physical physical, Wear wear) {
            // After a timeout, Agroal may be about to give the application a new wrapper of this connection.
            if (wear == Wear.SPENT || (scope != null && scope.isReaped()) || !restoreAutoCommit()) {
                RecoverableResource.close(this::discard);
            }
            RecoverableResource.close(() -> setTarget(connection, driver));
            synchronized (this) {
                isGivenBack = true;
                if (isHeld) {
                    return;
                }
            }
            loans.remove(connection, this);
            connection.transactionBeforeCompletion(false);
            RecoverableResource.close(connection::transactionEnd);
        }

        /** Agroal resets only the settings that it has seen change. */
        private boolean restoreAutoCommit() {
            try {
                if (!hadAutoCommit) {
                    driver.setAutoCommit(false);
                }
                return true;
            } catch (SQLException e) {
                TransactionRuntime.LOG.log(System.Logger.Level.DEBUG, "cannot reset a connection", e);
                return false;
            }
        }
    }
}
