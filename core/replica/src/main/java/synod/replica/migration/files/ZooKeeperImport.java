package synod.replica.migration.files;

import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.wire.quorum.SnapshotStreamReader;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.OrderedTransactions;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.StoredZnode;
import synod.service.zookeeper.tree.TreeImport;
import synod.service.zookeeper.tree.UnresolvedAcls;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Txn;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.OrderedTransaction;
import synod.wire.zookeeper.TransactionCodec;

/**
 * Builds a state from the files of a ZooKeeper server: first the parts of its snapshot, then the transactions of its log.
 * Clients can continue their sessions. The members in {@code /zookeeper/config} are not kept, because the new ensemble has
 * its own.
 */
public final class ZooKeeperImport implements SnapshotStreamReader.Sink {
    private static final Bytes EMPTY_PATH = Bytes.EMPTY;

    private final long snapshotZxid;
    private final TreeImport tree = new TreeImport();
    private final Sessions sessions = new Sessions(ZooKeeperSettings.DEFAULT_SESSION_SECRET);
    private boolean hasReserved;
    private boolean hasConfig;

    /** @param snapshotZxid the zxid in the name of the snapshot, which may contain later changes */
    public ZooKeeperImport(long snapshotZxid) {
        this.snapshotZxid = snapshotZxid;
    }

    /** Returns an import without a snapshot, for a server that has only a log. */
    public static ZooKeeperImport empty() throws MalformedBytesException {
        ZooKeeperImport empty = new ZooKeeperImport(0);
        empty.tree.add(reserved(EMPTY_PATH, Acl.OPEN, 0));
        return empty;
    }

    @Override
    public void onSession(long id, int timeoutMillis) throws MalformedBytesException {
        if (id == 0 || timeoutMillis < 0) {
            throw new MalformedBytesException(
                    "session " + Long.toHexString(id) + " has a timeout of " + timeoutMillis + " ms");
        }
        sessions.open(id, timeoutMillis, 0, snapshotZxid);
    }

    @Override
    public void onZnode(StoredZnode node) throws MalformedBytesException {
        Bytes path = node.path();
        hasReserved |= path.equals(Paths.QUOTA);
        if (path.equals(Paths.CONFIG)) {
            hasConfig = true;
            tree.add(reserved(Paths.CONFIG, node.acl(), node.aversion()));
        } else {
            tree.add(node.withOwnerAmong(sessions::contains));
        }
    }

    private static StoredZnode config() {
        return reserved(Paths.CONFIG, Acl.READ_ONLY, -1);
    }

    private static StoredZnode reserved(Bytes path, List<Acl> acl, int aversion) {
        return new StoredZnode(path, Bytes.EMPTY, acl, 0, 0, 0, 0, 0, 0, aversion, 0, 0);
    }

    /**
     * Ends the snapshot and returns the receiver of the log.
     *
     * @throws MalformedBytesException if the snapshot lacks the root znode
     */
    public Log log() throws MalformedBytesException {
        if (!hasReserved && snapshotZxid == 0) {
            tree.add(reserved(Paths.ZOOKEEPER, Acl.OPEN, 0));
            tree.add(reserved(Paths.QUOTA, Acl.OPEN, 0));
        }
        if (!hasConfig) {
            // Releases before 3.5 do not have it.
            tree.add(config());
        }
        return new Log(new ZooKeeperState(tree.finish(snapshotZxid), sessions, snapshotZxid, 0), hasConfig);
    }

    /** Receiver of the transactions of a log, in its order. */
    public static final class Log {
        private final ZooKeeperState state;
        private final OrderedTransactions transactions;
        private final boolean hadConfig;
        private long applied;

        private Log(ZooKeeperState state, boolean hadConfig) {
            this.hadConfig = hadConfig;
            this.state = state;
            this.transactions = new OrderedTransactions(new ZooKeeperCommands(state));
        }

        /**
         * Applies a transaction, unless the state contains it.
         *
         * @throws MalformedBytesException if this release does not know the transaction
         */
        public void apply(Bytes transaction) throws MalformedBytesException {
            OrderedTransaction next = TransactionCodec.decode(transaction);
            boolean isMembership = next.type() == OpCode.RECONFIG;
            if (next.zxid() > state.zxid()) {
                transactions.apply(isMembership ? withoutEffect(next) : next);
                applied++;
            }
        }

        private static OrderedTransaction withoutEffect(OrderedTransaction reconfig) {
            Txn nothing = new Txn.Multi(reconfig.zxid(), reconfig.timeMillis(), List.of());
            return new OrderedTransaction(
                    reconfig.session(),
                    reconfig.cxid(),
                    reconfig.zxid(),
                    reconfig.timeMillis(),
                    OpCode.MULTI,
                    0,
                    nothing);
        }

        /** Returns the state as it is, for a server that continues the history. */
        public ZooKeeperState state() {
            return state;
        }

        /** Returns true if a release before 3.5 has written the snapshot. */
        public boolean isOfOldRelease() {
            return !hadConfig;
        }

        /** Returns the number of applied transactions. */
        public long applied() {
            return applied;
        }

        /** Returns the zxid of the last change. */
        public long zxid() {
            return state.zxid();
        }

        /**
         * Returns the state. Ephemeral znodes without a session are deleted, as ZooKeeper's leader does at its start.
         *
         * @param timeMillis the time of the import, in milliseconds since 1970
         * @throws MalformedBytesException if the log has ended without an ACL that the snapshot lacks
         */
        public ZooKeeperState finish(long timeMillis) throws MalformedBytesException {
            if (state.tree().newestZxid() > state.tree().lastZxid()) {
                // The snapshot has changes that the log lacks. New changes must have higher zxids than those.
                long zxid = Math.max(state.tree().newestZxid(), state.zxid() + 1);
                transactions.apply(new OrderedTransaction(
                        0, 0, zxid, timeMillis, OpCode.MULTI, 0, new Txn.Multi(zxid, timeMillis, List.of())));
            }
            for (long owner : state.tree().ephemeralOwners()) {
                if (!state.sessions().contains(owner)) {
                    long zxid = state.zxid() + 1;
                    Txn end = new Txn.CloseSession(zxid, timeMillis, owner, List.of());
                    transactions.apply(
                            new OrderedTransaction(owner, 0, zxid, timeMillis, OpCode.CLOSE_SESSION, 0, end));
                }
            }
            UnresolvedAcls.refuse(state.tree());
            return state;
        }
    }
}
