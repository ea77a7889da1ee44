package synod.service.zookeeper.tree;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.BytesComparator;
import synod.service.zookeeper.access.Caller;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.Txn;

/**
 * Prepares recursive deletes.
 *
 * <p>A short request can name a huge subtree, and every server deletes it in one step of its event loop. So all recursive deletes of a
 * transaction share a limit, which is about the work of the longest multi. Beyond it the result is {@link ErrorCode#NOT_EMPTY}, as beyond
 * the client's own limit, and clients delete the subtree in pieces. The numbers decide results, so another value needs a feature level.
 */
public final class SubtreeDeletion {
    /** The number of znodes that the recursive deletes of one transaction may visit. */
    public static final int MAX_ZNODES = 20_000;

    private static final int MAX_PATH_BYTES = 4 << 20;

    /** The maximum product of the znodes and the identities of the caller. */
    private static final int MAX_ACL_CHECKS = 250_000;

    private final Tree tree;
    private final RequestValidator rules;
    private final Znode found = new Znode();

    private int visited;
    private long visitedBytes;

    SubtreeDeletion(Tree tree, RequestValidator rules) {
        this.tree = tree;
        this.rules = rules;
    }

    void beginTransaction() {
        visited = 0;
        visitedBytes = 0;
    }

    Txn prepare(OutstandingChanges pending, Request.DeleteRecursive request, Caller caller, long zxid, long nowMillis) {
        Bytes root = request.path();
        ErrorCode code = Paths.isValid(root)
                ? rules.delete(new Request.Delete(root, -1), caller, pending)
                : ErrorCode.BAD_ARGUMENTS;
        if (code == ErrorCode.NO_NODE) {
            return new Txn.Unchanged(zxid, nowMillis, Reply.Deleted.INSTANCE);
        }
        if (code != ErrorCode.OK && code != ErrorCode.NOT_EMPTY) {
            return new Txn.Failed(zxid, nowMillis, code);
        }
        TreeSet<Bytes> paths = new TreeSet<>(BytesComparator.BY_BYTES);
        int maxZnodes = Math.min(
                MAX_ZNODES, MAX_ACL_CHECKS / Math.max(1, caller.identities().size()));
        if (!collect(pending, root, Math.min(Integer.toUnsignedLong(request.limit()), maxZnodes), maxZnodes, paths)) {
            return new Txn.Failed(zxid, nowMillis, ErrorCode.NOT_EMPTY);
        }
        for (Bytes path : paths) {
            ErrorCode refusal = rules.deleteWithSubtree(path, caller, pending);
            if (refusal != ErrorCode.OK) {
                return new Txn.Failed(zxid, nowMillis, refusal);
            }
        }
        // The path of a parent is a prefix of the paths of its children.
        return new Txn.DeleteSubtree(zxid, nowMillis, List.copyOf(paths.descendingSet()));
    }

    /** Adds the znodes that the subtree has after the outstanding changes. Returns false at a limit. */
    private boolean collect(OutstandingChanges pending, Bytes root, long limit, int maxZnodes, Set<Bytes> paths) {
        boolean isStored = tree.find(root, found);
        if (isStored && pending.isEmpty() && found.descendants() >= limit) {
            return false;
        }
        Bytes path = isStored ? root : null;
        while (path != null && Paths.isWithin(path, root)) {
            OutstandingChanges.Node changed = pending.node(path);
            boolean exists = changed == null || changed.exists();
            if (exists) {
                paths.add(path);
            }
            if (!visit(path, maxZnodes) || paths.size() > limit) {
                return false;
            }
            path = tree.rows().next(path, exists);
        }
        paths.add(root);
        for (Map.Entry<Bytes, OutstandingChanges.Node> below :
                pending.below(root).entrySet()) {
            if (below.getValue().exists()) {
                paths.add(below.getKey());
            }
            if (!visit(below.getKey(), maxZnodes)) {
                return false;
            }
        }
        return paths.size() <= limit;
    }

    private boolean visit(Bytes path, int maxZnodes) {
        visited++;
        visitedBytes += path.length();
        return visited <= maxZnodes && visitedBytes <= MAX_PATH_BYTES;
    }
}
