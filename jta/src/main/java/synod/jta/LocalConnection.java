package synod.jta;

import java.sql.Connection;
import java.sql.SQLException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import synod.registry.GlobalId;
import synod.transactions.xa.BranchXid;

/** Runs a branch as a local transaction of a database without XA. Its {@code prepare} inserts the commit marker. */
record LocalConnection(Connection sql, MarkerTable markers) implements XAResource {
    private interface Work {
        void run() throws SQLException;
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
        call(() -> sql.setAutoCommit(false));
    }

    @Override
    public void end(Xid xid, int flags) {}

    @Override
    public int prepare(Xid xid) throws XAException {
        call(() -> markers.insert(sql, id(xid)));
        return XA_OK;
    }

    @Override
    public void commit(Xid xid, boolean isOnePhase) throws XAException {
        if (isOnePhase) {
            // The statement also fails in a transaction that PostgreSQL would roll back silently.
            try {
                markers.delete(sql, id(xid));
            } catch (SQLException e) {
                rollback(xid);
                throw (XAException) new XAException(XAException.XA_RBROLLBACK).initCause(e);
            }
        }
        call(() -> {
            sql.commit();
            sql.setAutoCommit(true);
        });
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
