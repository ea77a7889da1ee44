package synod.feature.mirror.apache;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.client.AccessRule;
import synod.client.Call;
import synod.kernel.Bytes;
import synod.service.mirror.state.PathRange;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Paths;
import synod.tree.Stat;

/**
 * The index of the znodes that the mirror has, or will get in a chunk. It keeps a Stat and a hash for each, and no data. A read
 * compares znodes with the source, and reports each difference as a row. The rows always fit the tree of the mirror: a parent comes
 * before its children, and is deleted after them.
 */
final class ApacheTree {
    /** The maximum number of znodes that are read at once. */
    static final int GROUP_ZNODES = 1_000;

    /** The data of the znodes that are read at once has at most this length, plus that of one znode. */
    private static final int GROUP_BYTES = 1 << 20;

    // The heap of a path in the index, and of one that waits to be read, besides its bytes.
    private static final int KNOWN_BYTES = 208;
    private static final int UNREAD_BYTES = 80;

    /** Receives the differences, in order. */
    interface Differences {
        /** Takes a row. The index contains it already. */
        void add(ZnodeRow row) throws InterruptedException;

        /** Reports the first ephemeral of a session, or the deletion of its last one. The row follows. */
        void onOwner(long session, boolean hasEphemerals);
    }

    /** The reason for a read. */
    private enum Purpose {
        /** An event has named the znode, or a list of children. */
        FOLLOW,
        /** The znode is compared, with its children. */
        CHECK,
        /** The znode is compared, and its data is needed in any case. */
        COPY
    }

    /** The last reading of a znode. */
    private static final class Known {
        Stat stat;

        /** False until the data is read. The mirror has not received the znode before that. */
        boolean isRead;

        long hash;

        /** The Stat at the last reading of the children; null if there was none. */
        @Nullable
        Stat listed;

        boolean hasNegativeCounter;

        /** The zxid of the source before the last complete comparison. */
        long checkedZxid = -1;

        Known(Stat stat) {
            this.stat = stat;
        }
    }

    /**
     * The first reply for one znode, and the further reads that it needs.
     *
     * @param list null if the znode does not exist
     */
    private record Reading(Bytes path, Call.@Nullable AccessList list, boolean needsData, boolean needsChildren) {}

    private final ApacheSession session;
    private final Differences differences;
    private final TreeMap<Bytes, Known> index = new TreeMap<>(Paths::compare);
    private final TreeSet<Bytes> unread = new TreeSet<>(Paths::compare);
    private final Map<Long, Integer> ephemerals = new HashMap<>();
    private boolean isIndexing = true;
    private long sourceZxid = -1;
    private long newestZxid;
    private long bytes;

    ApacheTree(ApacheSession session, Differences differences) {
        this.session = session;
        this.differences = differences;
        addUnread(Paths.ROOT);
    }

    /** Returns the zxid of the source at the last {@link #sync}. */
    long sourceZxid() {
        return sourceZxid;
    }

    /** Returns the highest zxid in any reply. */
    long newestZxid() {
        return Math.max(newestZxid, sourceZxid);
    }

    int size() {
        return index.size();
    }

    /** Returns the sessions that own ephemerals. */
    List<Long> owners() {
        return List.copyOf(ephemerals.keySet());
    }

    /** Learns the zxid of the source, and the paths that have changed up to it. */
    void sync() throws InterruptedException {
        sourceZxid = session.sync();
        session.takeChanges().forEach(this::addNamed);
    }

    private void addNamed(String text) {
        Bytes path = pathOf(text);
        if (!Paths.contains(Paths.CONFIG, path)) {
            addUnread(path);
        }
    }

    private void addUnread(Bytes path) {
        if (unread.add(path)) {
            count(UNREAD_BYTES + path.length());
        }
    }

    private void count(int moreBytes) {
        bytes += moreBytes;
        session.onIndex(bytes);
    }

