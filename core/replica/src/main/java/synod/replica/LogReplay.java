package synod.replica;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFile;
import synod.journal.JournalRecord;
import synod.journal.JournalScan;
import synod.journal.Replay;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.Record;
import synod.multipaxos.Value;
import synod.multipaxos.VoterList;
import synod.paxos.Ballot;
import synod.replica.log.LogApplier;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.UnusableStateException;
import synod.replica.snapshot.StateLoader;
import synod.replica.wire.peer.RecordCodec;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.ChangeTracer;
import synod.service.zookeeper.tree.Tree;
import synod.snapshot.SnapshotFile;

/**
 * Applies the journal of a running server to a second state, to find earlier changes of znodes (decision 0046). It only reads. The
 * server may reuse its files meanwhile, so a replay counts only if it ends with the digest of the server. All calls block.
 */
public final class LogReplay {
    /** The approximate memory that a {@link ChangeTracer} adds to a znode. */
    private static final int TRACED_BYTES = 200;

    /** The memory of a slot in the index. */
    private static final int SLOT_BYTES = 12;

    /** The approximate memory of a value that waits for an earlier slot, without its weight. */
    private static final int WAITING_BYTES = 128;

    private static final int TICK_MILLIS = 2_000;

    /** The replay goes back at most this many slots. */
    private static final int MAX_SLOTS = 1 << 21;

    /** The files of one folder, for reading only. */
    public interface Folder {
        /** Returns the names of the files, in ascending order. */
        List<String> names();

        /** @throws synod.journal.DiskFailureException if the file does not exist any more */
        DiskFile read(String name);
    }

    /**
     * A state at which a replay can begin.
     *
     * @param snapshot the name of its file; null for the empty state
     */
    public record Base(long slot, @Nullable String snapshot) {}

    private final Folder journal;
    private final Folder snapshots;
    private final long lastSlot;
    private final LongPredicate memory;

    /** True if the running replay has left something out for lack of memory. */
    private boolean isTooLarge;

    /** The journal position and the ballot of the chosen value of each slot. The index is the distance from the last slot. */
    private long[] positions = new long[0];

    private Ballot[] ballots = new Ballot[0];
    private Ballot lastBallot = Ballot.ZERO;
    private @Nullable VoterList firstVoters;
    private long firstMillis;

    /**
     * Reads the journal once, to find the chosen values.
     *
     * @param lastSlot a slot that the server has applied
     * @param memory receives the bytes that the replay uses at present, and returns false if they are too many
     */
    public LogReplay(Folder journal, Folder snapshots, long lastSlot, LongPredicate memory) {
        this.journal = journal;
        this.snapshots = snapshots;
        this.lastSlot = lastSlot;
        this.memory = memory;
        scan(this::index, () -> true);
    }

    /** Returns the approximate memory that a replay needs for this tree, in bytes. */
    public static long bytesOf(Tree tree) {
        return tree.memoryBytes() + (long) TRACED_BYTES * tree.nodeCount();
    }

    private boolean fits(long bytes) {
        isTooLarge = isTooLarge || !memory.test(bytes + (long) SLOT_BYTES * positions.length);
        return !isTooLarge;
    }

    private void scan(Replay records, BooleanSupplier continues) {
        for (String name : journal.names()) {
            if (JournalScan.isSegment(name) && continues.getAsBoolean()) {
                try (DiskFile file = journal.read(name)) {
                    JournalScan.read(file, records);
                }
            }
        }
    }

    private static Record decode(JournalRecord entry) {
        try {
            return RecordCodec.decode(entry.kind(), entry.slot(), entry.round(), entry.node(), entry.body());
        } catch (MalformedBytesException e) {
            throw new UnusableStateException("a record of the journal cannot be read: " + e.getMessage());
        }
    }

    private void index(long position, JournalRecord entry) {
        Record decoded = decode(entry);
        if (decoded instanceof Record.Identified identified
                && identified.identity().firstVoters() != null) {
            firstVoters = identified.identity().firstVoters();
        } else if (decoded instanceof Record.Accepted value
                && value.slot() <= lastSlot
                && lastSlot - value.slot() < MAX_SLOTS) {
            int at = (int) (lastSlot - value.slot());
            if (at >= positions.length) {
                // The index must leave most of the memory to the tree, and it is copied when it grows.
                if (!memory.test(4L * SLOT_BYTES * at)) {
                    return;
                }
                positions = Arrays.copyOf(positions, Math.min(MAX_SLOTS, at + 1 + at / 8));
                ballots = Arrays.copyOf(ballots, positions.length);
            }
            if (positions[at] == 0 || !value.ballot().isBelow(ballots[at])) {
                lastBallot = lastBallot.equals(value.ballot()) ? lastBallot : value.ballot();
                positions[at] = position;
                ballots[at] = lastBallot;
            }
        }
    }

