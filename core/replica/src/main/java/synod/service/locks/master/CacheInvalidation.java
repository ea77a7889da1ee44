package synod.service.locks.master;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.BytesComparator;
import synod.tree.Paths;

/**
 * Keeps the caches of clients consistent. The master holds each change until all clients that may have the old state in their
 * cache have dropped it, or have lost their sessions. Until the change is applied, clients can read the node and its
 * directory, but they must not cache them.
 *
 * <p>The client that makes the change also gets the event. It may have read the old state again, if it had no reply in time.
 */
final class CacheInvalidation {
    /** The maximum number of nodes that one client can cache, and that it can observe. */
    static final int MAX_NODES = 10_000;

    /** A change that waits, or that the log contains already. */
    final class HeldChange {
        private final Bytes path;
        private final Runnable submit;

        /** The number of clients and earlier changes that this change waits for. */
        private int awaited;

        /** The later changes that wait for this one. */
        private final List<HeldChange> followers = new ArrayList<>();

        private HeldChange(Bytes path, Runnable submit) {
            this.path = path;
            this.submit = submit;
        }

        /** Reports that the change was applied or has failed. This concerns only the master that began it. */
        void end() {
            endChange(path);
            if (path.length() > 1) {
                endChange(Paths.parent(path));
            }
        }
    }

    /** Gives an event to a session. */
    interface Events {
        void add(SessionLease lease, LockEventKind kind, Bytes path, @Nullable HeldChange change);
    }

    private final Events events;
    private final FrequentChanges changes;
    private final TreeMap<Bytes, TreeMap<Long, SessionLease>> cached = new TreeMap<>(BytesComparator.BY_BYTES);
    private final TreeMap<Bytes, TreeMap<Long, SessionLease>> observed = new TreeMap<>(BytesComparator.BY_BYTES);

    /** The last change that waits for the readers of each node. Later ones must wait for the same clients. */
    private final TreeMap<Bytes, HeldChange> held = new TreeMap<>(BytesComparator.BY_BYTES);

    /** The number of changes of each node that have begun and not ended. */
    private final TreeMap<Bytes, Integer> changing = new TreeMap<>(BytesComparator.BY_BYTES);

    CacheInvalidation(Events events, FrequentChanges changes) {
        this.changes = changes;
        this.events = events;
    }

    /** Records that a client gets the state of a node. Returns true if the client may cache it. */
    boolean cache(SessionLease lease, Bytes path) {
        if (changing.containsKey(path) || !add(lease, lease.cached, path)) {
            return false;
        }
        cached.computeIfAbsent(path, key -> new TreeMap<>()).put(lease.session, lease);
        return true;
    }

    /** Records that a client wants to know the next change of a node. Returns false if it observes too many nodes. */
    boolean observe(SessionLease lease, Bytes path) {
        if (!add(lease, lease.observed, path)) {
            return false;
        }
        observed.computeIfAbsent(path, key -> new TreeMap<>()).put(lease.session, lease);
        return true;
    }

    /** Returns false if the session has no room for a further path. */
    private static boolean add(SessionLease lease, Set<Bytes> paths, Bytes path) {
        if (paths.contains(path)) {
            return true;
        }
        boolean hasRoom = paths.size() < MAX_NODES && lease.hasRoom(MasterMemory.bytesOf(path));
        if (hasRoom) {
            paths.add(path);
            lease.count(MasterMemory.bytesOf(path));
        }
        return hasRoom;
    }

    /**
     * Begins a change of a node, which also changes its directory.
     *
     * @param submit writes the change to the log, now or later
     * @return the change, which the caller must end
     */
    HeldChange begin(Bytes path, Runnable submit) {
        HeldChange change = new HeldChange(path, submit);
        invalidate(path, change);
        if (path.length() > 1) {
            invalidate(Paths.parent(path), change);
        }
        if (change.awaited == 0) {
            submit.run();
        }
        return change;
    }

    private void invalidate(Bytes path, HeldChange change) {
        changing.merge(path, 1, Integer::sum);
        int before = change.awaited;
        HeldChange earlier = held.get(path);
        if (earlier != null) {
            change.awaited++;
            earlier.followers.add(change);
        }
        TreeMap<Long, SessionLease> readers = cached.remove(path);
        if (readers != null) {
            changes.count(path, readers.size());
            for (SessionLease reader : readers.values()) {
                reader.cached.remove(path);
                reader.count(-MasterMemory.bytesOf(path));
                change.awaited++;
                events.add(reader, LockEventKind.INVALIDATED, path, change);
            }
        }
        // A change that waits only for the readers of its node must not delay other changes in the directory.
        if (change.awaited > before) {
            held.put(path, change);
        }
    }

    /** A client has dropped its copy, or its session has ended. */
    void release(SessionLease.Event event) {
        if (event.change() != null) {
            release(event.change());
        }
    }

    private void release(HeldChange first) {
        ArrayDeque<HeldChange> released = new ArrayDeque<>(List.of(first));
        while (!released.isEmpty()) {
            HeldChange change = released.removeFirst();
            if (--change.awaited == 0) {
                held.remove(change.path, change);
                held.remove(Paths.parent(change.path), change);
                change.submit.run();
                released.addAll(change.followers);
            }
        }
    }

    private void endChange(Bytes path) {
        changing.computeIfPresent(path, (key, count) -> count == 1 ? null : count - 1);
    }

    /** Reports a change to the clients that observe the node or its directory. */
    void onChanged(Bytes path) {
        report(path);
        if (path.length() > 1) {
            report(Paths.parent(path));
        }
    }

    private void report(Bytes path) {
        TreeMap<Long, SessionLease> observers = observed.remove(path);
        if (observers != null) {
            changes.count(path, observers.size());
            for (SessionLease observer : observers.values()) {
                observer.observed.remove(path);
                observer.count(-MasterMemory.bytesOf(path));
                events.add(observer, LockEventKind.CHANGED, path, null);
            }
        }
    }

    /** Forgets a session. Changes no longer wait for it. */
    void forget(SessionLease lease) {
        lease.cached.forEach(path -> remove(cached, path, lease.session));
        lease.observed.forEach(path -> remove(observed, path, lease.session));
        lease.events.forEach(this::release);
    }

    private static void remove(Map<Bytes, ? extends Map<Long, SessionLease>> index, Bytes path, long session) {
        Map<Long, SessionLease> sessions = index.get(path);
        if (sessions != null && sessions.remove(session) != null && sessions.isEmpty()) {
            index.remove(path);
        }
    }
}