    private static Bytes pathOf(String text) {
        Bytes path = Paths.of(text);
        if (!Paths.isValid(path)) {
            throw new UnreadableZnodeException("/", "the path " + text + " is not valid in Synod: delete that znode");
        }
        return path;
    }

    /** Returns true if changed or new paths wait for {@link #readNext}. */
    boolean hasUnread() {
        return !unread.isEmpty();
    }

    /** Reads a group of the changed and new paths. Until there are none for the first time, it only builds the index. */
    void readNext() throws InterruptedException {
        List<Bytes> paths = new ArrayList<>();
        while (paths.size() < GROUP_ZNODES && !unread.isEmpty()) {
            Bytes path = Objects.requireNonNull(unread.pollFirst());
            count(-UNREAD_BYTES - path.length());
            paths.add(path);
        }
        read(paths, Purpose.FOLLOW, new ArrayList<>());
        isIndexing &= !unread.isEmpty();
    }

    /** Compares a group of the znodes that were not compared at the present zxid. Returns the remaining range, or null. */
    @Nullable
    PathRange checkNext(PathRange range) throws InterruptedException {
        List<Bytes> paths = new ArrayList<>();
        for (Map.Entry<Bytes, Known> entry : from(range).entrySet()) {
            if (paths.size() == GROUP_ZNODES) {
                break;
            }
            if (entry.getValue().checkedZxid != sourceZxid) {
                paths.add(entry.getKey());
            }
        }
        read(paths, Purpose.CHECK, new ArrayList<>());
        return paths.size() < GROUP_ZNODES
                ? null
                : cut(range, paths.get(paths.size() - 1)).rest();
    }

    /**
     * Compares the beginning of a range with the source, and returns that part.
     *
     * @param rows receives all znodes of the part; null if they are not needed
     */
    PathRange check(PathRange range, @Nullable List<ZnodeRow> rows) throws InterruptedException {
        List<Bytes> paths = new ArrayList<>();
        long bytes = 0;
        boolean isCut = false;
        for (Map.Entry<Bytes, Known> entry : from(range).entrySet()) {
            isCut = paths.size() == GROUP_ZNODES || (rows != null && bytes > GROUP_BYTES);
            if (isCut || !range.contains(entry.getKey())) {
                isCut &= range.contains(entry.getKey());
                break;
            }
            paths.add(entry.getKey());
            bytes += entry.getValue().stat.dataLength();
        }
        int count = rows == null ? read(paths, Purpose.CHECK, new ArrayList<>()) : read(paths, Purpose.COPY, rows);
        return isCut || count < paths.size() ? cut(range, paths.get(count - 1)) : range;
    }

    private static PathRange cut(PathRange range, Bytes through) {
        return new PathRange(range.subtree(), range.after(), through);
    }

    private Map<Bytes, Known> from(PathRange range) {
        return index.tailMap(range.isFirst() ? range.subtree() : range.after(), range.isFirst());
    }

    /** Returns the sum of the hashes of the znodes in a range. */
    long hash(PathRange range) {
        return from(range).entrySet().stream()
                .takeWhile(entry -> range.contains(entry.getKey()))
                .mapToLong(entry -> entry.getValue().hash)
                .sum();
    }

    /** Reads znodes in the order of the tree, and returns their number. Only a copy can end early, if the data is long. */
    private int read(List<Bytes> paths, Purpose purpose, List<ZnodeRow> copied) throws InterruptedException {
        List<CompletableFuture<Call.AccessList>> lists = session.sendAll(
                paths.stream().map(path -> Call.acl(Paths.text(path))).toList());
        int count = 0;
        while (count < paths.size() && (count == 0 || purpose != Purpose.COPY)) {
            List<Reading> readings = new ArrayList<>();
            for (long bytes = 0; count < paths.size() && bytes <= GROUP_BYTES; count++) {
                Call.AccessList list = session.find(lists.get(count));
                Reading reading = plan(paths.get(count), list, purpose);
                bytes += list != null && reading.needsData() ? list.stat().dataLength() : 0;
                readings.add(reading);
            }
            Iterator<CompletableFuture<Call.Data>> data = send(readings, Reading::needsData, Call::data);
            Iterator<CompletableFuture<Call.Children>> children =
                    send(readings, Reading::needsChildren, Call::children);
            for (Reading reading : readings) {
                ZnodeRow row = finish(
                        reading,
                        reading.needsData() ? session.find(data.next()) : null,
                        reading.needsChildren() ? session.find(children.next()) : null,
                        purpose);
                if (row != null && purpose == Purpose.COPY) {
                    copied.add(row);
                }
            }
        }
        return count;
    }

