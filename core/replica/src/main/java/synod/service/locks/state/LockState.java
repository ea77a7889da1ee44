package synod.service.locks.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.tree.Hash64;
import synod.tree.Paths;

/** The nodes and sessions of a {@link LockTable}, with their digest. The entries are immutable. */
final class LockState {
    // The log refuses commands by these estimates, so other values need a new feature level.
    private static final int NODE_BYTES = 600;
    private static final int SESSION_BYTES = 2_000;
    private static final int PRINCIPAL_BYTES = 48;
    private static final int REQUEST_BYTES = 160;
    private static final int MARK_BYTES = 20;

    /** Orders paths by their number of components, and then by their bytes. So siblings are neighbours. */
    static final Comparator<Bytes> BY_DEPTH = Comparator.comparingInt(LockState::depth)
            .thenComparing((one, other) -> Arrays.compareUnsigned(
                    one.array(),
                    one.offset(),
                    one.offset() + one.length(),
                    other.array(),
                    other.offset(),
                    other.offset() + other.length()));

    private final TreeMap<Long, LockNode> nodes = new TreeMap<>();
    private final TreeMap<Bytes, Long> names = new TreeMap<>(BY_DEPTH);
    private final TreeMap<Long, LockSession> sessions = new TreeMap<>();

    /** The nodes whose locks a session holds or waits for, by session. */
    private final TreeMap<Long, TreeSet<Long>> locked = new TreeMap<>();

    private final ByteWriter scratch = new ByteWriter(256);

    final LockUsage usage = new LockUsage();
    final LockCounts counts = new LockCounts();
    CellDelay delay = CellDelay.NONE;

    /** The ensemble that has granted the locks; 0 if no master has recorded it. */
    long ensemble;

    /** The highest generation of a lock whose node the master has deleted. New locks begin there. */
    long firstGeneration;

    /** The ensembles whose files this cell has taken over in planned switches, oldest first. Empty below feature level 7. */
    List<Long> predecessors = List.of();

    private CellState cell = CellState.NEW;
    private int requests;
    private long dataBytes;
    private long sessionBytes;
    private long sessionsOpened;
    private long lastInstance;

    /** The sum of the hashes of all nodes and sessions. */
    private long sum;

    private static int depth(Bytes path) {
        int depth = 0;
        for (int i = 0; i < path.length(); i++) {
            if (path.at(i) == '/') {
                depth++;
            }
        }
        return path.length() == 1 ? 0 : depth;
    }

    /** Restores the counters from a snapshot. */
    void restore(long opened, long instance) {
        sessionsOpened = opened;
        lastInstance = instance;
    }

    /** Returns the number of holders, lock delays and waiting requests of all locks. */
    int requests() {
        return requests;
    }

    long dataBytes() {
        return dataBytes;
    }

    long sessionBytes() {
        return sessionBytes + (long) REQUEST_BYTES * requests;
    }

    private static long memory(LockNode node) {
        return (long) NODE_BYTES
                + node.path().length()
                + node.owner().length()
                + node.acl().length()
                + node.content().length();
    }

    private static long memory(LockSession session) {
        long bytes = (long) SESSION_BYTES + session.label().length();
        for (Bytes principal : session.principals()) {
            bytes += PRINCIPAL_BYTES + principal.length();
        }
        CacheMarks cached = session.cached();
        return bytes + (cached == null ? 0 : (long) MARK_BYTES * cached.marks().size());
    }

    CellState cell() {
        return cell;
    }

    void put(CellState next) {
        sum += hash(next) - hash(cell);
        cell = next;
    }

    private long hash(CellState values) {
        scratch.reset();
        values.write(scratch);
        return LockStateCodec.hash(scratch);
    }

    long sessionsOpened() {
        return sessionsOpened;
    }

    long lastInstance() {
        return lastInstance;
    }

    long nextSession() {
        return ++sessionsOpened;
    }

    /** Returns a number above the floor and above all earlier instances. */
    long nextInstance(long floor) {
        lastInstance = Math.max(lastInstance, floor) + 1;
        return lastInstance;
    }

    long digest() {
        long digest = Hash64.fold(Hash64.fold(sum + firstGeneration, sessionsOpened), lastInstance);
        for (long predecessor : predecessors) {
            digest = Hash64.fold(digest, predecessor);
        }
        return hasHandover()
                ? Hash64.fold(Hash64.fold(Hash64.fold(digest, ensemble), delay.number()), delay.millis())
                : digest;
    }

    /** Returns true if the fields that feature level 1 lacks are in use. */
    boolean hasHandover() {
        return ensemble != 0 || delay.number() != 0 || firstGeneration != 0 || !predecessors.isEmpty();
    }

    @Nullable
    LockNode node(long instance) {
        return nodes.get(instance);
    }

