package synod.jta;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import synod.registry.GlobalId;
import synod.transactions.xa.BranchXid;

/** Runs a branch as a local transaction of a database without XA. Its {@code prepare} inserts the commit marker. */
final class LocalConnection implements XAResource {
    private interface Work {
        void run() throws SQLException;
    }

    private static final int CHECK_SECONDS = 5;

    final Connection sql;

    private final MarkerTable markers;

    /** The catalog and the schema in which recovery looks for markers. */
    private final String home;

    private volatile boolean hasMarker;

    private LocalConnection(Connection sql, MarkerTable markers) throws SQLException {
        this.sql = sql;
        this.markers = markers;
        this.home = place();
        markers.fingerprint.learn(sql, home);
    }

    static LocalConnection open(MarkerTable markers) throws SQLException {
        Connection sql = markers.database().getConnection();
        try {
            return new LocalConnection(sql, markers);
        } catch (SQLException | RuntimeException e) {
            RecoverableResource.close(sql);
            throw e;
        }
    }

    private String place() throws SQLException {
        return Stream.of(sql.getCatalog(), sql.getSchema())
                .filter(Objects::nonNull)
                .collect(Collectors.joining("."));
    }

    private static void call(Work work) throws XAException {
        try {
            work.run();
        } catch (SQLException e) {
            throw RecoverableResource.unavailable(e);
        }
    }

    private static GlobalId id(Xid xid) {
        return ((BranchXid) xid).id();
    }

    /** Rolls back. If that fails, it cuts the connection, because some drivers and pools commit when it is closed or reset. */
    static void rollBack(Connection connection) throws SQLException {
        try {
            if (!connection.getAutoCommit()) {
                connection.rollback();
                connection.setAutoCommit(true);
            }
        } catch (SQLException e) {
            RecoverableResource.close(() -> connection.abort(Runnable::run));
            throw e;
        }
    }

    void close() throws SQLException {
        try (Connection closed = sql) {
            rollBack(closed);
        }
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        hasMarker = false;
        call(() -> sql.setAutoCommit(false));
    }

    @Override
    public void end(Xid xid, int flags) {}

    @Override
    public int prepare(Xid xid) throws XAException {
        call(() -> {
            String place = place();
            if (!place.equals(home)) {
                throw new SQLException(
                        "the connection has moved to " + place + ", and recovery looks for commit markers in " + home
                                + ". Use qualified names, or one data source for each schema");
            }
            markers.insert(sql, id(xid));
        });
        hasMarker = true;
        return XA_OK;
    }

    @Override
    public void commit(Xid xid, boolean isOnePhase) throws XAException {
        if (isOnePhase) {
            try {
                if (hasMarker) {
                    markers.delete(sql, id(xid));
                } else {
                    markers.touch(sql, id(xid));
                }
            } catch (SQLException e) {
                throw rolledBack(xid, e);
            }
        }
        try {
            sql.commit();
        } catch (SQLException e) {
            throw isOnePhase && isRefused(e) ? rolledBack(xid, e) : RecoverableResource.unavailable(e);
        }
        call(() -> sql.setAutoCommit(true));
    }

    /** PostgreSQL ends the session if it cannot roll back after an error, so a session that goes on has not committed. */
    private boolean isRefused(SQLException failure) {
        try {
            return SqlStates.isRefusal(failure)
                    || (SqlStates.isAnswer(failure) && ResourceKind.isPostgres(sql) && sql.isValid(CHECK_SECONDS));
        } catch (SQLException e) {
            failure.addSuppressed(e);
            return false;
        }
    }

    private XAException rolledBack(Xid xid, SQLException cause) throws XAException {
        rollback(xid);
        return (XAException) new XAException(XAException.XA_RBROLLBACK).initCause(cause);
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        call(() -> rollBack(sql));
    }

    @Override
    public void forget(Xid xid) {}

    @Override
    public Xid[] recover(int flags) {
        return new Xid[0];
    }

    @Override
    public boolean isSameRM(XAResource other) {
        return false;
    }

    @Override
    public int getTransactionTimeout() {
        return 0;
    }

    @Override
    public boolean setTransactionTimeout(int seconds) {
        return false;
    }
}
