package synod.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import synod.journal.Disk;
import synod.journal.DiskFile;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.FeatureLevel;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.kernel.Turn;
import synod.replica.log.LogApplier;
import synod.replica.snapshot.NewState;
import synod.service.leaps.Leaps;
import synod.service.locks.state.LockHandover;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.ShippingState;
import synod.service.mirror.state.SourceFence;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.snapshot.SnapshotStore;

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
 * @param awaitedMirrors the ids of the mirrors that must connect before clients may, because one of them may have been promoted
 */
public record EnsembleSeed(
        long slot,
        long zxid,
        int znodes,
        int sessions,
        long identity,
        List<String> readOnly,
        List<String> awaitedMirrors) {
    /**
     * The choices of the operator. They change the state, so servers with different ones have different seeds.
     *
     * @param isWritable true to end the mirrors and fences of the snapshot
     * @param awaitsMirrors false if no mirror of the old ensemble was promoted, or none will connect to the new one
     * @param afterZxid a zxid of an earlier restore of this data, which the new ensemble must exceed; 0 for none
     */
    public record Options(boolean isWritable, boolean awaitsMirrors, long afterZxid) {
        /** The options of a restore. */
        public static final Options DEFAULT = new Options(false, true, 0);

        /** The options of a copy that does not take the place of a lost ensemble. */
        public static final Options CLONE = new Options(false, false, 0);

        /** This is 1,024 restores. A typing error must not use up the zxids and the fence versions. */
        private static final long MAX_DISTANCE = 1L << 57;

        /** Returns these options for an ensemble that takes all writes. */
        public Options writable() {
            return new Options(true, awaitsMirrors, afterZxid);
        }

        /** Returns false if no ensemble can have come from this zxid to {@link #afterZxid}. */
        public boolean isReachableFrom(long zxid) {
            return afterZxid >= 0 && afterZxid - zxid <= MAX_DISTANCE;
        }
    }

    /** The turn of the commands that no log has. It depends only on the state, so all voters get the same seed. */
    private record OfflineTurn(long slot, long timeMillis, long leadership, int featureLevel) implements Turn {}

    /** Reads and checks a snapshot file, as {@link #plant} does, and describes it as it is. */
    public static EnsembleSeed check(DiskFile from, String name) {
        return of(LoadedSnapshot.read(from, name));
    }

    /**
     * Reads a snapshot file, and writes the first state of a new ensemble to an empty disk.
     *
     * @param from the file
     * @param name of the file, for messages
     * @param to the snapshot disk of a server that was never started
     * @throws synod.snapshot.DamagedSnapshotException if the file is no snapshot, or damaged
     * @throws synod.journal.UnusableFormatException if the file has a newer format
     * @throws synod.replica.log.UnusableStateException if another version wrote the state in it
     * @throws synod.journal.DiskFailureException if a disk fails, or is full
     */
    public static EnsembleSeed plant(DiskFile from, String name, Disk to, Options options) {
        LoadedSnapshot loaded = LoadedSnapshot.read(from, name);
        ZooKeeperState state = loaded.zookeeper();
        ShippingState shipping = state.shipping();
        List<String> awaited = options.awaitsMirrors ? shipping.possibleSuccessors() : List.of();
        boolean wasFrozen = shipping.isFrozen();
        // Before any leap, or a mirror that has later writes would look as if it were merely behind.
        shipping.onRestored(state.zxid());
        long timeMillis = options.isWritable && !readOnly(shipping).isEmpty() ? endMirrorsAndFences(loaded) : 0;
        if (shipping.isFrozen()) {
            postponeLeaps(loaded, options.afterZxid);
        } else {
            // The end of a mirror or a fence has begun a formation, which another seed of this file would share.
            shipping.onRestored(state.zxid());
            long beforeLeaps = state.zxid();
            leap(loaded, wasFrozen, timeMillis);
            while (options.afterZxid != 0 && !Leaps.isFarAbove(state.zxid(), options.afterZxid)) {
                loaded.commands().leapFences(timeMillis, true);
            }
            if (state.zxid() != beforeLeaps) {
                StoppedServer.revokeSessions(state, loaded.applier().featureLevel());
            }
            shipping.await(awaited, state.zxid());
        }
        NewState.write(loaded.applier(), SnapshotStore.open(to));
        return of(loaded);
    }

    /** Frozen data continues with the zxids of another ensemble, so it leaps when it becomes writable. */
    private static void postponeLeaps(LoadedSnapshot loaded, long afterZxid) {
        ShippingState shipping = loaded.zookeeper().shipping();
        if (!loaded.isSeed()) {
            // The site of the backup may have been promoted since. The result of a recovery owes its leap already.
            shipping.postponeLeap();
        }
        for (long zxid = loaded.zookeeper().zxid(); zxid < afterZxid; zxid = Leaps.afterOwedLeap(zxid)) {
            shipping.postponeLeap();
        }
    }

    /** Raises the zxid above all that the old ensemble has given out. It may also have granted its first lock since the backup. */
    private static void leap(LoadedSnapshot loaded, boolean wasFrozen, long timeMillis) {
        ZooKeeperState state = loaded.zookeeper();
        LogApplier applier = loaded.applier();
        LockHandover locks = Objects.requireNonNull(loaded.commands().locks());
        boolean hasHandover = applier.featureLevel() >= FeatureLevel.SECOND;
        if (wasFrozen) {
            // The site of the backup may have been promoted since. The leap of a promotion would repeat its zxids.
            StoppedServer.beginLaterEpoch(state, applier.featureLevel(), timeMillis);
            if (hasHandover) {
                locks.onReplaced(applier.identity());
            }
        } else if (!loaded.isSeed()) {
            // The result of a recovery has leapt already, and an import continues the zxids of a stopped ZooKeeper.
            StoppedServer.moveTo(state, Leaps.afterRestore(state.zxid()), timeMillis);
            if (hasHandover) {
                locks.onSeeded();
            }
        }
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
            if (fence.awaitedMirror() == null) {
                reasons.add("the backup is fenced for " + fence.successor() + ": "
                        + (fence.filter().isWhole()
                                ? "the new ensemble is read-only"
                                : "the fenced subtrees are read-only"));
            }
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
                readOnly(state.shipping()),
                state.shipping().awaitedMirrors());
    }
}
