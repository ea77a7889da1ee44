package synod.service.zookeeper.tree;

import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.tree.storage.Directory;
import synod.service.zookeeper.tree.storage.PathCursor;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Paths;
import synod.tree.Request;

/**
 * Keeps the configuration file out of the results of the log. Until the log writes {@code /zookeeper/config}, each server shows the
 * lines of its own file there. So the length and the version of this znode can differ between servers, and between two starts.
 */
public final class ConfigZnode {
    /** A quota would count the length of the lines. */
    static final Bytes USAGE = Paths.of("/zookeeper/quota/zookeeper/config/zookeeper_stats");

    private final PathCursor walk;
    private boolean isEnsemble;

    ConfigZnode(Directory root) {
        this.walk = new PathCursor(root);
    }

    /** Takes the kind of the members that the log has. */
    public void onMembers(boolean hasSeveralVoters) {
        isEnsemble = hasSeveralVoters;
    }

    /** Returns true if the checks of this caller must use neither the stored version nor the length of a znode. */
    boolean showsFile(Bytes path, Caller caller) {
        return path.length() == Paths.CONFIG.length()
                && path.equals(Paths.CONFIG)
                && caller.featureLevel() >= FeatureLevel.THIRD
                && walk.to(path)
                && ZnodeRecord.mzxid(walk.record()) == 0;
    }

    /** Returns the version that ZooKeeper has before the first write. */
    int firstVersion() {
        return isEnsemble ? -1 : 0;
    }

    /** Returns true if a request would read the length below the third feature level. It must not enter such a log. */
    public static boolean readsLength(Request request) {
        return switch (request) {
            case Request.Multi multi -> multi.parts().stream().anyMatch(ConfigZnode::readsLength);
            case Request.CheckStat checkStat ->
                request.path().equals(Paths.CONFIG) && checkStat.expected().dataLength() != -1;
            case Request.Create _, Request.CreateIfMissing _ -> request.path().equals(USAGE);
            case Request.SetData _,
                    Request.SetAcl _,
                    Request.Delete _,
                    Request.TryDelete _,
                    Request.DeleteRecursive _,
                    Request.Check _,
                    Request.CheckMissing _ -> false;
        };
    }
}
