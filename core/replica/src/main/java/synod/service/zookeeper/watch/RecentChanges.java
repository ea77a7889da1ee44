package synod.service.zookeeper.watch;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.storage.References;
import synod.tree.Acl;
import synod.tree.EventType;

/**
 * The most recent changes of the tree, in the order of their zxids. The number of changes is limited. Each server has
 * its own list, which is neither replicated nor stored, and which is empty after a start.
 *
 * <p>The list has two ring buffers: one for numbers and one for the bytes of the paths. They grow up to a maximum size.
 * Then new changes replace the oldest ones. Adding a change allocates nothing else.
 *
 * <p>ZooKeeper loses the changes that a persistent watch misses during a disconnection. Synod sends them from this list before the
 * reply to {@code setWatches2}. A client states only the zxid of its last reply, so an event can arrive twice. If the list is too
 * short, or there are more than 1,000 events, the client gets events with the zxid -1, which mean "read again". A recursive watch then
 * gets {@code NodeDataChanged} for its own path, because ZooKeeper's client passes no {@code NodeChildrenChanged} to it.
 */
public final class RecentChanges {
    /** The average space for the path of a change, in bytes. */
    public static final int PATH_BYTES = 64;

    private static final int FIRST_CAPACITY = 64;
    private static final int LENGTH_BITS = 28;

    private final int mostChanges;

    private long[] zxids;
    private int[] starts;
    /** The number of the type in the high bits, the length of the path in the low bits. */
    private int[] typesAndLengths;

    private List<Acl>[] acls;
    private @Nullable List<Acl>[] parentAcls;
    private byte[] paths;

    private int oldest;
    private int size;
    /** The place of the next path, unless it must begin at 0 again. */
    private int end;

    private long floor;

    /** The number of changes that were ever added. */
    private long added;

    private final ChangeSearch search;

    /**
     * Creates an empty list.
     *
     * @param since the zxid of the current state
     * @param mostChanges the maximum number of changes; 0 to keep none
     */
    public RecentChanges(long since, int mostChanges) {
        this.mostChanges = mostChanges;
        this.floor = since;
        int capacity = Math.min(mostChanges, FIRST_CAPACITY);
        this.zxids = new long[capacity];
        this.starts = new int[capacity];
        this.typesAndLengths = new int[capacity];
        this.acls = newLists(capacity);
        this.parentAcls = newLists(capacity);
        this.paths = new byte[capacity * PATH_BYTES];
        this.search = new ChangeSearch(this, mostChanges);
    }

    @SuppressWarnings({"rawtypes", "unchecked"})
    private static List<Acl>[] newLists(int capacity) {
        return new List[capacity];
    }

    /** Returns true if the list keeps changes. */
    public boolean isKept() {
        return mostChanges > 0;
    }

    /** Returns the zxid after which the list contains every change. */
    public long floor() {
        return floor;
    }

    /** Returns the number of changes. */
    public int size() {
        return size;
    }

    /** Adds the changes of one transaction. Its zxid must be higher than all earlier ones. */
    public void add(Changes changes) {
        if (mostChanges == 0) {
            return;
        }
        // The earlier changes of a huge transaction would only be replaced.
        int first = Math.max(0, changes.size() - mostChanges);
        if (first > 0) {
            clear(changes.zxid(first - 1));
        }
        for (int i = first; i < changes.size(); i++) {
            Bytes path = changes.path(i);
            long zxid = changes.zxid(i);
            if (!makeRoom(path.length())) {
                // The path is longer than the buffer. Remove all earlier changes, because the list must have no gap.
                clear(zxid);
                continue;
            }
            int at = slot(size);
            zxids[at] = zxid;
            starts[at] = end;
            typesAndLengths[at] = changes.type(i).code() << LENGTH_BITS | path.length();
            References.put(acls, at, changes.acl(i));
            References.put(parentAcls, at, changes.parentAcl(i));
            System.arraycopy(path.array(), path.offset(), paths, end, path.length());
            end += path.length();
            size++;
            added++;
        }
    }

    /** Removes all changes. The list is complete again after this zxid. */
    public void clear(long newFloor) {
        Arrays.fill(acls, Acl.OPEN);
        Arrays.fill(parentAcls, null);
        oldest = 0;
        size = 0;
        end = 0;
        floor = newFloor;
    }

    /** Returns the place of a change, counted from the oldest. */
    private int slot(int number) {
        int at = oldest + number;
        return at < zxids.length ? at : at - zxids.length;
    }

    /**
     * Makes room for one more change, whose path will be written at {@link #end}. Returns false if the path is longer
     * than the buffer.
     */
    private boolean makeRoom(int length) {
        if (length > (long) mostChanges * PATH_BYTES || length >= 1 << LENGTH_BITS) {
            return false;
        }
        while (size == zxids.length || !hasPathRoom(length)) {
            if (zxids.length < mostChanges) {
                grow();
            } else {
                dropOldest();
            }
        }
        return true;
    }

    private boolean hasPathRoom(int length) {
        if (size == 0) {
            end = 0;
            return length <= paths.length;
        }
        int first = starts[oldest];
        if (end > first) {
            if (paths.length - end >= length) {
                return true;
            }
            if (first < length) {
                return false;
            }
            end = 0;
            return true;
        }
        return first - end >= length;
    }

    private void dropOldest() {
        floor = zxids[oldest];
        References.put(acls, oldest, Acl.OPEN);
        References.put(parentAcls, oldest, null);
        oldest = slot(1);
        size--;
    }

    /** Doubles the size of the buffers and moves their content to the beginning. */
    private void grow() {
        int capacity = (int) Math.min(mostChanges, 2L * zxids.length);
        long[] newZxids = new long[capacity];
        int[] newStarts = new int[capacity];
        int[] newTypesAndLengths = new int[capacity];
        List<Acl>[] newAcls = newLists(capacity);
        @Nullable List<Acl>[] newParentAcls = newLists(capacity);
        byte[] newPaths = new byte[capacity * PATH_BYTES];
        int newEnd = 0;
        for (int i = 0; i < size; i++) {
            int at = slot(i);
            int length = length(at);
            newZxids[i] = zxids[at];
            newStarts[i] = newEnd;
            newTypesAndLengths[i] = typesAndLengths[at];
            newAcls[i] = acls[at];
            newParentAcls[i] = parentAcls[at];
            System.arraycopy(paths, starts[at], newPaths, newEnd, length);
            newEnd += length;
        }
        zxids = newZxids;
        starts = newStarts;
        typesAndLengths = newTypesAndLengths;
        acls = newAcls;
        parentAcls = newParentAcls;
        paths = newPaths;
        oldest = 0;
        end = newEnd;
    }

    private int length(int at) {
        return typesAndLengths[at] & ((1 << LENGTH_BITS) - 1);
    }

    /**
     * Returns the index of the first change after a zxid, counted from the oldest; {@link #size()} if there is none.
     */
    int firstAfter(long zxid) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (zxids[slot(middle)] <= zxid) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    ChangeSearch search() {
        return search;
    }

    /** Returns a number of the change with this index that stays the same when older changes are removed. */
    long serial(int number) {
        return added - size + number;
    }

    /** Returns the path of the change with this index. It is valid until the next change is added. */
    Bytes path(int number) {
        int at = slot(number);
        return Bytes.wrap(paths, starts[at], length(at));
    }

    /** Adds the change with this index to a list. Its path is valid until the next change is added here. */
    void copy(int number, Changes to) {
        int at = slot(number);
        to.add(EventType.of(typesAndLengths[at] >>> LENGTH_BITS), path(number), zxids[at], acls[at], parentAcls[at]);
    }
}
