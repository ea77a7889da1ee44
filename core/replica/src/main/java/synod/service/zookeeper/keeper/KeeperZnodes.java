package synod.service.zookeeper.keeper;

import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.tree.ConfigZnode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.KeeperFlag;
import synod.wire.zookeeper.PagedListing;

/**
 * The znodes below {@code /keeper} in which a client finds the abilities of its server. They are not in the tree: only getData without a
 * watch sees them, and only if the tree has no znode of that path. So other clients can use {@code /keeper} for their own data.
 */
public final class KeeperZnodes {
    private static final Bytes FLAGS = Paths.of(KeeperFlag.PATH);
    private static final Bytes API_VERSION = Paths.of(KeeperFlag.API_VERSION_PATH);
    private static final Bytes ZONE = Paths.of("/keeper/availability_zone");
    private static final Bytes MAX_REQUEST_SIZE = Paths.of("/keeper/max_request_size");
    private static final Bytes PAGED_LISTING = Paths.of(PagedListing.PATH);

    private final BooleanSupplier hasZab;
    private final ZooKeeperSettings settings;

    public KeeperZnodes(ZooKeeperSettings settings, BooleanSupplier hasZab) {
        this.settings = settings;
        this.hasZab = hasZab;
    }

    /** Returns true if all servers can apply Keeper's writes. ZAB has no transactions for them. */
    public boolean hasWrites() {
        return !hasZab.getAsBoolean();
    }

    /** Returns true if the servers could compute different results for a write, because ZAB has the rules of the first feature level. */
    public boolean couldDiverge(Request write) {
        return hasZab.getAsBoolean() && ConfigZnode.readsLength(write);
    }

    /** Returns the features that work now. */
    public Set<KeeperFlag> flags() {
        Set<KeeperFlag> flags = KeeperFlag.offered(hasWrites(), settings.rules().extendedTypes());
        flags.removeIf(settings.protocol().disabledFlags()::contains);
        return flags;
    }

    /** Returns the data of a znode; null if this server has none of that path. */
    public @Nullable Bytes data(Bytes path) {
        if (path.equals(FLAGS)) {
            return KeeperFlag.encode(flags());
        }
        if (path.equals(API_VERSION)) {
            return Paths.of(apiVersion(flags()));
        }
        if (path.equals(MAX_REQUEST_SIZE)) {
            return Paths.of(Integer.toString(settings.protocol().maxBatchBytes()));
        }
        if (path.equals(PAGED_LISTING)) {
            return PagedListing.VERSION;
        }
        String zone = settings.protocol().zone();
        return path.equals(ZONE) && !zone.isEmpty() ? Paths.of(zone) : null;
    }

    /** Returns the version for clients from before the flags. Version 1 stands for the first flag, and 2 for the first two. */
    public static String apiVersion(Set<KeeperFlag> flags) {
        if (!flags.contains(KeeperFlag.FILTERED_LIST)) {
            return "0";
        }
        return flags.contains(KeeperFlag.MULTI_READ) ? KeeperFlag.API_VERSION : "1";
    }
}
