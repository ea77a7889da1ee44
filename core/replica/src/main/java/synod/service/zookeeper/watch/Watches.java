package synod.service.zookeeper.watch;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MemoryBudget;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Acl;
import synod.tree.EventType;
import synod.tree.Paths;
import synod.tree.RearmedWatches;
import synod.tree.WatchKind;

/**
 * The watches of the connections to one server. They are neither replicated nor stored.
 *
 * <p>As in ZooKeeper, there are two tables. Data watches react to changes of a znode, child watches to changes of its
 * children. A connection receives one event per change and table, even if several of its watches match. Connections
 * receive events in ascending order.
 */
public final class Watches {
    /** The object of a watched path, its place in a table, and the header of its array. */
    private static final int PATH_BYTES = 64;

    /** The place of a path in the list of a connection, with a part of the list's unused and stale entries. */
    private static final int PAIR_BYTES = 12;

    /** A connection whose watches have needed more than this is remembered when its last watch ends. */
    private static final int SMALL_PEAK_BYTES = 1 << 10;

    /** A closed connection with a longer list of paths loses its watches in slices. */
    private static final int REMOVED_AT_ONCE = 1_024;

    /** The paths in such a slice, a few milliseconds of work. */
    private static final int REMOVED_PER_SLICE = 4_096;

    /** A closed connection, with the paths that it still watches. */
    private record Leftover(long connection, Watcher watcher) {}

    private final ArrayDeque<Leftover> leftovers = new ArrayDeque<>();
    private final WatchedPaths paths = new WatchedPaths();
    private final Map<Long, Watcher> watchers = new LinkedHashMap<>();
    private final LongList told = new LongList();
    private final LongList others = new LongList();
    private final LongList gone = new LongList();
    private int dataWatches;
    private int dataPaths;
    private int childWatches;
    private int recursiveWatches;
    private long bytes;

    /**
     * Adds a watch. Adding the same watch twice has no effect.
     *
     * @throws IllegalArgumentException for {@link WatchKind#ANY}, which cannot be added
     */
    public void add(WatchKind kind, Bytes path, long connection) {
        if (kind == WatchKind.ANY) {
            throw new IllegalArgumentException("cannot add a watch of the kind ANY");
        }
        WatchedPath watched = find(path.array(), path.offset(), path.length());
        if (watched == null) {
            watched = new WatchedPath(path.toArray(), Paths.hash(path.array(), path.offset(), path.length()));
            paths.add(watched);
            bytes += pathBytes(path.length());
        }
        int before = watched.modesOf(connection);
        if (before == 0) {
            watchers.computeIfAbsent(connection, id -> new Watcher()).add(watched);
        }
        put(watched, connection, before, before | modes(kind));
    }

    /** Returns true if the connection has such a watch on exactly this path. */
    public boolean contains(WatchKind kind, Bytes path, long connection) {
        WatchedPath watched = find(path.array(), path.offset(), path.length());
        return watched != null && (watched.modesOf(connection) & modes(kind)) != 0;
    }

    /**
     * Estimates the number of events for a change of a znode. The path need not be valid.
     *
     * @param changesParent true if the znode is created or deleted
     */
    public int countEvents(Bytes path, boolean changesParent) {
        if (isEmpty() || !Paths.isValid(path)) {
            return 0;
        }
        told.clear();
        if (recursiveWatches > 0) {
            addRecursive(path);
        }
        WatchedPath watched = find(path.array(), path.offset(), path.length());
        int events = told.size() + (watched == null ? 0 : watched.sizeOf(WatchedPath.DATA));
        if (changesParent && childWatches > 0 && path.length() > 1) {
            Bytes parent = Paths.parent(path);
            WatchedPath above = find(parent.array(), parent.offset(), parent.length());
            events += above == null ? 0 : above.sizeOf(WatchedPath.CHILDREN);
        }
        return events;
    }

    /** Removes such watches of the connection on exactly this path. Returns false if there were none. */
    public boolean remove(WatchKind kind, Bytes path, long connection) {
        WatchedPath watched = find(path.array(), path.offset(), path.length());
        if (watched == null) {
            return false;
        }
        int before = watched.modesOf(connection);
        if ((before & modes(kind)) == 0) {
            return false;
        }
        put(watched, connection, before, before & ~modes(kind));
        settle(watched, connection);
        forgetUnwatched(watched);
        return true;
    }

