package synod.service.zookeeper.restore;

import java.util.function.Function;
import synod.service.zookeeper.tree.Tree;

/** The present znodes, for a restore that runs on another thread than the event loop. */
public interface LiveTree {
    /** Runs a short read on the event loop, and waits for its result. The tree can change between two calls. */
    <T> T read(Function<Tree, T> reader);
}
