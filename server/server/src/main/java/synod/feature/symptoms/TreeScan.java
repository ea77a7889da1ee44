package synod.feature.symptoms;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.state.LargestSubtrees;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Paths;

/** One walk over the tree that finds the long lists of children, and if wanted the largest subtrees. The tree may change between steps. */
final class TreeScan {
    private static final int KEPT_LISTS = 5;
    private static final int KEPT_SUBTREES = 200;
    private static final int NAMED_SUBTREES = 3;

    /** The tree orders children by their hashes, so the first ones are a fair sample. */
    private static final int SAMPLED_NAMES = 256;

    /** A znode with many children, and the estimated length of the reply that lists them. */
    record LongList(Bytes path, int children, long bytes) {}

    private final long minListBytes;
    private final @Nullable LargestSubtrees sizes;
    private final List<LongList> lists = new ArrayList<>();
    private final Znode znode = new Znode();
    private @Nullable Bytes at;
    private boolean descends;

    /** @param sumsSizes false to leave out each subtree that is too small for a long list, which is most of a usual tree */
    TreeScan(long minListBytes, boolean sumsSizes) {
        this.minListBytes = minListBytes;
        this.sizes = sumsSizes ? new LargestSubtrees(KEPT_SUBTREES) : null;
    }

    /** Returns true if this many names of a tree can be a long list. */
    static boolean canBeLong(Tree tree, long names, long minListBytes) {
        return names * (Integer.BYTES + tree.longestName()) >= minListBytes;
    }

    /** Visits one znode. Returns true if none was left. */
    boolean step(Tree tree) {
        Bytes path = at == null ? Paths.ROOT : tree.rows().next(at, descends);
        if (path == null || !tree.find(path, znode)) {
            return true;
        }
        at = path;
        if (canBeLong(tree, znode.numChildren(), minListBytes) && path.length() <= LargestSubtrees.MAX_PATH_BYTES) {
            measure(path);
        }
        descends = sizes != null || canBeLong(tree, znode.descendants() - znode.numChildren(), minListBytes);
        if (sizes != null) {
            sizes.add(Objects.requireNonNull(tree.rows().find(path)));
        }
        return false;
    }

    private void measure(Bytes path) {
        long[] bytes = {0};
        int[] names = {0};
        znode.allChildren(new Znode(), child -> {
            bytes[0] += Integer.BYTES + child.name().length();
            return ++names[0] < SAMPLED_NAMES;
        });
        long estimate = bytes[0] * znode.numChildren() / names[0];
        if (estimate >= minListBytes) {
            lists.add(new LongList(path, znode.numChildren(), estimate));
            lists.sort(Comparator.comparingLong(LongList::bytes).reversed());
            lists.subList(Math.min(KEPT_LISTS, lists.size()), lists.size()).clear();
        }
    }

    /** Returns the longest lists, the longest first. */
    List<LongList> lists() {
        return List.copyOf(lists);
    }

    /** Returns the memory of all visited znodes, after the last step; 0 if the walk has not summed it. */
    long memoryBytes() {
        return sizes == null
                ? 0
                : sizes.finish().stream()
                        .mapToLong(LargestSubtrees.Size::memoryBytes)
                        .max()
                        .orElse(0);
    }

    /** Returns the subtrees that have most of the memory, after the last step; none if the walk has not summed them. */
    List<LargestSubtrees.Size> subtrees() {
        return sizes == null ? List.of() : LargestSubtrees.foremost(sizes.finish(), NAMED_SUBTREES);
    }
}
