package synod.service.mirror.tasks;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.ZnodeRow;

/**
 * The znodes that differ between one server of a mirror and its source.
 *
 * @param differences at most {@link #MAX_LISTED}, in the order of the tree
 * @param isExact true if both sides were at the same position. Otherwise the list can contain changes that are not applied yet
 * @param error the reason why the comparison has ended early, or null
 */
public record MirrorDiff(
        List<Difference> differences,
        boolean isExact,
        @Nullable String error) {
    /** The comparison ends after this many differences. */
    public static final int MAX_LISTED = 1_000;

    /**
     * One znode, with its path at the source. A side that does not have it is null.
     */
    public record Difference(
            Bytes path,
            @Nullable ZnodeRow atSource,
            @Nullable ZnodeRow atMirror) {}
}
