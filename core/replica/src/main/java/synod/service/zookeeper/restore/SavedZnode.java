package synod.service.zookeeper.restore;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.history.ChangeFormat;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.service.zookeeper.tree.storage.TreeMemory;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Paths;

/**
 * The parts of a znode that a restore compares and brings back.
 *
 * @param lifetime in the format of {@link Lifetime}
 * @param sequence the number in the next sequential name below the znode
 */
public record SavedZnode(@Nullable Bytes data, List<Acl> acl, long lifetime, int sequence) {
    /** The room in a request for the fixed fields of an entry of an access list. */
    private static final int ENTRY_BYTES = 32;

    static SavedZnode of(ZnodeRow row) {
        return new SavedZnode(row.data(), row.acl(), row.lifetime(), row.creates());
    }

    /** Returns the znodes at and below a path, each parent before its children. They share their data with the tree. */
    public static Map<String, SavedZnode> subtree(Tree tree, Bytes root) {
        Map<String, SavedZnode> znodes = new LinkedHashMap<>();
        for (Bytes path : tree.rows().paths(root)) {
            ZnodeRow row = Objects.requireNonNull(tree.rows().find(path));
            znodes.put(Paths.text(path), of(row));
        }
        return znodes;
    }

    /** Returns true if a session owns the znode. */
    public boolean isEphemeral() {
        return Lifetime.isSession(lifetime);
    }

    boolean isContainer() {
        return Lifetime.isContainer(lifetime);
    }

    /** Returns the room for its data and its access list in a request, or slightly more. */
    long bytes() {
        long bytes = length();
        for (Acl entry : acl) {
            Bytes id = entry.id();
            bytes += ENTRY_BYTES + (id == null ? 0 : id.length());
        }
        return bytes;
    }

    /** Returns its memory in the tree, without its ACL. */
    long memoryBytes(String path, boolean hasChildren) {
        return TreeMemory.ofZnode(Paths.of(path), length(), lifetime != Lifetime.STAYS, hasChildren);
    }

    /** Returns the memory that its data needs in addition to that of the present znode. */
    long growthFrom(SavedZnode present, String path) {
        Bytes name = Paths.of(path);
        return TreeMemory.ofZnode(name, length(), false, false)
                - TreeMemory.ofZnode(name, present.length(), false, false);
    }

    void write(ByteWriter out) {
        ChangeFormat.writeData(data, out);
        ChangeFormat.writeAcl(acl, out);
        out.writeLong(lifetime);
        out.writeInt(sequence);
    }

    static SavedZnode read(ByteReader in) throws MalformedBytesException {
        return new SavedZnode(ChangeFormat.readData(in), ChangeFormat.readAcl(in), in.readLong(), in.readInt());
    }

    /** Returns the length of the data in bytes. */
    public int length() {
        return data == null ? 0 : data.length();
    }
}
