package synod.replica;

import java.util.function.Consumer;
import synod.journal.DiskFile;
import synod.kernel.FeatureLevel;
import synod.replica.formatone.FormatOneSnapshot;
import synod.replica.log.LogApplier;
import synod.replica.snapshot.StateLoader;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.ZnodeScan;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.StoredZnode;
import synod.snapshot.SnapshotInfo;

/**
 * State of a snapshot file, for tools that work without a server.
 *
 * @param applier the state of all services
 * @param commands the state machine of ZooKeeper in it
 * @param isSeed true if a tool has written the file as the first state of a new ensemble, false for a snapshot or backup of a server
 */
public record LoadedSnapshot(LogApplier applier, ZooKeeperCommands commands, boolean isSeed) {
    /** The state does not depend on ZooKeeper's tickTime. */
    private static final int TICK_MILLIS = 2_000;

    /**
     * Reads a snapshot file.
     *
     * @param name the name of the file, for messages
     * @throws synod.snapshot.DamagedSnapshotException if the file is no snapshot, or damaged
     * @throws synod.journal.UnusableFormatException if the file has a newer format
     * @throws synod.replica.log.UnusableStateException if another version wrote the state in it
     * @throws synod.journal.DiskFailureException if the disk fails
     */
    public static LoadedSnapshot read(DiskFile from, String name) {
        // The first pass finds damage. The loader must only see blocks that are good.
        SnapshotInfo info = FormatOneSnapshot.read(from, name, block -> {});
        Services services = Services.all(ZooKeeperSettings.defaults(TICK_MILLIS));
        StateLoader loader = new StateLoader(FeatureLevel.SUPPORTED, services.hosted());
        loader.begin(info);
        FormatOneSnapshot.read(from, name, loader::block);
        return new LoadedSnapshot(loader.finish(), services.commands(), loader.isSeed());
    }

    /** Returns the znodes and sessions. */
    public ZooKeeperState zookeeper() {
        return commands.state();
    }

    /** Visits the znodes of a snapshot file with little memory, or none if the file is damaged. Fails as {@link #read} does. */
    public static ZnodeScan.Totals visitZnodes(DiskFile from, String name, Consumer<StoredZnode> visitor) {
        SnapshotInfo info = FormatOneSnapshot.read(from, name, block -> {});
        Services services = Services.all(ZooKeeperSettings.defaults(TICK_MILLIS));
        StateLoader head = new StateLoader(FeatureLevel.SUPPORTED, services.hosted());
        head.begin(info);
        ZnodeScan znodes = new ZnodeScan(visitor);
        FormatOneSnapshot.read(from, name, block -> {
            if (head.hasHead()) {
                znodes.accept(block);
            } else {
                head.block(block);
            }
        });
        return znodes.finish();
    }
}
