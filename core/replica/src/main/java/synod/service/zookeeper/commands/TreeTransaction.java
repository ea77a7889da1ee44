package synod.service.zookeeper.commands;

import synod.kernel.WriteMode;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.tree.Changes;

/**
 * A kind of change that takes a zxid. {@link ZooKeeperState#transaction} runs it. One object serves all commands of its kind, so that
 * a command allocates nothing for it.
 */
abstract class TreeTransaction {
    /** The reason for a transaction. */
    enum Cause {
        /** A client writes, or a znode expires. */
        WRITE,
        /** A session begins or ends. */
        SESSION,
        /** The tree shows another part of the replicated state, which can also change during a pause. */
        ENSEMBLE;

        boolean runsIn(WriteMode mode) {
            return switch (mode) {
                case WRITABLE -> true;
                case PAUSED -> this == ENSEMBLE;
                case FROZEN -> false;
            };
        }
    }

    final ZooKeeperState state;
    final Cause cause;

    /** The session that causes the present transaction; 0 for none. */
    long session;

    TreeTransaction(ZooKeeperState state, Cause cause) {
        this.state = state;
        this.cause = cause;
    }

    /** Returns the zxid of this transaction, given the last one. */
    long zxidAfter(long last) {
        return last + 1;
    }

    /** Returns the cause of its changes, for the history. */
    ZnodeChange.Cause reason() {
        return cause == Cause.ENSEMBLE ? ZnodeChange.Cause.LOCK : ZnodeChange.Cause.REQUEST;
    }

    /** Changes znodes and sessions. Returns false if the command has no effect; it has then reported the reason, if any. */
    abstract boolean change(long zxid, long timeMillis, Changes changes);

    /** Reports the result, when the state and the listener have the transaction. */
    abstract void report(long zxid, Changes changes);
}
