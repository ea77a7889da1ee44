package synod.service.zookeeper.commands;

import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.WriteMode;
import synod.service.mirror.state.ShippingState;
import synod.service.mirror.state.TransactionListener;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.history.HistoryRecorder;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.session.RefusedSessions;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.CanonicalTree;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;

/**
 * The replicated state of the ZooKeeper service: znodes, sessions, and the counters that number changes and attachments.
 *
 * <p>The upper half of a zxid counts the leaderships of an ensemble, the lower half the changes of each. If the lower half
 * is full, the sum carries into the upper half; no election is needed.
 */
public final class ZooKeeperState {
    private final Tree tree;
    private final Sessions sessions;
    private final DigestHistory history = new DigestHistory();
    private final ShippingState shipping;
    private final RefusedSessions refusedSessions;
    private final StateMemory memory = new StateMemory(this);
    private final Changes changes = new Changes();
    private TransactionListener listener = TransactionListener.NONE;
    private WriteResults results = new WriteResults() {};
    private @Nullable HistoryRecorder recorder;
    private LongConsumer purges = _ -> {};
    private long zxid;
    private long purgedZxid;
    private long attachments;
    private boolean isMigrating;
    private boolean isReturning;

    public ZooKeeperState(Tree tree, Sessions sessions, long zxid, long attachments) {
        this(tree, sessions, zxid, attachments, new ShippingState(), new RefusedSessions());
    }

    ZooKeeperState(
            Tree tree,
            Sessions sessions,
            long zxid,
            long attachments,
            ShippingState shipping,
            RefusedSessions refusedSessions) {
        this.refusedSessions = refusedSessions;
        this.shipping = shipping;
        this.tree = tree;
        this.sessions = sessions;
        this.zxid = zxid;
        this.attachments = attachments;
    }

    public Tree tree() {
        return tree;
    }

    public Sessions sessions() {
        return sessions;
    }

    public RefusedSessions refusedSessions() {
        return refusedSessions;
    }

    /** Returns the mirrors of this ensemble, and the sources that it follows. */
    public ShippingState shipping() {
        return shipping;
    }

    /** Returns the memory of the whole replicated state, and its limit. */
    public StateMemory memory() {
        return memory;
    }

    /** Returns the zxid of the last change. */
    public long zxid() {
        return zxid;
    }

    /** Returns the write mode of the ensemble. */
    public WriteMode writeMode() {
        return shipping.writeMode();
    }

    /**
     * Runs a transaction of this ensemble: checks the write mode, takes the zxid, passes the changed rows to the listener, and reports
     * the result. A client gets no result in a read-only mode, because its connection was closed when the mode began.
     *
     * <p>Only transactions that another server has numbered take another way: those of a ZAB leader, and the commands of mirrors.
     *
     * @param timeMillis 0 if the transaction has no time that is equal on all servers
     */
    void transaction(TreeTransaction transaction, long timeMillis) {
        if (!transaction.cause.runsIn(writeMode())) {
            return;
        }
        long next = transaction.zxidAfter(zxid);
        changes.clear();
        listener.begin();
        onOrigin(transaction.reason(), transaction.session, timeMillis);
        boolean hasEffect = transaction.change(next, timeMillis, changes);
        onOrigin(ZnodeChange.Cause.MIRROR, 0, timeMillis);
        if (hasEffect) {
            zxid = next;
            listener.end(timeMillis, transaction.session, transaction.cause == TreeTransaction.Cause.SESSION);
            transaction.report(next, changes);
        }
    }

    /** Tells the history the origin of the next changes. Outside of a transaction, only a mirror changes znodes. */
    void onOrigin(ZnodeChange.Cause cause, long session, long timeMillis) {
        if (recorder != null) {
            recorder.onTransaction(cause, session, timeMillis);
        }
    }

    /**
     * Records the history of znodes from now on. The state must be a loaded one, to which no command was applied.
     *
     * @param nowMillis the time of this server, in milliseconds since 1970
     */
    public void recordWith(HistoryRecorder next, long nowMillis) {
        recorder = next;
        next.begin(zxid, nowMillis);
    }

    /** Returns the recorder of the history of znodes; null if this server keeps none. */
    public @Nullable HistoryRecorder recorder() {
        return recorder;
    }

    /** Passes the rows of the running transaction to the listener, as an entry of their own. The transaction needs a further zxid. */
    void endPart(long partZxid, long timeMillis, long session) {
        zxid = partZxid;
        listener.endPart(timeMillis, session);
    }

    /** Registers the observer of all transactions from now on. */
    void listen(TransactionListener observer) {
        listener = observer;
    }

    /** Registers the receiver of all results from now on. */
    void setResults(WriteResults receiver) {
        results = receiver;
    }

    /** Returns the receiver of all results. */
    WriteResults results() {
        return results;
    }

    /** Moves on to the zxid of a change that a leader has numbered. */
    void moveTo(long next) {
        zxid = next;
        if (next < purgedZxid) {
            // A mirror that starts over can use the purged zxids again.
            setPurgedZxid(next);
        }
    }

    /** Returns the zxid up to which no server may show earlier values, even if its journal still has them; 0 for none. */
    public long purgedZxid() {
        return purgedZxid;
    }

    void setPurgedZxid(long next) {
        purgedZxid = next;
        purges.accept(next);
    }

    /** Registers the receiver of each new {@link #purgedZxid}. */
    public void reportPurgesTo(LongConsumer receiver) {
        purges = receiver;
    }

    /** Returns the number of the last attachment of a session to a connection. */
    public long attachments() {
        return attachments;
    }

    /** Returns the number for the next attachment. */
    long nextAttachment() {
        return ++attachments;
    }

    /** Returns 64 bits that depend on the whole state. */
    long digest() {
        long digest = tree.digest();
        digest = 31 * digest + sessions.digest();
        digest = 31 * digest + zxid;
        digest =
                31 * digest + attachments + shipping.digest() + (isReturning ? 1 : 0) + (refusedSessions.count() << 32);
        digest += Long.rotateLeft(purgedZxid, 16);
        return isMigrating ? ~digest : digest;
    }

    /** Returns digests of earlier states, for the operator. */
    public DigestHistory history() {
        return history;
    }

    /** Returns true from a switch to Multi-Paxos until the migration is finished. The ensemble can then return to ZAB. */
    public boolean isMigrating() {
        return isMigrating;
    }

    void setMigrating(boolean migrates) {
        isMigrating = migrates;
        isReturning &= migrates;
    }

    /** Returns true while a switch to ZAB waits until all sessions have the passwords of Apache ZooKeeper. */
    public boolean isReturning() {
        return isReturning;
    }

    void setReturning(boolean returns) {
        isReturning = returns && isMigrating;
    }

    /**
     * Returns the first state of the next protocol. It is the same on all servers with the same znodes and sessions. This
     * state is only read.
     *
     * @param switchZxid the zxid of the switch
     */
    public ZooKeeperState copyForSwitch(long switchZxid) {
        Sessions portable = new Sessions(ZooKeeperSettings.DEFAULT_SESSION_SECRET);
        for (long id : sessions.ids()) {
            portable.open(id, sessions.timeoutMillis(id), 0, switchZxid);
        }
        ZooKeeperState copy = new ZooKeeperState(CanonicalTree.of(tree, switchZxid), portable, switchZxid, 0);
        copy.isMigrating = true;
        return copy;
    }
}
