package synod.service.zookeeper.tree;

import java.util.function.Consumer;
import java.util.function.LongConsumer;
import synod.kernel.Bytes;

/** Lists the sessions that own ephemerals at its start, each followed by its ephemerals. The tree may change between two steps. */
public final class EphemeralsByOwner {
    private final long[] owners;
    private int index = -1;
    private Bytes at = Bytes.EMPTY;

    public EphemeralsByOwner(Tree tree) {
        this.owners = tree.ephemeralOwners();
    }

    /** Returns the number of sessions in the list. */
    public int owners() {
        return owners.length;
    }

    /** Visits at most one session or path. Returns true after the last step. */
    public boolean step(Tree tree, LongConsumer onOwner, Consumer<Bytes> onPath) {
        Bytes next = index < 0 ? null : tree.ephemerals.pathAfter(owners[index], at);
        if (next != null) {
            at = next;
            if (!tree.ephemerals.isForeign.test(next)) {
                onPath.accept(next);
            }
            return false;
        }
        if (index + 1 == owners.length) {
            return true;
        }
        at = Bytes.EMPTY;
        onOwner.accept(owners[++index]);
        return false;
    }
}
