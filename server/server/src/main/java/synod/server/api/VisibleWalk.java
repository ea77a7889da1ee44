package synod.server.api;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Paths;

/** Visits the znodes of a subtree that a caller may read, each parent before its children. The tree may change between two steps. */
public final class VisibleWalk {
    /** Receives the znodes. */
    public interface Visitor {
        /** Returns false to end the walk before this znode. */
        boolean take(ZnodeRow row);
    }

    private final ApiCall call;
    private final Bytes root;
    private boolean isFlat;

    /** The last visited znode; null before the root. */
    private @Nullable Bytes at;

    /** The last znode that the visitor has taken. */
    private @Nullable Bytes taken;

    private boolean descends = true;
    private boolean isCut;
    private long checkedZxid = -1;
    private long hidden;

    /** Prepares a walk over the subtree in the URL. */
    public VisibleWalk(ApiCall call) {
        this(call, call.path());
    }

    public VisibleWalk(ApiCall call, Bytes root) {
        this.call = call;
        this.root = root;
    }

    /** Continues after the path in the argument {@code after}, if there is one. */
    public VisibleWalk resumed() {
        if (call.arguments().has("after")) {
            at = call.arguments().path("after");
            taken = at;
            if (!Paths.contains(root, at)) {
                throw new IllegalArgumentException("after must be the field next of the previous answer");
            }
        }
        return this;
    }

    /** Visits only the root and its children. */
    public VisibleWalk flat() {
        isFlat = true;
        return this;
    }

    /** Visits only the children of the root that follow a name. No child needs to have that name. */
    public VisibleWalk flatAfter(String name) {
        Bytes child = Paths.of((root.length() == 1 ? "" : Paths.text(root)) + "/" + name);
        if (name.contains("/") || !Paths.isValid(child)) {
            throw new IllegalArgumentException("after must be the field next of the previous answer");
        }
        at = child;
        descends = false;
        return flat();
    }

    /** Returns the number of znodes that were left out. */
    public long hidden() {
        return hidden;
    }

    /** Returns the value of {@code after} for the rest of the walk; null if the walk is complete. */
    @Nullable
    public String next() {
        return isCut && taken != null ? Paths.text(taken) : null;
    }

    /** Runs the walk in slices, and then the last step. */
    public void run(SlicedWork work, Visitor visitor, Runnable end) {
        work.start(call, node -> {
            boolean isDone = step(node.tree(), visitor);
            if (isDone) {
                end.run();
            }
            return isDone;
        });
    }

    private boolean step(Tree tree, Visitor visitor) {
        if (checkedZxid != tree.lastZxid()) {
            checkedZxid = tree.lastZxid();
            call.caller().read(tree, root);
            // The caller chooses the start, and permissions change. Never continue below a hidden znode.
            Bytes closed = at == null ? null : call.caller().firstHidden(tree, root, at);
            if (closed != null) {
                at = closed;
                descends = false;
            }
        }
        Bytes path = at == null ? root : tree.rows().next(at, descends);
        if (path == null || !Paths.contains(root, path)) {
            return true;
        }
        ZnodeRow row = Objects.requireNonNull(tree.rows().find(path));
        boolean isVisible = call.caller().may(Acl.READ, row.acl());
        descends = isVisible && (!isFlat || at == null);
        at = path;
        if (!isVisible) {
            Znode znode = new Znode();
            hidden += tree.find(path, znode) ? 1 + znode.descendants() : 0;
        } else if (visitor.take(row)) {
            taken = path;
        } else {
            isCut = true;
        }
        return isCut;
    }
}
