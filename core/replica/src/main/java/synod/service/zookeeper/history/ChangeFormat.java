package synod.service.zookeeper.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.tree.TreeRows;
import synod.tree.Acl;
import synod.tree.Identity;

/**
 * The changes in a block. A part in brackets exists if a flag says so. Otherwise it is that of the previous change in the block.
 *
 * <pre>
 * change     = flags:1 [zxid:8 time:8 cause:1 session:8] [identities] [acl] part:4 path:sized
 *              lifetime:8 version:4 sequence:4 newLength:4 data
 * identities = count:4 (scheme:sized id:sized)*
 * acl        = count:4 (perms:4 scheme:sized id:sized)*
 * data       = length:4 bytes; the length is -1 for null
 * </pre>
 */
public final class ChangeFormat {
    /** The lowest bits of the flags are the operation. */
    private static final int OP = 3;

    static final int HAS_TRANSACTION = 4;
    static final int HAS_IDENTITIES = 8;
    static final int HAS_ACL = 16;

    private static final List<TreeRows.Op> OPS = List.of(TreeRows.Op.values());
    private static final List<ZnodeChange.Cause> CAUSES = List.of(ZnodeChange.Cause.values());

    private ChangeFormat() {}

    static void writeIdentities(List<Identity> identities, ByteWriter out) {
        out.writeList(identities, (identity, to) -> {
            to.writeSized(identity.scheme());
            to.writeSized(identity.id());
        });
    }

    /** Appends an access list. */
    public static void writeAcl(List<Acl> acl, ByteWriter out) {
        out.writeList(acl, (entry, to) -> {
            to.writeInt(entry.perms());
            to.writeSized(Objects.requireNonNullElse(entry.scheme(), Bytes.EMPTY));
            to.writeSized(Objects.requireNonNullElse(entry.id(), Bytes.EMPTY));
        });
    }

    /** Reads an access list, which shares no memory with the input. */
    public static List<Acl> readAcl(ByteReader in) throws MalformedBytesException {
        return in.readList(from -> new Acl(
                from.readInt(), from.readSized().compact(), from.readSized().compact()));
    }

    /** Appends the data of a znode. */
    public static void writeData(@Nullable Bytes data, ByteWriter out) {
        if (data == null) {
            out.writeInt(-1);
        } else {
            out.writeSized(data);
        }
    }

    /** Reads the data of a znode, as a slice of the input. */
    public static @Nullable Bytes readData(ByteReader in) throws MalformedBytesException {
        int length = in.readInt();
        return length == -1 ? null : in.readBytes(length);
    }

    /** Returns the changes of a block, oldest first. Their paths and data are slices of it. */
    static List<ZnodeChange> read(Bytes block) throws MalformedBytesException {
        List<ZnodeChange> changes = new ArrayList<>();
        ByteReader in = new ByteReader(block);
        long zxid = 0;
        long millis = 0;
        ZnodeChange.Cause cause = ZnodeChange.Cause.REQUEST;
        long session = 0;
        List<Identity> identities = List.of();
        List<Acl> acl = Acl.OPEN;
        while (in.remaining() > 0) {
            int flags = in.readByte();
            if ((flags & HAS_TRANSACTION) != 0) {
                zxid = in.readLong();
                millis = in.readLong();
                cause = in.readConstant(CAUSES);
                session = in.readLong();
            }
            if ((flags & HAS_IDENTITIES) != 0) {
                identities = in.readList(from -> new Identity(
                        from.readSized().compact(), from.readSized().compact()));
            }
            acl = (flags & HAS_ACL) != 0 ? readAcl(in) : acl;
            int part = in.readInt();
            Bytes path = in.readSized();
            long lifetime = in.readLong();
            int version = in.readInt();
            int sequence = in.readInt();
            int newLength = in.readInt();
            changes.add(new ZnodeChange(
                    zxid,
                    part,
                    millis,
                    new ZnodeChange.Author(cause, session, identities),
                    OPS.get(flags & OP),
                    path,
                    new ZnodeChange.Image(readData(in), acl, lifetime, version, sequence),
                    newLength));
        }
        return changes;
    }
}
