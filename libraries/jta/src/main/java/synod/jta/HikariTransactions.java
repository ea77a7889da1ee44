package synod.jta;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.XAConnection;
import javax.sql.XADataSource;

/** Creates pools of HikariCP whose connections take part in transactions. The application provides the library of HikariCP. */
public final class HikariTransactions {
    private HikariTransactions() {}

    /**
     * Registers a database, and returns a pool for it. The pool starts with its first connection, and the caller closes it. Its
     * connections follow the rules of {@link SynodTransactions#dataSource(String, XADataSource)}. Recovery opens one more connection.
     *
     * @param settings the settings of the pool, which are copied. The pool does not use their URL, driver or data source
     * @param source opens the connections, with the user and the password of the pool if it has a user
     */
    public static HikariDataSource pool(
            SynodTransactions transactions,
            String name,
            ResourceKind kind,
            XADataSource source,
            HikariConfig settings) {
        return new Pool(transactions, name, kind, source, settings);
    }

    /** A subclass, so that metrics, health checks and JMX find the pool as they find any other. */
    private static final class Pool extends HikariDataSource {
        private final EnlistingDataSource enlisting;

        Pool(
                SynodTransactions transactions,
                String name,
                ResourceKind kind,
                XADataSource source,
                HikariConfig settings) {
            settings.copyStateTo(this);
            setDataSource(new PlainConnections(source));
            RecoverableResource resource =
                    transactions.register(RecoverableResource.ofJdbc(name, kind, () -> openForRecovery(source)));
            enlisting = new EnlistingDataSource(transactions, resource, source, new Lender());
        }

        /** The first SQL of a pool can choose the role, and PostgreSQL lets only the same role finish a branch. */
        private XAConnection openForRecovery(XADataSource source) throws SQLException {
            XAConnection opened = getUsername() == null
                    ? source.getXAConnection()
                    : source.getXAConnection(getUsername(), getPassword());
            if (getConnectionInitSql() != null) {
                try (Statement statement = opened.getConnection().createStatement()) {
                    statement.execute(getConnectionInitSql());
                } catch (SQLException | RuntimeException e) {
                    RecoverableResource.close(opened::close);
                    throw e;
                }
            }
            return opened;
        }

        @Override
        public Connection getConnection() throws SQLException {
            return enlisting.getConnection();
        }

        private Connection borrow() throws SQLException {
            return super.getConnection();
        }

        @Override
        public <T> T unwrap(Class<T> type) throws SQLException {
            return type == RecoverableResource.class ? enlisting.unwrap(type) : super.unwrap(type);
        }

        @Override
        public boolean isWrapperFor(Class<?> type) throws SQLException {
            return type == RecoverableResource.class || super.isWrapperFor(type);
        }

        private final class Lender implements ConnectionSource {
            @Override
            public Physical take() throws SQLException {
                Connection pooled = borrow();
                AtomicBoolean isEvicted = new AtomicBoolean();
                AutoCloseable evict = () -> {
                    if (!isEvicted.getAndSet(true)) {
                        evictConnection(pooled);
                    }
                };
                return new Physical(
                        evict, pooled.unwrap(PlainConnections.WithXa.class).xaResource(), pooled);
            }

            /** The pool resets the settings of a connection, and judges its errors. */
            @Override
            public void giveBack(Physical connection, Wear wear) {
                RecoverableResource.close(wear == Wear.SPENT ? connection.closer() : connection.sql());
            }

            @Override
            public void close() {
                Pool.this.close();
            }
        }
    }
}
