package synod.replica;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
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
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.Tree;
import synod.snapshot.SnapshotFile;

/**
 * Applies the journal between two snapshots to a state of its own. Earlier releases kept such files as their history of znodes, and a
 * replay converts them. It only reads. All calls block.
 */
public final class LogReplay {
    /** The memory of a slot in the index. */
    private static final int SLOT_BYTES = 12;

    /** The approximate memory of a value that waits for an earlier slot, without its weight. */
    private static final int WAITING_BYTES = 128;

    private static final int TICK_MILLIS = 2_000;

    /** One replay has at most this many slots. */
    private static final int MAX_SLOTS = 1 << 24;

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
    private final Base base;
    private final long endSlot;
    private final Bytes serverLines;
    private final LongPredicate memory;

    /** True if the replay has left something out for lack of memory. */
    private boolean isTooLarge;

    /** The journal position and the ballot of the chosen value of each slot after the base. */
    private long[] positions = new long[0];

    private Ballot[] ballots = new Ballot[0];
    private Ballot lastBallot = Ballot.ZERO;
    private @Nullable VoterList firstVoters;

    /** The lowest slot with a value in the segment that is being read. */
    private long lowestSlot;

    /**
     * @param serverLines the lines that the server shows in {@code /zookeeper/config}. Requests below the third feature level read them
     * @param memory receives the bytes that the replay uses at present, and returns false if they are too many
     */
    public LogReplay(
            Folder journal, Folder snapshots, Base base, long endSlot, Bytes serverLines, LongPredicate memory) {
        this.serverLines = serverLines;
        this.journal = journal;
        this.snapshots = snapshots;
        this.base = base;
        this.endSlot = endSlot;
        this.memory = memory;
    }

    /** Returns the states for which the folders have files, oldest first. */
    public static List<Base> bases(Folder journal, Folder snapshots) {
        List<Long> segments = journal.names().stream()
                .map(JournalScan::positionOf)
                .filter(first -> first > 0)
                .toList();
        long oldest = segments.isEmpty() ? Long.MAX_VALUE : segments.get(0);
        List<Base> bases = new ArrayList<>();
        // The journal of a seeded server also begins at 1, but not with the empty state.
        if (oldest == 1 && snapshots.names().stream().noneMatch(name -> SnapshotFile.positionOf(name) == 1)) {
            bases.add(new Base(0, null));
        }
        for (String name : snapshots.names()) {
            if (SnapshotFile.positionOf(name) >= oldest) {
                bases.add(new Base(SnapshotFile.slotOf(name), name));
            }
        }
        return bases;
    }

    private boolean fits(long bytes) {
        isTooLarge = isTooLarge || !memory.test(bytes + (long) SLOT_BYTES * positions.length);
        return !isTooLarge;
    }

