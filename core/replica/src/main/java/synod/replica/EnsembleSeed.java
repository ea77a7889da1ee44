package synod.replica;

import synod.journal.Disk;
import synod.journal.DiskFile;
import synod.kernel.Bytes;
import synod.replica.formatone.FormatOneSnapshot;
import synod.replica.snapshot.SnapshotHeader;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.snapshot.SnapshotInfo;
import synod.snapshot.SnapshotStore;
import synod.snapshot.Writer;

/**
 * The state that a new ensemble begins with: a snapshot of another ensemble, copied to the empty disk of each new server
 * before its first start. For the log, all slots up to the snapshot are chosen.
 *
 * <p>This is only safe if all servers begin with the same state. So the snapshot on the disk is marked as a seed. While the
 * ensemble is being formed, each server tells the others the identity of its seed, and servers with different seeds do not
 * form an ensemble. A server that finds an existing ensemble drops its seed and learns like any new server.
 *
 * @param slot of the snapshot
 * @param zxid of the last change
 * @param znodes the number of znodes
 * @param sessions the number of sessions
 * @param identity a number that tells this state from others; never 0
 */
public record EnsembleSeed(long slot, long zxid, int znodes, int sessions, long identity) {
    /**
     * Reads a snapshot file and copies it to an empty disk.
     *
     * @param from the file
     * @param name of the file, for messages
     * @param to the snapshot disk of a server that was never started
     * @throws synod.snapshot.DamagedSnapshotException if the file is no snapshot, or damaged
     * @throws synod.journal.UnusableFormatException if the file has a newer format
     * @throws synod.replica.log.UnusableStateException if another version wrote the state in it
     * @throws synod.journal.DiskFailureException if a disk fails, or is full
     */
    public static EnsembleSeed plant(DiskFile from, String name, Disk to) {
        EnsembleSeed seed = check(from, name);
        Writer writer = SnapshotStore.open(to)
                .begin(SnapshotInfo.of(seed.slot, 1, new SnapshotHeader(null, Bytes.EMPTY).encode()));
        FormatOneSnapshot.read(from, name, writer::write);
        writer.commit();
        return seed;
    }

    /** Reads and checks a snapshot file, as {@link #plant} does, and copies nothing. */
    public static EnsembleSeed check(DiskFile from, String name) {
        LoadedSnapshot loaded = LoadedSnapshot.read(from, name);
        ZooKeeperState state = loaded.zookeeper();
        return new EnsembleSeed(
                loaded.applier().appliedSlot(),
                state.zxid(),
                state.tree().nodeCount(),
                state.sessions().size(),
                loaded.applier().identity());
    }
}
