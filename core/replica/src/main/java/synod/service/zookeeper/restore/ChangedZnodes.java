package synod.service.zookeeper.restore;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.history.ZnodeChange;
import synod.tree.Acl;
import synod.tree.Lifetime;

/**
 * The znodes that have changed since a moment, each with its state at that moment. They come back sorted by their paths.
 *
 * <pre>
 * value = flags:1 highestSequence:4 [znode]
 * </pre>
 */
final class ChangedZnodes implements AutoCloseable {
    private static final int IS_LATE = 1;
    private static final int IS_HIDDEN = 2;

    /**
     * One znode.
     *
     * @param saved null if it did not exist. Its counter is the highest since that moment, so that no name is used twice
     * @param isHidden true if the caller could not read it at some time since then
     */
    record Changed(Bytes path, @Nullable SavedZnode saved, boolean isLate, boolean isHidden) {}

    private final SortedRecords records;
    private final ByteWriter out = new ByteWriter(256);

    ChangedZnodes(Scratch scratch) {
        records = new SortedRecords(scratch, ChangedZnodes::merge);
    }

    /** Takes a change. The newest must come first. */
    void add(ZnodeChange change, boolean isLate, boolean mayRead) {
        ZnodeChange.Image before = change.before();
        boolean isEphemeral = Lifetime.isSession(change.znode().lifetime());
        out.reset();
        out.writeByte((isLate ? IS_LATE : 0) | (mayRead || isEphemeral ? 0 : IS_HIDDEN));
        out.writeInt(change.znode().sequence());
        if (before != null) {
            List<Acl> acl = before.acl();
            new SavedZnode(isEphemeral ? null : before.data(), acl, before.lifetime(), 0).write(out);
        }
        records.add(PathKeys.of(0, change.path(), false), out.toBytes().array());
    }

    private static byte[] merge(byte[] newer, byte[] older) {
        ByteBuffer merged = ByteBuffer.wrap(older);
        merged.put(0, (byte) (older[0] | newer[0]));
        merged.putInt(1, Math.max(merged.getInt(1), ByteBuffer.wrap(newer).getInt(1)));
        return older;
    }

    /** Returns null after the last one. */
    @Nullable
    Changed next() {
        SortedRecords.Item item = records.next();
        if (item == null) {
            return null;
        }
        try {
            ByteReader in = new ByteReader(Bytes.wrap(item.value()));
            int flags = in.readByte();
            int sequence = in.readInt();
            SavedZnode saved = in.remaining() == 0 ? null : SavedZnode.read(in);
            return new Changed(
                    PathKeys.path(item.key()),
                    saved == null ? null : new SavedZnode(saved.data(), saved.acl(), saved.lifetime(), sequence),
                    (flags & IS_LATE) != 0,
                    (flags & IS_HIDDEN) != 0);
        } catch (MalformedBytesException e) {
            throw new IllegalStateException("a file of the restore is damaged", e);
        }
    }

    @Override
    public void close() {
        records.close();
    }
}
