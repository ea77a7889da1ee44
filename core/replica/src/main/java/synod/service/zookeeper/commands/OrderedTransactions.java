package synod.service.zookeeper.commands;

import java.util.List;
import synod.kernel.Bytes;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.TransactionReplay;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Reply;
import synod.tree.Txn;
import synod.wire.zookeeper.OrderedTransaction;

/**
 * Applies transactions that the leader of a ZooKeeper ensemble has resolved. The results go to the client side, as for
 * {@link ZooKeeperCommands}.
 */
public final class OrderedTransactions {
    private final ZooKeeperState state;
    private final Sessions sessions;
    private final TransactionReplay replay;
    private final Changes changes = new Changes();

    /** @param commands the state, which takes no other commands */
    public OrderedTransactions(ZooKeeperCommands commands) {
        this.state = commands.state();
        this.sessions = state.sessions();
        this.replay = new TransactionReplay(state.tree());
    }

    /** Returns the number of changes that did not fit the tree, see {@link TransactionReplay#misfits}. */
    public long misfits() {
        return replay.misfits();
    }

    /** Names the request of the next transaction, see {@link WriteResults#onRequest}. */
    public void announce(long session, List<Identity> identities, int type, Bytes body) {
        state.results().onRequest(session, identities, type, body);
    }

    /** Applies the next transaction. */
    public void apply(OrderedTransaction next) {
        WriteResults results = state.results();
        long before = state.zxid();
        results.beforeRequest();
        changes.clear();
        Txn change = next.change();
        if (change == null) {
            long attachment = state.nextAttachment();
            sessions.open(next.session(), next.timeoutMillis(), attachment, next.zxid());
            state.moveTo(next.zxid());
            results.onSessionCreated(next.session(), next.timeoutMillis(), attachment);
        } else if (change instanceof Txn.CloseSession) {
            sessions.close(next.session(), next.zxid());
            replay.apply(change, changes);
            state.moveTo(next.zxid());
            results.onSessionClosed(next.cxid(), next.session(), next.cxid() == 0, next.zxid(), changes);
        } else {
            Reply reply = replay.apply(change, changes);
            state.moveTo(next.zxid());
            report(next, reply, results);
        }
        state.history().onApplied(before, state);
    }

    private void report(OrderedTransaction next, Reply reply, WriteResults results) {
        if (reply instanceof Reply.Failed failed && failed.code() == ErrorCode.SESSION_MOVED) {
            results.onSessionMoved();
        } else if (reply instanceof Reply.Failed failed && failed.code() == ErrorCode.SESSION_EXPIRED) {
            results.onSessionUnknown(next.cxid(), next.type());
        } else {
            results.onOperation(next.cxid(), next.type(), next.zxid(), reply, changes);
        }
    }

    /** Reports that a client may continue its session here, or that it may not. */
    public void attach(long session, int timeoutMillis, boolean isValid) {
        if (!isValid) {
            state.results().onSessionRefused();
        } else if (timeoutMillis == state.sessions().timeoutMillis(session)) {
            state.results().onSessionAttached(session, timeoutMillis, state.nextAttachment());
        } else {
            // This server did not know the session when it asked. The next attempt gets the timeout of the session.
            state.results().onSessionMoved();
        }
    }
}
