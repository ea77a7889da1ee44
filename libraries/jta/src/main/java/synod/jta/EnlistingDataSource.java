package synod.jta;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.function.Supplier;
import javax.sql.CommonDataSource;
import org.jspecify.annotations.Nullable;

/** Gives each transaction one connection to a database. */
final class EnlistingDataSource extends DriverBackedDataSource implements ConnectionOwner {
    private final ConnectionSource connections;
    private final SynodTransactions transactions;
    private final RecoverableResource resource;

    EnlistingDataSource(
            SynodTransactions transactions,
            RecoverableResource resource,
            CommonDataSource source,
            ConnectionSource connections) {
        super(source);
        this.transactions = transactions;
        this.resource = resource;
        this.connections = connections;
    }

    @Override
    public Connection getConnection() throws SQLException {
        SynodTransaction transaction = transactions.transaction();
        if (transaction == null) {
            return held(transactions::transaction);
        }
        LentConnection.Branch branch = branchOf(transaction);
        return new ConnectionHandle(this, branch.connection(), branch, transactions::transaction).proxy;
    }

    /** Returns the branch that the connections of a transaction share, and starts it if necessary. */
    @Override
    public LentConnection.Branch branchOf(SynodTransaction transaction) throws SQLException {
        LentConnection.Branch known = knownBranch(transaction);
        if (known != null) {
            return known;
        }
        // The timeout needs the lock of the transaction, so the wait for a connection happens without it.
        LentConnection lent = new LentConnection(this, resource, connections.take(), false);
        try {
            synchronized (transaction) {
                known = knownBranch(transaction);
                return known != null ? known : lent.join(transaction);
            }
        } finally {
            // If it has joined, its branch keeps it.
            lent.close();
        }
    }

    private LentConnection.@Nullable Branch knownBranch(SynodTransaction transaction) throws SQLException {
        synchronized (transaction) {
            if (transaction.isWorking() && transaction.values().get(this) instanceof LentConnection.Branch known) {
                return known;
            }
            transaction.checkOpenForConnections();
            return null;
        }
    }

    @Override
    public void giveBack(ConnectionSource.Physical connection, ConnectionSource.Wear wear) {
        connections.giveBack(connection, wear);
    }

    /** Returns a connection that commits each statement, also if this thread has a transaction. */
    Connection withoutTransaction() throws SQLException {
        return held(() -> null);
    }

    private Connection held(Supplier<@Nullable SynodTransaction> context) throws SQLException {
        LentConnection lent = new LentConnection(this, resource, connections.take(), true);
        return new ConnectionHandle(this, lent, null, context).proxy;
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException(
                "set the user in the driver's data source, because recovery needs it too");
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return type == RecoverableResource.class ? type.cast(resource) : super.unwrap(type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type == RecoverableResource.class || super.isWrapperFor(type);
    }
}