    /**
     * Removes all watches of a closed connection. If it has many, they stay for {@link #removeLeftovers}. Until then they count in the sizes
     * and the memory, and a {@link WatchFilter} must refuse their events.
     *
     * @return the number of paths that were visited
     */
    public int removeConnection(long connection) {
        Watcher watcher = watchers.remove(connection);
        if (watcher == null) {
            return 0;
        }
        if (watcher.size > REMOVED_AT_ONCE) {
            leftovers.addLast(new Leftover(connection, watcher));
            return 0;
        }
        int live = watcher.live;
        removeLast(watcher, connection, watcher.size);
        return live;
    }

    /** Returns true if closed connections still have watches. */
    public boolean hasLeftovers() {
        return !leftovers.isEmpty();
    }

    /** Removes a slice of the watches of closed connections. Returns the number of paths that were visited. */
    public int removeLeftovers() {
        Leftover first = leftovers.peekFirst();
        if (first == null) {
            return 0;
        }
        int count = Math.min(REMOVED_PER_SLICE, first.watcher.size);
        removeLast(first.watcher, first.connection, count);
        if (first.watcher.size == 0) {
            leftovers.removeFirst();
        }
        return count;
    }

    private void removeLast(Watcher watcher, long connection, int count) {
        for (int i = watcher.size - count; i < watcher.size; i++) {
            WatchedPath watched = watcher.paths[i];
            // This entry may be stale: the path may have been removed and added again as another object.
            if (watched.isWatchedBy(connection)) {
                put(watched, connection, watched.modesOf(connection), 0);
                forgetUnwatched(watched);
            }
        }
        // The memory of the paths counts as free, so the list must not keep them.
        Arrays.fill(watcher.paths, watcher.size - count, watcher.size, null);
        watcher.size -= count;
    }

    private static int modes(WatchKind kind) {
        return switch (kind) {
            case CHILDREN -> WatchedPath.CHILDREN_ONCE;
            case DATA -> WatchedPath.DATA_ONCE;
            case ANY -> WatchedPath.DATA | WatchedPath.CHILDREN;
            case PERSISTENT -> WatchedPath.DATA_PERSISTENT | WatchedPath.CHILDREN_PERSISTENT;
            case PERSISTENT_RECURSIVE -> WatchedPath.RECURSIVE;
        };
    }

    private void put(WatchedPath watched, long connection, int before, int after) {
        recursiveWatches +=
                Integer.signum(after & WatchedPath.RECURSIVE) - Integer.signum(before & WatchedPath.RECURSIVE);
        countData(connection, Integer.signum(after & WatchedPath.DATA) - Integer.signum(before & WatchedPath.DATA));
        count(watched, -1);
        watched.put(connection, after);
        count(watched, 1);
    }

    private void countData(long connection, int change) {
        Watcher watcher = change == 0 ? null : watchers.get(connection);
        if (watcher != null) {
            watcher.dataPaths += change;
        }
    }

    /** Takes the watches of a path out of the sums before a change, with the sign -1, and adds them after it, with 1. */
    private void count(WatchedPath watched, int sign) {
        int inData = watched.sizeOf(WatchedPath.DATA);
        dataWatches += sign * inData;
        dataPaths += sign * Integer.signum(inData);
        childWatches += sign * watched.sizeOf(WatchedPath.CHILDREN);
        bytes += sign * (watched.setBytes() + (long) PAIR_BYTES * watched.size());
    }

    /** Updates the list of a connection after it lost watches on a path. */
    private void settle(WatchedPath watched, long connection) {
        Watcher watcher = watched.isWatchedBy(connection) ? null : watchers.get(connection);
        if (watcher == null) {
            return;
        }
        watcher.bytes -= cost(watched.length());
        watcher.lose(connection);
        if (watcher.live == 0 && watcher.peakBytes <= SMALL_PEAK_BYTES) {
            watchers.remove(connection);
        }
    }

    private void forgetUnwatched(WatchedPath watched) {
        if (watched.size() == 0) {
            paths.remove(watched);
            bytes -= pathBytes(watched.length()) + watched.setBytes();
            // The lists of connections may still refer to it.
            watched.forget();
        }
    }

    private static long pathBytes(int length) {
        return PATH_BYTES + MemoryBudget.heapOfArray((length + 7L) & -8);
    }