    /** A server without recursive watches sets its watches again with these reads. */
    private <T> Iterator<CompletableFuture<T>> send(
            List<Reading> readings, Predicate<Reading> isNeeded, Function<String, Call<T>> request)
            throws InterruptedException {
        return session.sendAll(readings.stream()
                        .filter(isNeeded)
                        .map(reading -> request.apply(Paths.text(reading.path())))
                        .map(read -> session.needsWatches() ? read.watched() : read)
                        .toList())
                .iterator();
    }

    /** Decides from the Stat if the data and the children must be read. */
    private Reading plan(Bytes path, Call.@Nullable AccessList list, Purpose purpose) throws InterruptedException {
        if (list == null) {
            return new Reading(path, null, false, false);
        }
        Stat stat = list.stat();
        Known known = index.get(path);
        boolean isNew = known == null || known.stat.czxid() != stat.czxid();
        if (known == null || isNew || known.stat.aversion() != stat.aversion()) {
            session.requireWhole(Paths.text(path), list.acl());
        }
        // The usage of a quota changes without a trace in the Stat.
        boolean isEqual =
                known != null && known.isRead && known.stat.equals(stat) && !Paths.contains(Paths.QUOTA, path);
        boolean needsData = !isIndexing && (purpose == Purpose.COPY || !isEqual);
        boolean isListed = known != null && !isNew && haveSameChildren(known.listed, stat);
        boolean needsChildren = !isListed
                && (session.needsWatches() || (stat.numChildren() > 0 && (isNew || purpose != Purpose.FOLLOW)));
        return new Reading(path, list, needsData, needsChildren);
    }

    private static boolean haveSameChildren(@Nullable Stat one, Stat other) {
        return one != null
                && one.pzxid() == other.pzxid()
                && one.cversion() == other.cversion()
                && one.numChildren() == other.numChildren();
    }

    /** Puts the replies into the index. Returns the row if the data was read. */
    private @Nullable ZnodeRow finish(
            Reading reading, Call.@Nullable Data data, Call.@Nullable Children children, Purpose purpose)
            throws InterruptedException {
        Bytes path = reading.path();
        Call.AccessList list = reading.list();
        if (list == null) {
            if (session.needsWatches() && index.containsKey(path)) {
                // A later list of the parent can show a new znode of this name. It looked known, and has no watch.
                addUnread(path);
            }
            remove(path);
            return null;
        }
        long czxid = list.stat().czxid();
        if ((reading.needsData() && (data == null || data.stat().czxid() != czxid))
                || (reading.needsChildren()
                        && (children == null || children.stat().czxid() != czxid))) {
            // The znode was deleted between the reads.
            remove(path);
            addUnread(path);
            return null;
        }
        Known known = index.get(path);
        boolean isNew = known == null || known.stat.czxid() != czxid;
        if (known == null || isNew) {
            remove(path);
            known = insert(path, list.stat(), data != null);
        }
        if (known == null) {
            return null;
        }
        if (children != null) {
            addChildren(path, known, children);
        }
        known.checkedZxid = purpose == Purpose.FOLLOW ? -1 : sourceZxid;
        return data == null ? null : update(path, known, list, data, isNew);
    }

