package synod.jta;

import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import synod.transactions.xa.XaAnswer;

/** An XA resource that records its calls, and fails as a test tells it. */
final class ScriptedResource implements XAResource {
    final Set<Xid> prepared = ConcurrentHashMap.newKeySet();

    /** Actions that run once, before the call with their name. */
    final Map<String, XaAnswer.Order> once = new ConcurrentHashMap<>();

    int vote = XA_OK;
    ResourceKind kind = ResourceKind.POSTGRESQL;
    boolean isRecording = true;

    /** Applies to the managers that register this resource afterwards. */
    String url;

    private final String name;
    private final List<String> calls;
    private final Map<SynodTransactions, RecoverableResource> registered = new HashMap<>();

    ScriptedResource(String name, List<String> calls) {
        this.name = name;
        this.calls = calls;
        this.url = "tcp://production/" + name;
    }

    void register(SynodTransactions manager) {
        registered.put(manager, manager.register(name, kind, new RecoveryConnector() {
            @Override
            public Opened connect() throws XAException {
                XaAnswer.Order action = once.remove("connect");
                if (action != null) {
                    action.send();
                }
                return new Opened(ScriptedResource.this, () -> {});
            }

            @Override
            public String url() {
                return url;
            }
        }));
    }

    XAResource of(SynodTransactions manager) {
        return Objects.requireNonNull(registered.get(manager)).wrap(this);
    }

    void enlist(SynodTransactions manager) throws RollbackException, SystemException {
        Objects.requireNonNull(manager.getTransaction()).enlistResource(of(manager));
    }

    void fail(String call, int code) {
        once.put(call, () -> {
            throw new XAException(code);
        });
    }

    private void at(String call) throws XAException {
        if (isRecording) {
            calls.add(call + " " + name);
        }
        XaAnswer.Order action = once.remove(call);
        if (action != null) {
            action.send();
        }
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        at(flags == TMNOFLAGS ? "start" : flags == TMJOIN ? "join" : "resume");
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        at(flags == TMSUCCESS ? "end" : flags == TMFAIL ? "fail" : "suspend");
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        if (vote == XA_OK) {
            prepared.add(xid);
        }
        at("prepare");
        return vote;
    }

    @Override
    public void commit(Xid xid, boolean isOnePhase) throws XAException {
        at(isOnePhase ? "onePhase" : "commit");
        prepared.remove(xid);
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        at("rollback");
        prepared.remove(xid);
    }

    @Override
    public void forget(Xid xid) throws XAException {
        at("forget");
        prepared.remove(xid);
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
        boolean isCheck = flags == (TMSTARTRSCAN | TMENDRSCAN);
        XaAnswer.Order action = once.remove(isCheck ? "check" : flags == TMSTARTRSCAN ? "scan" : "next page");
        if (action != null) {
            action.send();
        }
        return flags == TMSTARTRSCAN ? prepared.toArray(new Xid[0]) : new Xid[0];
    }

    @Override
    public boolean isSameRM(XAResource other) {
        return true;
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
