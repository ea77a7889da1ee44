package synod.service.locks.master;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockTable;
import synod.tree.Paths;

/**
 * The sessions that a new master has inherited and that have not caught up with it. A session is <em>silent</em> until it acknowledges
 * the fail-over. Its client may be dead, so only the calls that it can affect wait for it.
 */
final class FailOver {
    private record Change(Bytes path, Runnable begin) {}

    private final LockTable table;

    /** The silent sessions. */
    private final TreeMap<Long, LockSession> silent = new TreeMap<>();

    /** The changes that wait for each silent session. A change waits for one session at a time, so it is stored once. */
    private final TreeMap<Long, List<Change>> changes = new TreeMap<>();

    /** The number of releases of forgotten handles that the state does not have yet, by session. */
    private final TreeMap<Long, Integer> releases = new TreeMap<>();

    FailOver(LockTable table) {
        this.table = table;
        table.sessions().forEach(session -> silent.put(session.id(), session));
    }

    /** Returns the number of sessions that have neither acknowledged this master nor ended. */
    int silentSessions() {
        return silent.size();
    }

    /** Returns true if a session knows this master, and has only the locks that it knows of. */
    boolean isSettled(long session) {
        return !silent.containsKey(session) && !releases.containsKey(session);
    }

    /** Counts a release of a forgotten handle. {@code sign} is 1 when it is submitted and -1 when it is applied. */
    void countRelease(long session, int sign) {
        releases.merge(session, sign, (count, more) -> count + more == 0 ? null : count + more);
    }

    /**
     * Returns true if the lock of a node may be free although the state has a holder. A master of the first release confirms a release
     * before the log has it. Only a session from feature level 1 can have met such a master.
     */
    boolean isInDoubt(long instance) {
        LockNode node = silent.isEmpty() && releases.isEmpty() ? null : table.node(instance);
        if (node == null) {
            return false;
        }
        for (LockHold hold : node.lock().holds()) {
            LockSession holder = table.session(hold.session());
            if (holder != null && holder.isOfFirstLevel() && !isSettled(holder.id())) {
                return true;
            }
        }
        return false;
    }

    /** Begins a change when no silent session can have the node or its directory in its cache. */
    void afterCaches(Bytes path, Runnable begin) {
        proceed(new Change(path, begin), 0);
    }

    /** A session has emptied its cache, or has ended. */
    void onHeard(long session) {
        silent.remove(session);
        List<Change> waiting = changes.remove(session);
        if (waiting != null) {
            waiting.forEach(change -> proceed(change, session));
        }
    }

    private void proceed(Change change, long after) {
        Bytes path = change.path();
        Bytes parent = path.length() > 1 ? Paths.parent(path) : path;
        LockNode node = table.node(path);
        LockNode directory = table.node(parent);
        for (LockSession session : silent.tailMap(after, false).values()) {
            if (session.mayHaveCached(path, node) || session.mayHaveCached(parent, directory)) {
                changes.computeIfAbsent(session.id(), key -> new ArrayList<>()).add(change);
                return;
            }
        }
        change.begin().run();
    }
}