    /** Returns the memory of a watch on a path of this length that no other connection watches. */
    public static long cost(int pathLength) {
        return pathBytes(pathLength) + PAIR_BYTES;
    }

    /** Returns an estimate of the heap that all watches need. */
    public long memoryBytes() {
        return bytes + paths.overflowBytes();
    }

    /** Returns the highest value that {@link #memoryBytesOf} has had for a connection. Small values can be forgotten. */
    public long peakBytesOf(long connection) {
        Watcher watcher = watchers.get(connection);
        return watcher == null ? 0 : watcher.peakBytes;
    }

    /**
     * Returns the connection whose watches need the most memory.
     *
     * @throws java.util.NoSuchElementException if there are no watches
     */
    public long largestConnection() {
        return Collections.max(watchers.keySet(), Comparator.comparingLong(this::memoryBytesOf));
    }

    /** Returns the sum of the {@link #cost} of the paths that a connection watches. */
    public long memoryBytesOf(long connection) {
        Watcher watcher = watchers.get(connection);
        return watcher == null ? 0 : watcher.bytes;
    }

    /** Returns the number of paths that a connection watches. */
    public int countOf(long connection) {
        Watcher watcher = watchers.get(connection);
        return watcher == null ? 0 : watcher.live;
    }

    /** Returns paths that a connection watches, up to a maximum number. */
    public List<Bytes> pathsOf(long connection, int max) {
        Watcher watcher = watchers.get(connection);
        return watcher == null
                ? List.of()
                : Arrays.stream(watcher.paths, 0, watcher.size)
                        .filter(path -> path.isWatchedBy(connection))
                        .map(WatchedPath::path)
                        .distinct()
                        .limit(max)
                        .toList();
    }

    /** Returns true if there are no watches. */
    public boolean isEmpty() {
        return paths.isEmpty();
    }

    /** Returns the number of watches in both tables. A connection counts once for each path and table. */
    public int size() {
        return dataWatches + childWatches;
    }

    /** Sends the events for these changes, in order. {@code sink} must not change the watches. */
    public void trigger(Changes changes, WatchFilter filter, WatchSink sink) {
        trigger(changes, 0, changes.size(), filter, sink);
    }

    /** Sends the events for the changes from one index up to another, which is left out. */
    public void trigger(Changes changes, int from, int to, WatchFilter filter, WatchSink sink) {
        for (int i = from; i < to && !isEmpty(); i++) {
            EventType type = changes.type(i);
            Bytes path = changes.path(i);
            long zxid = changes.zxid(i);
            List<Acl> acl = changes.acl(i);
            tellOfZnode(type, path, zxid, acl, filter, sink);
            if (type == EventType.DELETED) {
                tellOfChildren(EventType.DELETED, path, zxid, acl, true, filter, sink);
            }
            List<Acl> parentAcl = changes.parentAcl(i);
            if (parentAcl != null && childWatches > 0) {
                tellOfChildren(EventType.CHILDREN_CHANGED, Paths.parent(path), zxid, parentAcl, false, filter, sink);
            }
        }
    }

    /** Triggers data watches at the path, and recursive watches of its ancestors. */
    private void tellOfZnode(EventType type, Bytes path, long zxid, List<Acl> acl, WatchFilter filter, WatchSink sink) {
        told.clear();
        WatchedPath watched = find(path.array(), path.offset(), path.length());
        if (watched != null) {
            collect(watched, WatchedPath.DATA, told);
        }
        if (recursiveWatches > 0 && addRecursive(path)) {
            told.sortDistinct();
        }
        if (watched != null) {
            consume(watched, WatchedPath.DATA, WatchedPath.DATA_ONCE);
        }
        for (int i = 0; i < told.size(); i++) {
            long connection = told.get(i);
            if (filter.mayRead(connection, acl)) {
                sink.onEvent(connection, type, path, zxid);
            }
        }
    }

    /** Adds the connections with recursive watches above the path. Returns true if there are any. */
    private boolean addRecursive(Bytes path) {
        int before = told.size();
        byte[] array = path.array();
        int from = path.offset();
        int end = from + path.length();
        if (path.length() > 1) {
            addRecursive(find(Paths.ROOT.array(), Paths.ROOT.offset(), Paths.ROOT.length()));
        }
        int hash = Paths.hashSeed();
        for (int at = from; at < end; at++) {
            if (array[at] == '/' && at > from) {
                addRecursive(paths.get(array, from, at - from, Paths.spread(hash)));
            }
            hash = Paths.hashStep(hash, array[at]);
        }
        return told.size() > before;
    }

