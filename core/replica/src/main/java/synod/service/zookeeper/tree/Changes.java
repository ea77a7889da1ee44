package synod.service.zookeeper.tree;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.storage.References;
import synod.tree.Acl;
import synod.tree.EventType;
import synod.tree.Lifetime;

/**
 * The changes that transactions made, in order, with the data that watches need. The list is reused: the tree adds
 * changes, and the owner clears the list.
 */
public final class Changes {
    private static final int FIRST_CAPACITY = 16;

    private EventType[] types = new EventType[FIRST_CAPACITY];
    private @Nullable Bytes[] paths = new @Nullable Bytes[FIRST_CAPACITY];
    private long[] zxids = new long[FIRST_CAPACITY];
    private int[] dataLengths = new int[FIRST_CAPACITY];
    private boolean[] ttls = new boolean[FIRST_CAPACITY];

    @SuppressWarnings({"rawtypes", "unchecked"})
    private List<Acl>[] acls = new List[FIRST_CAPACITY];

    @SuppressWarnings({"rawtypes", "unchecked"})
    private @Nullable List<Acl>[] parentAcls = new List[FIRST_CAPACITY];

    private int size;

    /** Returns the number of changes. */
    public int size() {
        return size;
    }

    /**
     * Returns the type of a change: created, deleted or data changed. The first two also change the children of the
     * parent.
     */
    public EventType type(int index) {
        return types[index];
    }

    /** Returns the path of the changed znode. */
    public Bytes path(int index) {
        return Objects.requireNonNull(paths[index]);
    }

    /** Returns the paths of all changes, in order. */
    public List<Bytes> paths() {
        return IntStream.range(0, size).mapToObj(this::path).toList();
    }

    /** Returns the zxid of a change. */
    public long zxid(int index) {
        return zxids[index];
    }

    /** Returns the length of the data that a change has written. */
    public int dataLength(int index) {
        return dataLengths[index];
    }

    /** Sets the length of the data that the last change has written. */
    void setDataLength(int length) {
        dataLengths[size - 1] = length;
    }

    /** Returns true if a change has created or deleted a znode with a time to live. */
    public boolean hasTtl(int index) {
        return ttls[index];
    }

    /** Sets the lifetime of the znode that the last change has created or deleted. */
    void setLifetime(long lifetime) {
        ttls[size - 1] = Lifetime.hasTtl(lifetime);
    }

    /** Returns the access list of the znode, as created or as before the delete or write. */
    public List<Acl> acl(int index) {
        return acls[index];
    }

    /** Returns the access list of the parent; null if the data changed, because that does not affect the parent. */
    public @Nullable List<Acl> parentAcl(int index) {
        return parentAcls[index];
    }

    /** Removes all changes. */
    public void clear() {
        for (int i = 0; i < size; i++) {
            paths[i] = null;
        }
        size = 0;
    }

    public void add(EventType type, Bytes path, long zxid, List<Acl> acl, @Nullable List<Acl> parentAcl) {
        if (size == types.length) {
            int capacity = 2 * size;
            types = Arrays.copyOf(types, capacity);
            paths = Arrays.copyOf(paths, capacity);
            zxids = Arrays.copyOf(zxids, capacity);
            dataLengths = Arrays.copyOf(dataLengths, capacity);
            ttls = Arrays.copyOf(ttls, capacity);
            acls = Arrays.copyOf(acls, capacity);
            parentAcls = Arrays.copyOf(parentAcls, capacity);
        }
        References.put(types, size, type);
        paths[size] = path;
        zxids[size] = zxid;
        dataLengths[size] = 0;
        ttls[size] = false;
        References.put(acls, size, acl);
        References.put(parentAcls, size, parentAcl);
        size++;
    }
}