    /** Reads the segments that can have the slots of this replay. */
    private void scan(Replay records, BooleanSupplier continues) {
        long needed = base.snapshot == null ? 1 : SnapshotFile.positionOf(base.snapshot);
        List<String> segments =
                journal.names().stream().filter(JournalScan::isSegment).toList();
        for (int i = 0; i < segments.size() && continues.getAsBoolean(); i++) {
            if (i + 1 < segments.size() && JournalScan.positionOf(segments.get(i + 1)) <= needed) {
                continue;
            }
            lowestSlot = Long.MAX_VALUE;
            try (DiskFile file = journal.read(segments.get(i))) {
                JournalScan.read(file, records);
            }
            if (lowestSlot != Long.MAX_VALUE && lowestSlot > endSlot && positions[positions.length - 1] != 0) {
                return;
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
            // Later records have other voters after bin/synod detach.
            firstVoters = firstVoters == null ? identified.identity().firstVoters() : firstVoters;
        } else if (decoded instanceof Record.Accepted value) {
            lowestSlot = Math.min(lowestSlot, value.slot());
            int at = (int) (value.slot() - base.slot);
            if (isInside(value.slot()) && (positions[at] == 0 || !value.ballot().isBelow(ballots[at]))) {
                lastBallot = lastBallot.equals(value.ballot()) ? lastBallot : value.ballot();
                positions[at] = position;
                ballots[at] = lastBallot;
            }
        }
    }

    private boolean isInside(long slot) {
        return slot > base.slot && slot <= endSlot;
    }

    /** Finds the chosen values. Returns false if the journal lacks one. */
    private boolean findValues() {
        long slots = endSlot - base.slot;
        // The index must leave most of the memory to the tree.
        if (slots >= MAX_SLOTS || !fits(2 * SLOT_BYTES * slots)) {
            return false;
        }
        positions = new long[(int) slots + 1];
        ballots = new Ballot[positions.length];
        scan(this::index, () -> true);
        return Arrays.stream(positions).skip(1).allMatch(position -> position != 0);
    }

    /**
     * Replays the slots after the base. Call it once.
     *
     * @param loaded receives the state of the base
     * @return the state at the end; null if the journal lacks a slot, or if the replay needs too much memory
     * @throws synod.snapshot.DamagedSnapshotException if the snapshot of the base is damaged
     */
    public @Nullable ZooKeeperState run(Consumer<ZooKeeperState> loaded) {
        Services services = Services.all(ZooKeeperSettings.defaults(TICK_MILLIS));
        LogApplier applier = findValues() ? load(services, loaded) : null;
        if (applier == null) {
            return null;
        }
        OutgoingBatches nobody = new OutgoingBatches(NodeId.of(0), 1, 1);
        Tree tree = services.zookeeper().tree();
        TreeMap<Long, Value> early = new TreeMap<>();
        // If a segment is gone since the first scan, all later values would wait for ever.
        long[] earlyBytes = {0};
        BooleanSupplier fits = () -> fits(tree.memoryBytes() + earlyBytes[0]);
        Replay records = (position, entry) -> {
            boolean isChosen = isInside(entry.slot()) && positions[(int) (entry.slot() - base.slot)] == position;
            if (isChosen && fits.getAsBoolean() && decode(entry) instanceof Record.Accepted value) {
                early.put(value.slot(), value.value());
                earlyBytes[0] += WAITING_BYTES + value.value().weight();
                while (early.containsKey(applier.appliedSlot() + 1) && fits(tree.memoryBytes())) {
                    Map.Entry<Long, Value> next = Objects.requireNonNull(early.pollFirstEntry());
                    earlyBytes[0] -= WAITING_BYTES + next.getValue().weight();
                    StoppedServer.apply(applier, next.getKey(), next.getValue(), nobody);
                }
            }
        };
        scan(records, () -> applier.appliedSlot() < endSlot && fits.getAsBoolean());
        return applier.appliedSlot() == endSlot ? services.zookeeper() : null;
    }

    /** Returns true if the replay has ended for lack of memory. */
    public boolean isTooLarge() {
        return isTooLarge;
    }

    /** Returns null if the snapshot is too large. */
    private @Nullable LogApplier load(Services services, Consumer<ZooKeeperState> loaded) {
        StateLoader loader = new StateLoader(FeatureLevel.SUPPORTED, services.hosted());
        if (base.snapshot != null) {
            try (DiskFile file = snapshots.read(base.snapshot)) {
                if (!fits(file.size())) {
                    return null;
                }
                // The first pass finds damage. The loader must only see blocks that are good.
                loader.begin(SnapshotFile.read(file, base.snapshot, block -> {}));
                // A small znode needs many times more memory than room in the file.
                BooleanSupplier fits = () -> fits(services.partialTree().memoryBytes());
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
        loaded.accept(services.zookeeper());
        if (loader.isSeed()) {
            services.zookeeper().shipping().onRestored(services.zookeeper().zxid());
        }
        Membership members = loader.membership();
        if (members != null) {
            applier.restoreMembership(members, false);
        } else if (firstVoters != null) {
            applier.beginMembership(firstVoters.membership(List.of(), serverLines));
        }
        return applier;
    }
}