    private void addRecursive(@Nullable WatchedPath ancestor) {
        if (ancestor != null) {
            collect(ancestor, WatchedPath.RECURSIVE, told);
        }
    }

    /** Adds the connections that have one of these modes to a list. */
    private static void collect(WatchedPath watched, int modes, LongList list) {
        int size = watched.sizeOf(modes) == 0 ? 0 : watched.size();
        for (int i = 0; i < size; i++) {
            if ((watched.modes(i) & modes) != 0) {
                list.add(watched.connection(i));
            }
        }
    }

    /**
     * Triggers child watches. With {@code onlyOthers}, skips connections that just received an event from the other
     * table.
     */
    private void tellOfChildren(
            EventType type,
            Bytes path,
            long zxid,
            List<Acl> acl,
            boolean onlyOthers,
            WatchFilter filter,
            WatchSink sink) {
        WatchedPath watched = find(path.array(), path.offset(), path.length());
        if (watched == null) {
            return;
        }
        others.clear();
        collect(watched, WatchedPath.CHILDREN, others);
        consume(watched, WatchedPath.CHILDREN, WatchedPath.CHILDREN_ONCE);
        for (int i = 0; i < others.size(); i++) {
            long connection = others.get(i);
            if ((!onlyOthers || !told.containsSorted(connection)) && filter.mayRead(connection, acl)) {
                sink.onEvent(connection, type, path, zxid);
            }
        }
    }

    /** Removes the one-shot watches of a table. */
    private void consume(WatchedPath watched, int table, int oneShot) {
        if (watched.sizeOf(table) == 0) {
            return;
        }
        for (int i = 0; table == WatchedPath.DATA && i < watched.size(); i++) {
            if ((watched.modes(i) & table) == oneShot) {
                countData(watched.connection(i), -1);
            }
        }
        gone.clear();
        count(watched, -1);
        watched.consume(oneShot, gone);
        count(watched, 1);
        for (int i = 0; i < gone.size(); i++) {
            settle(watched, gone.get(i));
        }
        forgetUnwatched(watched);
    }

    /**
     * Executes setWatches and setWatches2. Sends events for znodes that have changed since {@code relativeZxid}, and
     * adds the other watches. These events have the zxid -1.
     */
    public void rearm(
            Tree tree, long connection, long relativeZxid, RearmedWatches lists, WatchFilter filter, WatchSink sink) {
        Znode node = new Znode();
        // As in ZooKeeper, a change ends the watch also if the client may not hear of it. A deleted znode has no ACL.
        BiConsumer<EventType, Bytes> changed = (type, path) -> {
            if (filter.mayRead(connection, node.acl())) {
                sink.onEvent(connection, type, path, -1);
            }
        };
        for (Bytes path : lists.data()) {
            if (!tree.find(path, node)) {
                sink.onEvent(connection, EventType.DELETED, path, -1);
            } else if (node.mzxid() > relativeZxid) {
                changed.accept(EventType.DATA_CHANGED, path);
            } else {
                add(WatchKind.DATA, path, connection);
            }
        }
        for (Bytes path : lists.exists()) {
            if (tree.find(path, node)) {
                changed.accept(EventType.CREATED, path);
            } else {
                add(WatchKind.DATA, path, connection);
            }
        }
        for (Bytes path : lists.children()) {
            if (!tree.find(path, node)) {
                sink.onEvent(connection, EventType.DELETED, path, -1);
            } else if (node.pzxid() > relativeZxid) {
                changed.accept(EventType.CHILDREN_CHANGED, path);
            } else {
                add(WatchKind.CHILDREN, path, connection);
            }
        }
        for (Bytes path : lists.persistent()) {
            add(WatchKind.PERSISTENT, path, connection);
        }
        for (Bytes path : lists.persistentRecursive()) {
            add(WatchKind.PERSISTENT_RECURSIVE, path, connection);
        }
    }

    /**
     * Returns the numbers of connections, paths and watches in the table of data watches, for the command {@code wchs}.
     */
    public Summary summary() {
        int connections = 0;
        for (Watcher watcher : watchers.values()) {
            connections += Integer.signum(watcher.dataPaths);
        }
        return new Summary(connections, dataPaths, dataWatches);
    }

