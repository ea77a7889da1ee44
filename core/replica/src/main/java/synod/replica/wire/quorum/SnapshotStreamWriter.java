package synod.replica.wire.quorum;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.FrozenTree;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeExport;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Stat;

/** Writes the state that a leader sends after a SNAP packet, or that a snapshot file contains. {@link SnapshotStreamReader} has the format. */
public final class SnapshotStreamWriter implements TreeExport.Sink {
    private static final int PIECE_BYTES = 256 << 10;
    private static final int NULL = -1;

    /** The bytes of a znode besides its path and its data. */
    private static final int FIGURES_BYTES = 76;

    private final ByteWriter out = new ByteWriter(PIECE_BYTES);
    private final FrozenTree tree;
    private final boolean isFile;
    private boolean isComplete;

    /**
     * Freezes the present state. The sessions and the tree may change while {@link #next} is called.
     *
     * @param isFile true if the state becomes part of a file
     */
    public SnapshotStreamWriter(Sessions sessions, Tree tree, boolean isFile) {
        this.tree = new FrozenTree(tree);
        this.isFile = isFile;
        long[] ids = sessions.ids();
        out.writeInt(ids.length);
        for (long id : ids) {
            out.writeLong(id);
            out.writeInt(sessions.timeoutMillis(id));
        }
        out.writeInt(this.tree.lists());
    }

    /** Returns the approximate length of the state of a tree. */
    public static long approximateBytes(Tree tree) {
        return tree.approximateDataSize() + (long) FIGURES_BYTES * tree.nodeCount();
    }

    /** Returns true if {@link #next} has returned the last piece. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Returns the next piece. It exceeds {@code bytes} by at most one znode, except for the sessions in the first piece. */
    public Bytes next(int bytes) {
        while (!isComplete && out.length() < bytes) {
            if (!tree.passNext(this)) {
                isComplete = true;
                out.writeSized(SnapshotStreamReader.LAST_PATH);
                if (!isFile) {
                    out.writeSized(SnapshotStreamReader.SIGNATURE);
                }
            }
        }
        Bytes piece = out.toBytes();
        out.reset();
        return piece;
    }

    /** Passes on the state for another server in pieces. */
    public static void write(Sessions sessions, Tree tree, Consumer<Bytes> pieces) {
        write(sessions, tree, false, pieces);
    }

    /**
     * Passes on the state in pieces.
     *
     * @param isFile true if the state becomes part of a file
     */
    public static void write(Sessions sessions, Tree tree, boolean isFile, Consumer<Bytes> pieces) {
        SnapshotStreamWriter writer = new SnapshotStreamWriter(sessions, tree, isFile);
        while (!writer.isComplete) {
            pieces.accept(writer.next(PIECE_BYTES));
        }
    }

    @Override
    public void onAccessList(long number, List<Acl> list) {
        out.writeLong(number);
        out.writeInt(list.size());
        for (Acl entry : list) {
            out.writeInt(entry.perms());
            buffer(entry.scheme());
            buffer(entry.id());
        }
    }

    @Override
    public void onZnode(Bytes path, @Nullable Bytes data, long list, Stat stat, int creates, long lifetime) {
        out.writeSized(path);
        buffer(data);
        out.writeLong(list);
        out.writeLong(stat.czxid());
        out.writeLong(stat.mzxid());
        out.writeLong(stat.ctime());
        out.writeLong(stat.mtime());
        out.writeInt(stat.version());
        out.writeInt(creates);
        out.writeInt(stat.aversion());
        out.writeLong(Lifetime.inZooKeeper(lifetime));
        out.writeLong(stat.pzxid());
    }

    private void buffer(@Nullable Bytes bytes) {
        if (bytes == null) {
            out.writeInt(NULL);
        } else {
            out.writeSized(bytes);
        }
    }
}
