package synod.service.zookeeper;

import synod.service.mirror.state.ShippingState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.CanonicalTree;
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
    private final StateMemory memory = new StateMemory(this);
    private long zxid;
    private long attachments;
    private boolean isMigrating;

    public ZooKeeperState(Tree tree, Sessions sessions, long zxid, long attachments) {
        this(tree, sessions, zxid, attachments, new ShippingState());
    }

    ZooKeeperState(Tree tree, Sessions sessions, long zxid, long attachments, ShippingState shipping) {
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

    /** Returns the zxid for the next change. */
    long nextZxid() {
        return ++zxid;
    }

    /** Moves on to the zxid of a change that a leader has numbered. */
    void moveTo(long next) {
        zxid = next;
    }

    /** Begins the next epoch: the zxids of its changes are above all earlier ones. */
    void beginEpoch() {
        zxid = ((zxid >>> 32) + 1) << 32;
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
        digest = 31 * digest + attachments + shipping.digest();
        return isMigrating ? ~digest : digest;
    }

    /** Returns digests of earlier states, for the operator. */
    public DigestHistory history() {
        return history;
    }

    /** Returns true from a switch to Multi-Paxos until the migration is finished. Apache ZooKeeper can then continue all sessions. */
    public boolean isMigrating() {
        return isMigrating;
    }

    void setMigrating(boolean migrates) {
        isMigrating = migrates;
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