    /** Begins a list of the data watches, grouped by path. The paths are in no special order. */
    public Listing byPath() {
        WatchedPaths.Cursor cursor = paths.new Cursor();
        return visitor -> dataPaths == 0 || cursor.step(watched -> visit(watched, visitor));
    }

    private void visit(WatchedPath watched, Visitor visitor) {
        int size = watched.sizeOf(WatchedPath.DATA) == 0 ? 0 : watched.size();
        for (int i = 0; i < size; i++) {
            long connection = watched.connection(i);
            if ((watched.modes(i) & WatchedPath.DATA) != 0
                    && (leftovers.isEmpty() || watchers.containsKey(connection))) {
                visitor.onWatch(watched.path(), connection);
            }
        }
    }

    /** Begins a list of the data watches, grouped by connection. */
    public Listing byConnection() {
        return new ByConnection();
    }

    private final class ByConnection implements Listing {
        private final Iterator<Long> connections =
                List.copyOf(watchers.keySet()).iterator();
        private long connection;
        private @Nullable Watcher watcher;

        /** The list of the connection at its first step. The watcher moves no entry within an array. */
        private List<WatchedPath> list = List.of();

        private int next;

        /** The visited paths of a list that can have a path twice. */
        private @Nullable Set<WatchedPath> visited;

        @Override
        public boolean step(Visitor visitor) {
            if (watcher == null
                    || next == list.size()
                    || watcher.dataPaths == 0
                    || !watcher.equals(watchers.get(connection))) {
                return !nextConnection();
            }
            WatchedPath watched = list.get(next++);
            if ((watched.modesOf(connection) & WatchedPath.DATA) != 0 && (visited == null || visited.add(watched))) {
                visitor.onWatch(watched.path(), connection);
            }
            return false;
        }

        private boolean nextConnection() {
            if (!connections.hasNext()) {
                return false;
            }
            connection = connections.next();
            watcher = watchers.get(connection);
            if (watcher != null) {
                list = Arrays.asList(watcher.paths).subList(0, watcher.size);
                next = 0;
                visited = watcher.size > watcher.live ? new LinkedHashSet<>() : null;
            }
            return true;
        }
    }

    private @Nullable WatchedPath find(byte[] array, int offset, int length) {
        return paths.get(array, offset, length, Paths.hash(array, offset, length));
    }

    /** Sizes of the table of data watches. */
    public record Summary(int connections, int paths, int watches) {}

    /** A list of watches, which may change between two steps. It has each watch that exists from its first step to its last one. */
    @FunctionalInterface
    public interface Listing {
        /** Visits the watches of a few paths at most. Returns true after the last step. */
        boolean step(Visitor visitor);
    }

    /** Receives watches one by one. */
    @FunctionalInterface
    public interface Visitor {
        /** Called for each pair of a connection and a path. */
        void onWatch(Bytes path, long connection);
    }

    /**
     * The paths that a connection watches. Removing a one-shot watch does not search the list. Its path stays there
     * until a ninth of the list is stale, and may then be in the list twice.
     */
    private static final class Watcher {
        private static final int FIRST_CAPACITY = 2;
        private static final int TOLERATED = 8;

        private WatchedPath[] paths = new WatchedPath[FIRST_CAPACITY];
        private int size;
        private int live;
        private int dataPaths;
        private long bytes;
        private long peakBytes;

        void add(WatchedPath path) {
            if (size == paths.length) {
                paths = Arrays.copyOf(paths, size + Math.max(2, size >> 1));
            }
            paths[size++] = path;
            live++;
            bytes += cost(path.length());
            peakBytes = Math.max(peakBytes, bytes);
        }

        /** Counts one path less. */
        void lose(long connection) {
            live--;
            if (size > live + live / 8 + TOLERATED) {
                cleanUp(connection);
            }
        }

        void cleanUp(long connection) {
            // A listing may still read the old array.
            WatchedPath[] clean = new WatchedPath[size];
            int kept = 0;
            for (int i = 0; i < size; i++) {
                WatchedPath path = paths[i];
                if (!path.isMarked && path.isWatchedBy(connection)) {
                    path.isMarked = true;
                    clean[kept++] = path;
                }
            }
            for (int i = 0; i < kept; i++) {
                clean[i].isMarked = false;
            }
            size = kept;
            paths = Arrays.copyOf(clean, Math.max(FIRST_CAPACITY, size));
        }
    }
}
