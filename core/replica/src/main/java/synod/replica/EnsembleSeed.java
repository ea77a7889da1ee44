package synod.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import synod.journal.Disk;
import synod.journal.DiskFile;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.kernel.Turn;
import synod.replica.formatone.FormatOneSnapshot;
import synod.replica.log.LogApplier;
import synod.replica.snapshot.NewState;
import synod.replica.snapshot.SnapshotHeader;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.ShippingState;
import synod.service.mirror.state.SourceFence;
import synod.service.zookeeper.commands.ZooKeeperCommands;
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
 * @param readOnly the reasons why the new ensemble refuses all or some writes, for the operator
 */
public record EnsembleSeed(long slot, long zxid, int znodes, int sessions, long identity, List<String> readOnly) {
    /** The turn of the commands that no log has. It depends only on the state, so all voters get the same seed. */
    private record OfflineTurn(long slot, long timeMillis, long leadership, int featureLevel) implements Turn {}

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
        LoadedSnapshot loaded = LoadedSnapshot.read(from, name);
        ShippingState shipping = loaded.zookeeper().shipping();
        if (shipping.isFrozen() && !loaded.isSeed() && loaded.applier().featureLevel() >= FeatureLevel.SIXTH) {
            // The site of the backup may have been promoted since. The result of a recovery owes its leap already.
            shipping.postponeLeap();
            NewState.write(loaded.applier(), SnapshotStore.open(to));
            return of(loaded);
        }
        EnsembleSeed seed = of(loaded);
        Writer writer = SnapshotStore.open(to)
                .begin(SnapshotInfo.of(seed.slot, 1, new SnapshotHeader(null, Bytes.EMPTY).encode()));
        FormatOneSnapshot.read(from, name, writer::write);
        writer.commit();
        return seed;
    }

    /** Reads and checks a snapshot file, as {@link #plant} does, and copies nothing. */
    public static EnsembleSeed check(DiskFile from, String name) {
        return of(LoadedSnapshot.read(from, name));
    }

    /** Plants a snapshot as {@link #plant} does, but without its mirrors and fences. The new ensemble then takes all writes. */
    public static EnsembleSeed plantWritable(DiskFile from, String name, Disk to) {
        LoadedSnapshot loaded = LoadedSnapshot.read(from, name);
        LogApplier applier = loaded.applier();
        boolean wasFrozen = loaded.zookeeper().shipping().isFrozen();
        long timeMillis = endMirrorsAndFences(loaded);
        if (wasFrozen) {
            // The site of the backup may have been promoted since. The leap of a promotion would repeat its zxids.
            StoppedServer.beginLaterEpoch(loaded.zookeeper(), applier.featureLevel(), timeMillis);
            if (applier.featureLevel() >= FeatureLevel.SECOND) {
                // That site may have granted its first lock since. Only a cell of another ensemble follows the leap
                // with its tokens.
                Objects.requireNonNull(loaded.commands().locks()).onReplaced(applier.identity());
            }
        }
        NewState.write(applier, SnapshotStore.open(to));
        return of(loaded);
    }

    /** Changes a state as {@code synod mirror remove} and {@code fence --end} would, and returns the time of these commands. */
    public static long endMirrorsAndFences(LoadedSnapshot loaded) {
        ShippingState shipping = loaded.zookeeper().shipping();
        LogApplier applier = loaded.applier();
        Turn turn = new OfflineTurn(
                applier.appliedSlot(),
                shipping.mirrors().values().stream()
                        .mapToLong(MirrorState::appliedMillis)
                        .max()
                        .orElse(0),
                applier.leadership(),
                applier.featureLevel());
        // A whole mirror must end before the fences, and the fences before the mirrors of subtrees.
        MirrorState whole = shipping.whole();
        if (whole != null) {
            apply(loaded, turn, new ShippingCommand.Remove(whole.config().name()));
        }
        if (!shipping.activeFences().isEmpty()) {
            apply(loaded, turn, new ShippingCommand.Unfence());
        }
        for (MirrorState part : shipping.mirrorsOf(root -> true)) {
            apply(loaded, turn, new ShippingCommand.Remove(part.config().name()));
        }
        return turn.timeMillis();
    }

    private static void apply(LoadedSnapshot loaded, Turn turn, ShippingCommand command) {
        ByteWriter out = new ByteWriter(64);
        ZooKeeperCommands.write(out, loaded.applier().identity(), command);
        try {
            loaded.applier().machines().apply(turn, new ByteReader(out.toBytes()));
        } catch (MalformedBytesException e) {
            throw new InvariantViolationException("cannot read the own command " + command + ": " + e.getMessage());
        }
    }

    private static List<String> readOnly(ShippingState shipping) {
        List<String> reasons = new ArrayList<>();
        for (MirrorState mirror : shipping.mirrorsOf(root -> true)) {
            reasons.add("the backup has the mirror " + mirror.config().name()
                    + ": the new ensemble follows its source, and "
                    + (mirror.config().filter().isWhole() ? "is read-only" : "the mirrored subtrees are read-only"));
        }
        for (SourceFence fence : shipping.activeFences()) {
            reasons.add("the backup is fenced for " + fence.successor() + ": "
                    + (fence.filter().isWhole()
                            ? "the new ensemble is read-only"
                            : "the fenced subtrees are read-only"));
        }
        return reasons;
    }

    private static EnsembleSeed of(LoadedSnapshot loaded) {
        ZooKeeperState state = loaded.zookeeper();
        return new EnsembleSeed(
                loaded.applier().appliedSlot(),
                state.zxid(),
                state.tree().nodeCount(),
                state.sessions().size(),
                loaded.applier().identity(),
                readOnly(state.shipping()));
    }
}
