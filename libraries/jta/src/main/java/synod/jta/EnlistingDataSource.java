package synod.jta;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.logging.Logger;
import javax.sql.CommonDataSource;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * Gives each transaction one connection to a database, and keeps idle connections for later transactions. The limit of running
 * transactions also limits the connections in transactions.
 */
final class EnlistingDataSource implements DataSource {
    private static final int IDLE_CONNECTIONS = 64;
    private static final long TRUSTED_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int CHECK_SECONDS = 5;

    /** A connection of the driver. Drivers differ in the effects of a second {@code getConnection}, so there is only one. */
    record Physical(AutoCloseable closer, XAResource xa, Connection sql) {}

    private interface Driver {
        Physical connect() throws SQLException;
    }

    private record Idle(Physical connection, long sinceNanos) {}

    private final SynodTransactions transactions;
    private final RecoverableResource resource;
    private final CommonDataSource source;
    private final Driver driver;
    private final LinkedBlockingDeque<Idle> idle = new LinkedBlockingDeque<>(IDLE_CONNECTIONS);
    private volatile boolean isClosed;

    EnlistingDataSource(SynodTransactions transactions, RecoverableResource resource, XADataSource source) {
        this(transactions, resource, source, () -> connect(source));
    }

    /** Creates the data source for a database without XA. */
    EnlistingDataSource(SynodTransactions transactions, RecoverableResource resource, MarkerTable markers) {
        this(transactions, resource, markers.database(), () -> {
            LocalConnection local = LocalConnection.open(markers);
            return new Physical(local::close, local, local.sql);
        });
    }

    private EnlistingDataSource(
            SynodTransactions transactions, RecoverableResource resource, CommonDataSource source, Driver driver) {
        this.driver = driver;
        this.transactions = transactions;
        this.resource = resource;
        this.source = source;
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
    LentConnection.Branch branchOf(SynodTransaction transaction) throws SQLException {
        synchronized (transaction) {
            if (transaction.isWorking() && transaction.values().get(this) instanceof LentConnection.Branch known) {
                return known;
            }
            transaction.checkOpenForConnections();
            LentConnection lent = new LentConnection(this, resource, take(), false);
            try {
                return lent.join(transaction);
            } catch (SQLException | RuntimeException e) {
                lent.close();
                throw e;
            }
        }
    }

    /** Returns a connection that commits each statement, also if this thread has a transaction. */
    Connection withoutTransaction() throws SQLException {
        return held(() -> null);
    }

    private Connection held(Supplier<@Nullable SynodTransaction> context) throws SQLException {
        return new ConnectionHandle(this, new LentConnection(this, resource, take(), true), null, context).proxy;
    }

    private Physical take() throws SQLException {
        for (Idle next = idle.pollFirst(); next != null; next = idle.pollFirst()) {
            if (System.nanoTime() - next.sinceNanos() < TRUSTED_NANOS
                    || next.connection().sql().isValid(CHECK_SECONDS)) {
                return next.connection();
            }
            RecoverableResource.close(next.connection().closer());
        }
        return driver.connect();
    }

    private static Physical connect(XADataSource source) throws SQLException {
        XAConnection pooled = source.getXAConnection();
        try {
            return new Physical(pooled::close, pooled.getXAResource(), pooled.getConnection());
        } catch (SQLException | RuntimeException e) {
            RecoverableResource.close(pooled::close);
            throw e;
        }
    }

    void giveBack(Physical connection, boolean isClean) {
        if (!isClean || !idle.offerFirst(new Idle(connection, System.nanoTime()))) {
            RecoverableResource.close(connection.closer());
        }
        if (isClosed) {
            close();
        }
    }

    void close() {
        isClosed = true;
        for (Idle next = idle.pollFirst(); next != null; next = idle.pollFirst()) {
            RecoverableResource.close(next.connection().closer());
        }
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException(
                "set the user in the driver's data source, because recovery needs it too");
    }

    @Override
    public @Nullable PrintWriter getLogWriter() throws SQLException {
        return source.getLogWriter();
    }

    @Override
    public void setLogWriter(PrintWriter out) throws SQLException {
        source.setLogWriter(out);
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        source.setLoginTimeout(seconds);
    }

    @Override
    public int getLoginTimeout() throws SQLException {
        return source.getLoginTimeout();
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        return source.getParentLogger();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (!isWrapperFor(type)) {
            throw new SQLException("this data source wraps no " + type.getName());
        }
        return type.cast(type.isInstance(this) ? this : source);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this) || type.isInstance(source);
    }
}
