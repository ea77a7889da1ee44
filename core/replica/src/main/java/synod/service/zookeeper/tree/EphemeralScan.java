package synod.service.zookeeper.tree;

import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.work.WorkMeter;
import synod.tree.Paths;

/** Visits the ephemerals below a znode by their index, session by session. The tree may change between two steps. */
public final class EphemeralScan {
    private final Bytes root;

    /** All paths below the root follow this one directly. */
    private final Bytes prefix;

    private @Nullable Long session;
    private Bytes at;

    public EphemeralScan(Bytes root) {
        this.root = root;
        this.prefix = root.equals(Paths.ROOT) ? root : Paths.of(Paths.text(root) + "/");
        this.at = prefix;
    }

    /** Skips the lower sessions, and the ephemerals of this one up to a path below the root. */
    public void continueAfter(long owner, Bytes path) {
        session = owner;
        at = path;
    }

    /** Visits at most one ephemeral, with its session. Returns true after the last step. */
    public boolean step(Tree tree, BiConsumer<Long, Bytes> visitor) {
        tree.work().add(WorkMeter.LOOKUP);
        Bytes next = session == null ? null : tree.ephemerals.pathAfter(session, at);
        if (next != null && Paths.contains(root, next)) {
            at = next;
            visitor.accept(Objects.requireNonNull(session), next);
            return false;
        }
        session = tree.ephemerals.ownerAfter(session);
        at = prefix;
        return session == null;
    }
}
