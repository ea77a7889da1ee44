package synod.jta;

import java.sql.SQLException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import synod.transactions.xa.XaAnswer;

/** The XA interface of a connection, together with its resource. */
record NamedXaResource(RecoverableResource resource, XAResource driver, BranchConnection connection)
        implements XAResource {
    @Override
    public void start(Xid xid, int flags) throws XAException {
        driver.start(xid, flags);
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        try (var _ = new Uninterrupted()) {
            driver.end(xid, flags);
        }
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        try (var _ = new Uninterrupted()) {
            return driver.prepare(xid);
        }
    }

    @Override
    public void commit(Xid xid, boolean isOnePhase) throws XAException {
        try (var _ = new Uninterrupted()) {
            driver.commit(xid, isOnePhase);
        } catch (XAException e) {
            throw isOnePhase && isRefused(xid, e) ? rolledBack(e) : e;
        }
    }

    /** Drivers report a refused commit, such as a serialization failure, with the codes for a lost connection. */
    private boolean isRefused(Xid xid, XAException failure) {
        boolean isVague = failure.errorCode == XAException.XAER_RMFAIL
                || failure.errorCode == XAException.XAER_RMERR
                || failure.errorCode == XA_OK;
        if (!isVague || resource.markers() != null || !(failure.getCause() instanceof SQLException cause)) {
            return false;
        }
        if (resource.kind().isPostgres(driver)) {
            // It ends the session if it cannot roll back after an error, so a session that goes on has not committed.
            return SqlStates.isRefusal(cause)
                    || (SqlStates.isAnswer(cause)
                            && XaAnswer.of(() -> ResourceKind.query(driver)).isOk());
        }
        if (SqlStates.isRefusal(cause)) {
            // The connection may still be in the branch.
            XaAnswer answer = XaAnswer.of(() -> driver.rollback(xid));
            TransactionRuntime.LOG.log(System.Logger.Level.DEBUG, () -> "rollback of branch " + xid + ": " + answer);
        }
        return SqlStates.isRefusal(cause);
    }

    private static XAException rolledBack(XAException answer) {
        XAException failure = new XAException(answer.getMessage());
        failure.errorCode = XAException.XA_RBROLLBACK;
        failure.initCause(answer.getCause());
        return failure;
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        try (var _ = new Uninterrupted()) {
            driver.rollback(xid);
        }
    }

    @Override
    public void forget(Xid xid) throws XAException {
        driver.forget(xid);
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
        return driver.recover(flags);
    }

    @Override
    public boolean isSameRM(XAResource other) throws XAException {
        return driver.isSameRM(other instanceof NamedXaResource named ? named.driver : other);
    }

    @Override
    public int getTransactionTimeout() throws XAException {
        return driver.getTransactionTimeout();
    }

    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
        return driver.setTransactionTimeout(seconds);
    }
}
