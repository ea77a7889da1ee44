package synod.service.zookeeper.tree;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.EventType;

/**
 * The changes that transactions made, in order, with the data that watches need. The list is reused: the tree adds
 * changes, and the owner clears the list.
 */
public final class Changes {
    private static final int FIRST_CAPACITY = 16;

    private EventType[] types = new EventType[FIRST_CAPACITY];
    private Bytes[] paths = new Bytes[FIRST_CAPACITY];
    private long[] zxids = new long[FIRST_CAPACITY];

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
        return paths[index];
    }

    /** Returns the paths of all changes, in order. */
    public List<Bytes> paths() {
        return List.of(Arrays.copyOf(paths, size));
    }

    /** Returns the zxid of a change. */
    public long zxid(int index) {
        return zxids[index];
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
            paths[i] = Bytes.EMPTY;
        }
        size = 0;
    }

    public void add(EventType type, Bytes path, long zxid, List<Acl> acl, @Nullable List<Acl> parentAcl) {
        if (size == types.length) {
            int capacity = 2 * size;
            types = Arrays.copyOf(types, capacity);
            paths = Arrays.copyOf(paths, capacity);
            zxids = Arrays.copyOf(zxids, capacity);
            acls = Arrays.copyOf(acls, capacity);
            parentAcls = Arrays.copyOf(parentAcls, capacity);
        }
        types[size] = type;
        paths[size] = path;
        zxids[size] = zxid;
        acls[size] = acl;
        parentAcls[size] = parentAcl;
        size++;
    }
}
