package synod.service.zookeeper.tree.storage;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MemoryBudget;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Paths;

/**
 * Estimates the heap that znodes need. The log refuses writes by this estimate, so it depends only on the content of the tree, and
 * another formula needs a new feature level.
 */
public final class TreeMemory {
    /** The stat of a znode, its place in the parent, and a part of the parent's table. */
    private static final int ZNODE_BYTES = 100;

    /** The entry of an ephemeral, container or TTL znode in its index, without the copy of the path. */
    private static final int INDEX_BYTES = 64;

    private static final int ACL_BYTES = 160;
    private static final int ACL_ENTRY_BYTES = 120;

    private long bytes;
    private int longestName;

    public TreeMemory() {}

    /** Returns the memory of a persistent znode without its ACL. */
    public static long of(Bytes path, int dataLength) {
        // Servers can begin with different lists of members.
        int counted = path.length() == Paths.CONFIG.length() && path.equals(Paths.CONFIG) ? 0 : dataLength;
        return of(path.length(), counted);
    }

    private static long of(int pathLength, int dataLength) {
        return MemoryBudget.footprint((long) ZNODE_BYTES + pathLength + dataLength);
    }

    /** Returns the memory of an ACL. Znodes with equal ACLs share it. */
    public static long of(List<Acl> acl) {
        long sum = ACL_BYTES;
        for (Acl entry : acl) {
            sum += ofEntry(entry.scheme(), entry.id());
        }
        return sum;
    }

    public static long ofEntry(@Nullable Bytes scheme, @Nullable Bytes id) {
        return (long) ACL_ENTRY_BYTES + (scheme == null ? 0 : scheme.length()) + (id == null ? 0 : id.length());
    }

    /** Counts a new znode with the sign 1, or a deleted one with -1. */
    public void add(Bytes path, byte[] record, int sign) {
        long index = ZnodeRecord.owner(record) == Lifetime.STAYS ? 0 : INDEX_BYTES + path.length();
        // Every tree has a root, and not every way to build a tree reports it.
        long root = path.length() == 1 ? of(path, 0) : 0;
        bytes += sign * (of(path, ZnodeRecord.dataLength(record)) + index - root);
        longestName = Math.max(longestName, ZnodeRecord.nameLength(record));
    }

    /** Counts a new persistent znode that is not reserved. */
    public void addPersistent(int pathLength, int nameLength, int dataLength) {
        bytes += of(pathLength, dataLength);
        longestName = Math.max(longestName, nameLength);
    }

    /** Counts new data of a znode. */
    public void replace(Bytes path, byte[] before, byte[] after) {
        bytes += of(path, ZnodeRecord.dataLength(after)) - of(path, ZnodeRecord.dataLength(before));
    }

    public long bytes() {
        return bytes;
    }

    public int longestName() {
        return longestName;
    }
}