    /** Adds a znode to the index. Returns null if its parent is outdated: the next reading of the parent then finds it again. */
    private @Nullable Known insert(Bytes path, Stat stat, boolean hasData) {
        Known parent = index.get(Paths.parent(path));
        if ((path.length() > 1 && (parent == null || parent.stat.ephemeralOwner() != 0)) || !(hasData || isIndexing)) {
            return null;
        }
        long owner = stat.ephemeralOwner();

        if (owner != 0 && ephemerals.merge(owner, 1, Integer::sum) == 1 && !isIndexing) {
            differences.onOwner(owner, true);
        }
        Known known = new Known(stat);
        if (index.put(path, known) == null) {
            count(KNOWN_BYTES + path.length());
        }
        return known;
    }

    /** Notes the new children. Each deleted child has an event of its own. */
    private void addChildren(Bytes parent, Known known, Call.Children children) {
        known.listed = children.stat();
        known.hasNegativeCounter |= ChildCounter.isNegative(children.stat(), children.names());
        String prefix = parent.length() == 1 ? "/" : Paths.text(parent) + "/";
        for (String name : children.names()) {
            if (!index.containsKey(pathOf(prefix + name))) {
                addNamed(prefix + name);
            }
        }
    }

    private ZnodeRow update(Bytes path, Known known, Call.AccessList list, Call.Data data, boolean isNew)
            throws InterruptedException {
        Stat stat = data.stat();
        // If the access list has changed between the reads, its version stays with it. The next read then differs
        // again.
        int aversion = list.stat().aversion();
        byte[] bytes = data.data();
        ZnodeRow row = new ZnodeRow(
                ZnodeRow.Kind.PUT,
                path,
                stat.czxid(),
                stat.mzxid(),
                stat.pzxid(),
                stat.ctime(),
                stat.mtime(),
                Lifetime.ofSession(stat.ephemeralOwner()),
                stat.version(),
                aversion,
                ChildCounter.of(stat, known.hasNegativeCounter),
                stat.numChildren(),
                entries(list.acl()),
                bytes == null ? null : Bytes.wrap(bytes));
        long hash = row.hash(true);
        boolean differs = isNew || (known.isRead && known.hash != hash);
        known.stat = aversion == stat.aversion() ? stat : list.stat();
        known.listed = haveSameChildren(known.listed, known.stat) ? known.stat : known.listed;
        known.hash = hash;
        known.isRead = true;
        newestZxid = Math.max(newestZxid, row.newestZxid());
        if (differs) {
            differences.add(isNew ? row.with(ZnodeRow.Kind.CREATE, path, row.data()) : row);
        }
        return row;
    }

    /** An empty list allows everything in ZooKeeper. */
    private static List<Acl> entries(List<AccessRule> acl) {
        return acl.isEmpty() || acl.equals(AccessRule.OPEN)
                ? Acl.OPEN
                : acl.stream()
                        .map(rule -> Acl.of(rule.permissions(), rule.scheme(), rule.id()))
                        .toList();
    }

    /** Deletes a subtree from the index, each child before its parent. */
    private void remove(Bytes subtree) throws InterruptedException {
        List<Bytes> paths = new ArrayList<>();
        for (Bytes path : index.tailMap(subtree, true).keySet()) {
            if (!Paths.contains(subtree, path)) {
                break;
            }
            paths.add(path);
        }
        for (int i = paths.size() - 1; i >= 0; i--) {
            Known known = Objects.requireNonNull(index.remove(paths.get(i)));
            count(-KNOWN_BYTES - paths.get(i).length());
            long owner = known.stat.ephemeralOwner();
            if (owner != 0 && ephemerals.compute(owner, ApacheTree::oneLess) == null && !isIndexing) {
                differences.onOwner(owner, false);
            }
            if (known.isRead) {
                differences.add(ZnodeRow.of(ZnodeRow.Kind.DELETE, paths.get(i))
                        .withCounters(known.stat.version(), 0, Lifetime.ofSession(owner)));
            }
        }
    }

    private static @Nullable Integer oneLess(Long session, @Nullable Integer count) {
        return count == null || count == 1 ? null : count - 1;
    }
}
