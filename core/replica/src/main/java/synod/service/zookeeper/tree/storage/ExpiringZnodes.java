package synod.service.zookeeper.tree.storage;

import java.util.Arrays;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * An index of containers and of znodes with a time to live, by path. The znodes contain the same information. With the
 * index, the search for expired znodes does not visit the whole tree.
 */
public final class ExpiringZnodes {
    private final TreeSet<byte[]> paths = new TreeSet<>(Arrays::compareUnsigned);

    public void add(Bytes path) {
        paths.add(path.toArray());
    }

    public void remove(Bytes path) {
        paths.remove(path.toArray());
    }

    /** Returns the next path after this one, in ascending order of bytes; null if there is none. */
    @Nullable
    public Bytes after(Bytes path) {
        byte[] next = paths.higher(path.toArray());
        return next == null ? null : Bytes.wrap(next);
    }
}
