package synod.feature.mirror.apache;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.ZnodeRow;

/** The znodes that a mirror has from earlier links. Any thread may read them. */
public interface CopiedZnodes {
    /** Returns the znodes after a path, in the order of the tree. They need no data. The list is empty at the end. */
    CompletableFuture<List<ZnodeRow>> after(Bytes path, int limit);
}
