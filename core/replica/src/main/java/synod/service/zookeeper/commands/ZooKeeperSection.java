package synod.service.zookeeper.commands;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.SnapshotSection;
import synod.service.mirror.state.ShippingSection;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.SnapshotCursor;

/**
 * The section of the ZooKeeper service in a snapshot.
 *
 * <pre>
 * first block  = zxid:8  attachments:8, and if any of them is set: migration:1  refused sessions  purged zxid:8  key of passwords
 * migration    = 0 finished, 1 open, 2 on the way back to ZAB (only from feature level 2 on);
 *                plus 64 if refused sessions follow (only from feature level 4 on), plus 32 if a purged zxid follows (from level 7 on)
 * then         = the snapshot of the sessions, that of the tree, and the blocks of ShippingSection
 * </pre>
 */
final class ZooKeeperSection implements SnapshotSection {
    static final int FINISHED = 0;
    static final int OPEN = 1;
    static final int RETURNING = 2;
    static final int HAS_PURGE = 32;
    static final int HAS_REFUSALS = 64;

    private final Sessions.Snapshot sessions;
    private final SnapshotCursor tree;
    private final ShippingSection shipping;
    private @Nullable Bytes first;
    private boolean sessionsDone;

    /** Freezes the present state. */
    ZooKeeperSection(ZooKeeperState state) {
        ByteWriter out = new ByteWriter(2 * Long.BYTES);
        out.writeLong(state.zxid());
        out.writeLong(state.attachments());
        boolean hasRefusals = state.refusedSessions().count() > 0;
        boolean hasPurge = state.purgedZxid() != 0;
        if (state.isMigrating() || state.sessions().key().length() > 0 || hasRefusals || hasPurge) {
            int migration = state.isReturning() ? RETURNING : state.isMigrating() ? OPEN : FINISHED;
            out.writeByte(migration | (hasRefusals ? HAS_REFUSALS : 0) | (hasPurge ? HAS_PURGE : 0));
            if (hasRefusals) {
                state.refusedSessions().write(out);
            }
            if (hasPurge) {
                out.writeLong(state.purgedZxid());
            }
            out.write(state.sessions().key());
        }
        first = out.toBytes();
        sessions = state.sessions().snapshot();
        tree = state.tree().beginSnapshot();
        shipping = new ShippingSection(state.shipping());
    }

    @Override
    public boolean write(int items, Consumer<Bytes> blocks) {
        Bytes head = first;
        if (head != null) {
            first = null;
            blocks.accept(head);
        }
        if (!sessionsDone) {
            sessionsDone = sessions.write(items, blocks);
            return false;
        }
        return tree.advance(items, blocks) && shipping.write(items, blocks);
    }

    @Override
    public long waitingBytes() {
        return tree.waitingBytes();
    }

    @Override
    public void release(Bytes block) {
        tree.giveBack(block);
    }
}
