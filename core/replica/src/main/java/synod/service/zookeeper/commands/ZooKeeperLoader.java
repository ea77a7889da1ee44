package synod.service.zookeeper.commands;

import java.util.function.Consumer;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.service.mirror.state.ShippingSection;
import synod.service.mirror.state.ShippingState;
import synod.service.zookeeper.session.RefusedSessions;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.session.SessionsLoader;
import synod.service.zookeeper.tree.StoredZnode;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeLoader;
import synod.service.zookeeper.tree.storage.MalformedSnapshotException;

/** Loads a {@link ZooKeeperSection}. */
public final class ZooKeeperLoader implements SectionLoader<ZooKeeperCommands> {
    private enum Part {
        HEAD,
        SESSIONS,
        TREE
    }

    private final Bytes sessionSecret;
    private final SessionsLoader sessions;
    private final TreeLoader tree = new TreeLoader();
    private final ShippingState shipping = new ShippingState();
    private final RefusedSessions refusedSessions = new RefusedSessions();
    private Part part = Part.HEAD;
    private long zxid;
    private long attachments;
    private long purgedZxid;
    private int migration = ZooKeeperSection.FINISHED;
    private Bytes key = Bytes.EMPTY;

    /** @param sessionSecret the key of the sessions' passwords */
    public ZooKeeperLoader(Bytes sessionSecret) {
        this.sessionSecret = sessionSecret;
        this.sessions = new SessionsLoader(sessionSecret);
    }

    /** See {@link TreeLoader#divertTo}. */
    void divertZnodesTo(Consumer<StoredZnode> visitor) {
        tree.divertTo(visitor);
    }

    /** Returns the totals of a section whose znodes were diverted. */
    ZnodeScan.Totals totals(long znodes) throws MalformedBytesException {
        if (!tree.isComplete()) {
            throw new MalformedBytesException("the snapshot ends before its last znode");
        }
        try {
            return new ZnodeScan.Totals(znodes, sessions.finish().size(), zxid);
        } catch (MalformedSnapshotException e) {
            throw new MalformedBytesException(String.valueOf(e.getMessage()));
        }
    }

    /** See {@link TreeLoader#partial}. */
    public Tree partialTree() {
        return tree.partial();
    }

    @Override
    public void accept(Bytes block) throws MalformedBytesException {
        try {
            switch (part) {
                case HEAD -> {
                    ByteReader in = new ByteReader(block);
                    zxid = in.readLong();
                    attachments = in.readLong();
                    migration = in.remaining() > 0 ? in.readByte() : ZooKeeperSection.FINISHED;
                    if ((migration & ZooKeeperSection.HAS_REFUSALS) != 0) {
                        migration &= ~ZooKeeperSection.HAS_REFUSALS;
                        refusedSessions.read(in);
                    }
                    if ((migration & ZooKeeperSection.HAS_PURGE) != 0) {
                        migration &= ~ZooKeeperSection.HAS_PURGE;
                        purgedZxid = in.readLong();
                    }
                    if (migration < 0 || migration > ZooKeeperSection.RETURNING) {
                        throw new MalformedBytesException("unknown state of the migration " + migration);
                    }
                    key = Bytes.wrap(in.readBytes(in.remaining()).toArray());
                    part = Part.SESSIONS;
                }
                case SESSIONS -> {
                    int used = sessions.accept(block);
                    if (sessions.isComplete()) {
                        part = Part.TREE;
                        tree.accept(block.slice(used, block.length() - used));
                    }
                }
                case TREE -> {
                    if (tree.isComplete()) {
                        ShippingSection.load(block, shipping);
                    } else {
                        tree.accept(block);
                    }
                }
            }
        } catch (MalformedSnapshotException e) {
            throw new MalformedBytesException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public ZooKeeperCommands finish() throws MalformedBytesException {
        if (part == Part.HEAD) {
            return new ZooKeeperCommands(new ZooKeeperState(new Tree(), new Sessions(sessionSecret), 0, 0));
        }
        try {
            ZooKeeperState state =
                    new ZooKeeperState(tree.finish(), sessions.finish(), zxid, attachments, shipping, refusedSessions);
            state.setMigrating(migration != ZooKeeperSection.FINISHED);
            state.setReturning(migration == ZooKeeperSection.RETURNING);
            state.setPurgedZxid(purgedZxid);
            state.sessions().useKey(key);
            return new ZooKeeperCommands(state);
        } catch (MalformedSnapshotException e) {
            throw new MalformedBytesException(String.valueOf(e.getMessage()));
        }
    }
}
