package synod.service.zookeeper.tree;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.BytesComparator;
import synod.service.zookeeper.tree.storage.Directory;
import synod.service.zookeeper.tree.storage.Page;
import synod.service.zookeeper.tree.storage.PathCursor;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Paths;

/**
 * The limits and the usage of subtrees. The quota of the subtree {@code /a} consists of two znodes. A client writes
 * {@code /zookeeper/quota/a/zookeeper_limits}. The server updates {@code .../zookeeper_stats} after each change, with
 * the number of znodes and the sum of the lengths of their data. These updates have no version, time or watch event. A
 * change counts only for the longest path that has limits.
 *
 * <p>These znodes contain the complete state. The index of paths with limits is derived from them.
 */
final class Quotas {
    private static final Bytes LIMITS = Paths.of("zookeeper_limits");
    private static final int MOST_PASSED = 16;

    /** The maximum number of subtrees in statistics, to limit the work of the server. */
    private static final int MOST_SHOWN = 256;

    private static final Bytes STATS = Paths.of("zookeeper_stats");

    private final Tree tree;
    private final PathCursor walk;
    private final TreeSet<Bytes> limited = new TreeSet<>(BytesComparator.BY_BYTES);
    private final List<SoftLimit> passed = new ArrayList<>();
    private final TreeMap<String, QuotaFigures> refused = new TreeMap<>();

    Quotas(Tree tree, Directory root) {
        this.tree = tree;
        this.walk = new PathCursor(root);
    }

    /** Returns the subtree whose limits or usage a znode contains; null if it contains neither. */
    private static @Nullable Bytes subject(Bytes path, Bytes name) {
        int prefix = Paths.QUOTA.length();
        int length = path.length() - name.length() - 1;
        boolean isOne = length > prefix + 1
                && path.at(prefix) == '/'
                && path.at(length) == '/'
                && path.slice(0, prefix).equals(Paths.QUOTA)
                && path.slice(length + 1, name.length()).equals(name);
        if (!isOne) {
            return null;
        }
        Bytes subject = path.slice(prefix, length - prefix);
        return subject.equals(Paths.ZOOKEEPER) ? null : subject;
    }

    /** Updates the quotas after a znode was created. {@code dataLength} is the length of its data. */
    void created(Bytes path, int dataLength) {
        Bytes newlyLimited = subject(path, LIMITS);
        if (newlyLimited != null) {
            limited.add(newlyLimited.compact());
        }
        Bytes counted = subject(path, STATS);
        if (counted != null) {
            recount(counted, path);
        }
        changed(path, 1, dataLength);
    }

    /** Updates the quotas after a znode was deleted. */
    void deleted(Bytes path, int dataLength) {
        unloaded(path);
        changed(path, -1, -dataLength);
    }

    /** Updates only the index after a znode was deleted. */
    void unloaded(Bytes path) {
        Bytes unlimited = subject(path, LIMITS);
        if (unlimited != null) {
            limited.remove(unlimited);
        }
    }

    /** Updates the index after a loader has added a znode. */
    void loaded(Bytes path) {
        Bytes subject = subject(path, LIMITS);
        if (subject != null) {
            limited.add(subject.compact());
        }
    }

    /** Adds to the usage of the subtree that this path belongs to. */
    void changed(Bytes path, int count, long bytes) {
        if (limited.isEmpty() || (count == 0 && bytes == 0)) {
            return;
        }
        Bytes subject = subjectOf(path);
        if (subject == null) {
            return;
        }
        Bytes stats = path(subject, STATS);
        if (walk.to(stats)) {
            Quota held = Quota.parse(ZnodeRecord.data(walk.record()));
            Quota now = held.plus(count, bytes);
            tree.replaceUncounted(walk, stats, now.text());
            if (count > 0 || bytes > 0) {
                watchSoftLimits(subject, now);
            }
        }
    }

    private void watchSoftLimits(Bytes subject, Quota held) {
        if (passed.size() >= MOST_PASSED || !walk.to(path(subject, LIMITS))) {
            return;
        }
        Quota limits = Quota.parse(ZnodeRecord.data(walk.record()));
        boolean tooMany = limits.count() > -1 && held.count() > limits.count();
        boolean tooLong = limits.bytes() > -1 && held.bytes() > limits.bytes();
        if (tooMany || tooLong) {
            passed.add(new SoftLimit(Znode.text(subject), held.count(), limits.count(), held.bytes(), limits.bytes()));
        }
    }

    /** Reports the soft limits that were exceeded since the last call, up to a maximum number. */
    void takePassed(Consumer<SoftLimit> sink) {
        if (!passed.isEmpty()) {
            passed.forEach(sink);
            passed.clear();
        }
    }

    /** Returns true for a znode in which the server keeps the usage of a subtree. */
    static boolean isUsage(Bytes path) {
        return subject(path, STATS) != null;
    }

