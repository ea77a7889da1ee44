package synod.service.locks.master;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import synod.kernel.Bytes;
import synod.service.locks.state.Lifetime;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockTable;
import synod.tree.Paths;

/** Finds the nodes that the master deletes: ephemeral ones without a user, and those of locks that are no longer used. */
final class UnusedNodes {
    /** The node of a lock stays for this time, so that a name in regular use is not created again and again. */
    static final long KEEP_NANOS = 60_000_000_000L;

    /** Above this number, nodes of locks stay only for {@link #MIN_KEEP_NANOS}. */
    static final int MAX_KEPT = 2_000;

    /** The creator of a node needs some time to ask for its lock. */
    private static final long MIN_KEEP_NANOS = 1_000_000_000L;

    private static final int MAX_CHECKS_PER_SCAN = 1_000;

    private final LockTable table;

    /** The time of the last use of each node for a lock, oldest first. */
    private final LinkedHashMap<Bytes, Long> uses = new LinkedHashMap<>();

    /** The nodes whose deletion has begun. Clients cannot open them any more. */
    final TreeSet<Long> deleting = new TreeSet<>();

    private boolean isSweepDue = true;

    UnusedNodes(LockTable table, long now) {
        this.table = table;
        table.nodes().forEach(node -> onUsed(node, now));
    }

    /** A node was created, or its lock was asked for or released. */
    void onUsed(LockNode node, long now) {
        if (node.lifetime() == Lifetime.FOR_LOCK) {
            uses.remove(node.path());
            uses.put(node.path(), now);
        }
    }

    void onDeleted(LockNode node) {
        uses.remove(node.path());
        isSweepDue = true;
    }

    /** An ephemeral node may have lost its last user. */
    void onUnused() {
        isSweepDue = true;
    }

    /** Submits the deletions that are due. All clients must have reported the nodes that they use. */
    void sweep(Collection<SessionLease> leases, long now, Consumer<LockCommand> log) {
        TreeSet<Long> unused = new TreeSet<>();
        if (isSweepDue) {
            isSweepDue = false;
            for (LockNode node : table.nodes()) {
                if (node.isEphemeral() && isIdle(node)) {
                    unused.add(node.instance());
                }
            }
        }
        for (Bytes path : oldest(now)) {
            uses.remove(path);
            LockNode node = table.node(path);
            if (node != null && node.lifetime() == Lifetime.FOR_LOCK) {
                // The deletion can fail, so the node is checked again until it is gone.
                uses.put(path, now);
                if (isIdle(node) && inheritsAcl(node) && !table.handover().isReadOnly()) {
                    unused.add(node.instance());
                }
            }
        }
        if (!unused.isEmpty()) {
            leases.forEach(lease -> lease.used.forEach(unused::remove));
        }
        for (long instance : unused) {
            if (deleting.add(instance)) {
                log.accept(new LockCommand.DeleteUnused(instance));
            }
        }
    }

    private List<Bytes> oldest(long now) {
        List<Bytes> due = new ArrayList<>();
        for (Map.Entry<Bytes, Long> use : uses.entrySet()) {
            long keepNanos = uses.size() - due.size() > MAX_KEPT ? MIN_KEEP_NANOS : KEEP_NANOS;
            if (now - use.getValue() < keepNanos || due.size() == MAX_CHECKS_PER_SCAN) {
                break;
            }
            due.add(use.getKey());
        }
        return due;
    }

    private static boolean isIdle(LockNode node) {
        return node.children() == 0 && node.lock().isIdle();
    }

    /** A new node gets the access lists of its directory. If they differ, a deletion would change who may take the lock. */
    private boolean inheritsAcl(LockNode node) {
        LockNode directory = table.node(Paths.parent(node.path()));
        return directory != null && directory.acl().equals(node.acl());
    }
}
