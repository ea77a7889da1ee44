package synod.it.jta;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Hides a proxy. Every proxy is {@code Serializable}, so Narayana would try to write it into its log. */
record PlainXaResource(XAResource proxy) implements XAResource {
    @Override
    public void start(Xid xid, int flags) throws XAException {
        proxy.start(xid, flags);
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        proxy.end(xid, flags);
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        return proxy.prepare(xid);
    }

    @Override
    public void commit(Xid xid, boolean isOnePhase) throws XAException {
        proxy.commit(xid, isOnePhase);
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        proxy.rollback(xid);
    }

    @Override
    public void forget(Xid xid) throws XAException {
        proxy.forget(xid);
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
        return proxy.recover(flags);
    }

    @Override
    public boolean isSameRM(XAResource other) throws XAException {
        return proxy.isSameRM(other);
    }

    @Override
    public int getTransactionTimeout() throws XAException {
        return proxy.getTransactionTimeout();
    }

    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
        return proxy.setTransactionTimeout(seconds);
    }
}