    /** Returns the states after which the journal has all slots, oldest first. */
    public List<Base> bases() {
        int complete = 0;
        while (complete < positions.length && positions[complete] != 0) {
            complete++;
        }
        long first = lastSlot - complete;
        List<Base> bases = new ArrayList<>();
        for (String name : snapshots.names()) {
            long slot = SnapshotFile.slotOf(name);
            if (slot >= first && slot <= lastSlot) {
                bases.add(new Base(slot, name));
            }
        }
        if (first == 0 && (bases.isEmpty() || bases.get(0).slot > 0)) {
            bases.add(0, new Base(0, null));
        }
        return bases;
    }

    /**
     * Replays the slots after a base.
     *
     * @param digest the digest of the server at the last slot
     * @return false if the changes must not be used: the replay has led to another state, or needs too much memory
     * @throws synod.snapshot.DamagedSnapshotException if the server has reused the file of the snapshot
     */
    public boolean run(Base base, long digest, ChangeTracer.Scope scope, ChangeTracer.Receiver changes) {
        isTooLarge = false;
        Services services = Services.all(ZooKeeperSettings.defaults(TICK_MILLIS));
        LogApplier applier = load(base, services);
        if (applier == null) {
            return false;
        }
        ChangeTracer.trace(services.commands(), applier, scope, changes);
        OutgoingBatches nobody = new OutgoingBatches(NodeId.of(0), 1, 1);
        Tree tree = services.zookeeper().tree();
        TreeMap<Long, Value> early = new TreeMap<>();
        // If the server has reused a segment since the first scan, all later values would wait for ever.
        long[] earlyBytes = {0};
        BooleanSupplier fits = () -> fits(bytesOf(tree) + earlyBytes[0]);
        firstMillis = 0;
        Replay records = (position, entry) -> {
            long distance = lastSlot - entry.slot();
            boolean isChosen = distance >= 0 && distance < positions.length && positions[(int) distance] == position;
            if (isChosen
                    && entry.slot() > base.slot
                    && fits.getAsBoolean()
                    && decode(entry) instanceof Record.Accepted value) {
                early.put(value.slot(), value.value());
                earlyBytes[0] += WAITING_BYTES + value.value().weight();
                while (early.containsKey(applier.appliedSlot() + 1) && fits(bytesOf(tree))) {
                    Map.Entry<Long, Value> next = Objects.requireNonNull(early.pollFirstEntry());
                    earlyBytes[0] -= WAITING_BYTES + next.getValue().weight();
                    firstMillis = firstMillis == 0 ? StoppedServer.timeOf(next.getValue()) : firstMillis;
                    StoppedServer.apply(applier, next.getKey(), next.getValue(), nobody);
                }
            }
        };
        scan(records, fits);
        return applier.appliedSlot() == lastSlot && applier.digest() == digest;
    }

    /** Returns the time of the first request of the last replay, in milliseconds since 1970; 0 if it had none. */
    public long firstMillis() {
        return firstMillis;
    }

    /** Returns null if the snapshot is too large. */
    private @Nullable LogApplier load(Base base, Services services) {
        StateLoader loader = new StateLoader(FeatureLevel.SUPPORTED, services.hosted());
        if (base.snapshot != null) {
            try (DiskFile file = snapshots.read(base.snapshot)) {
                if (!fits(file.size())) {
                    return null;
                }
                // The first pass finds damage. The loader must only see blocks that are good.
                loader.begin(SnapshotFile.read(file, base.snapshot, block -> {}));
                // A small znode needs many times more memory than room in the file.
                BooleanSupplier fits = () -> fits(bytesOf(services.partialTree()));
                SnapshotFile.read(file, base.snapshot, block -> {
                    if (fits.getAsBoolean()) {
                        loader.block(block);
                    }
                });
                if (!fits.getAsBoolean()) {
                    return null;
                }
            }
        }
        LogApplier applier = loader.finish();
        if (loader.isSeed()) {
            services.zookeeper().shipping().onRestored(services.zookeeper().zxid());
        }
        Membership members = loader.membership();
        if (members != null) {
            applier.restoreMembership(members, false);
        } else if (firstVoters != null) {
            applier.restoreMembership(firstVoters.membership(List.of(), Bytes.EMPTY), true);
        }
        return applier;
    }
}