    @Nullable
    LockNode node(Bytes path) {
        Long instance = names.get(path);
        return instance == null ? null : nodes.get(instance);
    }

    Collection<LockNode> nodes() {
        return Collections.unmodifiableCollection(nodes.values());
    }

    Collection<LockNode> nodesAfter(long instance) {
        return Collections.unmodifiableCollection(nodes.tailMap(instance, false).values());
    }

    /** Returns the nodes in a directory, in the order of their names. */
    List<LockNode> children(LockNode directory) {
        Bytes path = directory.path();
        ByteWriter first = new ByteWriter(path.length() + 2);
        first.write(path);
        if (path.length() > 1) {
            first.writeByte('/');
        }

        // No name contains this byte, so all children come after it.
        first.writeByte(0);
        Bytes start = first.toBytes();
        List<LockNode> children = new ArrayList<>(directory.children());
        for (Map.Entry<Bytes, Long> entry : names.tailMap(start).entrySet()) {
            Bytes name = entry.getKey();
            if (!Paths.parent(name).equals(path)) {
                break;
            }
            LockNode child = nodes.get(entry.getValue());
            if (child != null) {
                children.add(child);
            }
        }
        return children;
    }

    /** Returns the directory that contains a path, or null. */
    @Nullable
    LockNode parent(Bytes path) {
        int slash = path.length() - 1;
        while (slash > 0 && path.at(slash) != '/') {
            slash--;
        }
        return path.length() == 1 ? null : node(slash == 0 ? Paths.ROOT : path.slice(0, slash));
    }

    /** Adds a node, or replaces the one with the same instance. */
    void put(LockNode node) {
        LockNode before = nodes.put(node.instance(), node);
        if (before == null) {
            names.put(node.path(), node.instance());
            usage.add(node, 1);
        } else {
            sum -= hash(before);
            counts.add(before.lock(), -1);
            usage.resize(node, node.content().length() - before.content().length());
        }
        sum += hash(node);
        counts.add(node.lock(), 1);
        dataBytes += memory(node) - (before == null ? 0 : memory(before));
        requests += node.lock().size() - (before == null ? 0 : before.lock().size());
    }

    void remove(LockNode node) {
        nodes.remove(node.instance());
        names.remove(node.path());
        usage.add(node, -1);
        sum -= hash(node);
        dataBytes -= memory(node);
    }

    private long hash(LockNode node) {
        scratch.reset();
        LockStateCodec.writeNode(scratch, node);
        return LockStateCodec.hash(scratch);
    }

    @Nullable
    LockSession session(long id) {
        return sessions.get(id);
    }

    @Nullable
    LockSession sessionAfter(long id) {
        Long next = sessions.higherKey(id);
        return next == null ? null : sessions.get(next);
    }

    Collection<LockSession> sessions() {
        return Collections.unmodifiableCollection(sessions.values());
    }

    void put(LockSession session) {
        sessions.put(session.id(), session);
        sum += hash(session);
        sessionBytes += memory(session);
    }

    void remove(LockSession session) {
        sessions.remove(session.id());
        sum -= hash(session);
        sessionBytes -= memory(session);
    }

    private long hash(LockSession session) {
        scratch.reset();
        LockStateCodec.writeSession(scratch, session);
        return LockStateCodec.hash(scratch);
    }

    /** Records that a session holds the lock of a node, or waits for it. */
    void addLocked(long session, long instance) {
        locked.computeIfAbsent(session, key -> new TreeSet<>()).add(instance);
    }

    /** Removes the record of {@link #addLocked} if no handle of the session is left in the lock. */
    void reviewLocked(long session, LockNode node) {
        TreeSet<Long> instances = locked.get(session);
        NodeLock lock = node.lock();
        if (instances != null
                && lock.waiters().stream().noneMatch(hold -> hold.session() == session)
                && lock.holds().stream().noneMatch(hold -> hold.session() == session && !hold.isDelayed())) {
            instances.remove(node.instance());
            if (instances.isEmpty()) {
                locked.remove(session);
            }
        }
    }

    Collection<Long> lockedInstances(long session) {
        return Collections.unmodifiableCollection(locked.getOrDefault(session, new TreeSet<>()));
    }

    /** Returns the nodes whose locks a session holds or waits for, in ascending order. */
    List<LockNode> locked(long session) {
        List<LockNode> result = new ArrayList<>();
        for (long instance : lockedInstances(session)) {
            LockNode node = nodes.get(instance);
            if (node != null) {
                result.add(node);
            }
        }
        return result;
    }

    /** Removes and returns the nodes whose locks a session holds or waits for, in ascending order. */
    List<Long> takeLocked(long session) {
        TreeSet<Long> instances = locked.remove(session);
        return instances == null ? List.of() : List.copyOf(instances);
    }
}