    /** Returns the subtrees with limits that have no quota further down. */
    NavigableSet<Bytes> innermost() {
        TreeSet<Bytes> innermost = new TreeSet<>(limited);
        for (Bytes subject : limited) {
            Bytes outer = subjectOf(Paths.parent(subject));
            if (outer != null) {
                innermost.remove(outer);
            }
        }
        return innermost;
    }

    void recount(Bytes subject) {
        recount(subject, path(subject, STATS));
    }

    /** Counts the znodes at and below {@code subject} and writes the result into the znode {@code stats}. */
    private void recount(Bytes subject, Bytes stats) {
        long count = 0;
        long bytes = 0;
        if (walk.to(subject)) {
            ArrayDeque<Object> rest = new ArrayDeque<>();
            rest.add(walk.entry());
            for (Object entry = rest.pollLast(); entry != null; entry = rest.pollLast()) {
                tree.work().add(2);
                count++;
                bytes += ZnodeRecord.dataLength(Page.record(entry));
                if (entry instanceof Directory directory) {
                    addChildren(directory, rest);
                }
            }
        }
        if (walk.to(stats)) {
            Quota before = Quota.parse(ZnodeRecord.data(walk.record()));
            tree.replaceUncounted(walk, stats, before.with(count, bytes).text());
        }
    }

    private static void addChildren(Directory directory, ArrayDeque<Object> rest) {
        for (int i = 0; i < directory.pageCount(); i++) {
            Page page = directory.page(i);
            for (int j = 0; j < page.used; j++) {
                rest.addLast(page.entries[j]);
            }
        }
    }

    /** Returns true if a hard limit forbids this additional usage at this path, in the applied state. */
    boolean forbids(Bytes path, int count, long bytes) {
        if (limited.isEmpty() || (count == 0 && bytes == 0)) {
            return false;
        }
        Bytes subject = subjectOf(path);
        if (subject == null || !walk.to(path(subject, LIMITS))) {
            return false;
        }
        Quota limits = Quota.parse(ZnodeRecord.data(walk.record()));
        if (!walk.to(path(subject, STATS))) {
            return false;
        }
        Quota held = Quota.parse(ZnodeRecord.data(walk.record()));
        boolean tooMany = count != 0 && limits.hardCount() > -1 && held.count() + count > limits.hardCount();
        boolean tooLong = bytes != 0 && limits.hardBytes() > -1 && held.bytes() + bytes > limits.hardBytes();
        if (tooMany || tooLong) {
            countRefusal(namespace(path));
        }
        return tooMany || tooLong;
    }

    private void countRefusal(String namespace) {
        if (refused.size() < MOST_SHOWN || refused.containsKey(namespace)) {
            refused.put(
                    namespace,
                    refused.getOrDefault(namespace, QuotaFigures.NONE).withRefusal());
        }
    }

    /** Returns the name of the child of the root that contains this path. */
    private static String namespace(Bytes path) {
        int end = 1;
        while (end < path.length() && path.at(end) != '/') {
            end++;
        }
        return Znode.text(path.slice(1, end - 1));
    }

    /** Returns statistics by namespace, for a limited number of subtrees. */
    Map<String, QuotaFigures> figures() {
        TreeMap<String, QuotaFigures> figures = new TreeMap<>(refused);
        int shown = 0;
        for (Bytes subject : limited) {
            if (shown++ == MOST_SHOWN) {
                break;
            }
            String namespace = namespace(subject);
            figures.put(
                    namespace,
                    figures.getOrDefault(namespace, QuotaFigures.NONE)
                            .plus(quotaAt(path(subject, LIMITS)), quotaAt(path(subject, STATS))));
        }
        return figures;
    }

    /** Returns the first quota whose path sorts after this one, or null. */
    @Nullable
    QuotaUsage after(Bytes path) {
        Bytes subject = limited.higher(path);
        return subject == null
                ? null
                : new QuotaUsage(subject, quotaAt(path(subject, LIMITS)), quotaAt(path(subject, STATS)));
    }

    private Quota quotaAt(Bytes path) {
        return Quota.parse(walk.to(path) ? ZnodeRecord.data(walk.record()) : null);
    }

    /** Returns the longest path with limits that is equal to this one or above it. */
    private @Nullable Bytes subjectOf(Bytes path) {
        for (int end = path.length(); end > 1; end = lastSlash(path, end)) {
            Bytes candidate = path.slice(0, end);
            if (limited.contains(candidate)) {
                return candidate;
            }
        }
        return null;
    }

    private static int lastSlash(Bytes path, int end) {
        int at = end - 1;
        while (at > 0 && path.at(at) != '/') {
            at--;
        }
        return at;
    }

    private static Bytes path(Bytes subject, Bytes name) {
        byte[] path = new byte[Paths.QUOTA.length() + subject.length() + 1 + name.length()];
        int at = append(path, 0, Paths.QUOTA);
        at = append(path, at, subject);
        path[at] = '/';
        append(path, at + 1, name);
        return Bytes.wrap(path);
    }

    private static int append(byte[] path, int at, Bytes part) {
        System.arraycopy(part.array(), part.offset(), path, at, part.length());
        return at + part.length();
    }
}
