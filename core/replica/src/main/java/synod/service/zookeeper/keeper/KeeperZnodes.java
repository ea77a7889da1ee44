package synod.service.zookeeper.keeper;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.replica.log.CommandLog;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.tree.ConfigZnode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.KeeperFlag;

/**
 * The znodes below {@code /keeper} in which a client finds the abilities of its server. They are not in the tree: only getData without a
 * watch sees them, and only if the tree has no znode of that path. So other clients can use {@code /keeper} for their own data.
 */
public final class KeeperZnodes {
    private static final Bytes FLAGS = Paths.of(KeeperFlag.PATH);
    private static final Bytes API_VERSION = Paths.of("/keeper/api_version");
    private static final Bytes ZONE = Paths.of("/keeper/availability_zone");

    private final CommandLog log;
    private final ZooKeeperSettings settings;

    public KeeperZnodes(ZooKeeperSettings settings, CommandLog log) {
        this.settings = settings;
        this.log = log;
    }

    /** Returns true if a read of this path shows that the client expects the behaviour of Keeper. */
    public static boolean isDiscovery(Bytes path) {
        // Nearly all paths differ in their length.
        return (path.length() == FLAGS.length() && path.equals(FLAGS))
                || (path.length() == API_VERSION.length() && path.equals(API_VERSION));
    }

    /** Returns true if all servers can apply Keeper's writes. The log of ZAB always has the first level. */
    public boolean hasWrites() {
        return log.turn().featureLevel() >= FeatureLevel.SECOND;
    }

    /** Returns true if the servers could compute different results for a write, because an upgrade is not finished. */
    public boolean couldDiverge(Request write) {
        return log.turn().featureLevel() < FeatureLevel.THIRD && ConfigZnode.readsLength(write);
    }

    /** Returns the features that work now. */
    public Set<KeeperFlag> flags() {
        return KeeperFlag.offered(hasWrites(), settings.rules().extendedTypes());
    }

    /** Returns the data of a znode; null if this server has none of that path. */
    public @Nullable Bytes data(Bytes path) {
        if (path.equals(FLAGS)) {
            return KeeperFlag.encode(flags());
        }
        if (path.equals(API_VERSION)) {
            return Paths.of(KeeperFlag.API_VERSION);
        }
        return path.equals(ZONE) && !settings.zone().isEmpty() ? Paths.of(settings.zone()) : null;
    }
}
