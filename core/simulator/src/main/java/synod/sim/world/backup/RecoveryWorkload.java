package synod.sim.world.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import synod.journal.DiskFailureException;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.Entry;
import synod.replica.EnsembleSeed;
import synod.replica.LoadedSnapshot;
import synod.replica.StoppedServer;
import synod.replica.log.UnusableStateException;
import synod.replica.migration.ProtocolEnd;
import synod.replica.paxos.RecoveryPlan;
import synod.replica.snapshot.NewState;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.sim.disk.Chance;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.DiskFaults;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.snapshot.SnapshotStore;

/**
 * Asks at random moments what {@code synod recover} would save if all servers stopped now, and only some disks remained. It works on
 * copies of the disks, so the world continues. One of the results seeds a new ensemble.
 */
public final class RecoveryWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final List<CrashStyle> STYLES = List.of(CrashStyle.values());
    private static final JournalSettings JOURNAL = JournalSettings.defaults();

    private record Remaining(SimServer node, StoppedServer content, RecoveryPlan.Disk facts) {}

    private final SplittableRandom random;
    private final WriteLedger ledger = new WriteLedger("/recovery");
    private final Map<NodeId, DurableReplies> replies = new TreeMap<>();
    private final List<BackupFile> files = new ArrayList<>();
    private boolean isOver;

    public RecoveryWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0x4ec0L);
    }

    @Override
    public void onCreated(World world) {
        world.nodes().forEach(node -> replies.put(node.id, new DurableReplies(node)));
        ledger.offer(world, (server, zxid) -> replies(server).onAcknowledged(zxid));
    }

    private DurableReplies replies(SimServer node) {
        return Objects.requireNonNull(replies.get(node.id));
    }

    @Override
    public void onStarted(SimServer node, long position) {
        replies(node).onStarted(position);
    }

    @Override
    public void onLeft(SimServer node, ProtocolEnd end) {
        replies(node).onLeft();
    }

    @Override
    public void onPersist(SimServer node) {
        replies(node).onPersist();
    }

    @Override
    public void onForced(SimServer node, long position) {
        replies(node).onForced(position);
    }

    @Override
    public void onFormed(World world) {
        world.timeline().after(random.nextLong(SECOND), () -> {
            if (!isOver) {
                recover(world);
                onFormed(world);
            }
        });
    }

    private void recover(World world) {
        SimServer first = world.nodes().get(random.nextInt(world.nodes().size()));
        List<Remaining> disks = new ArrayList<>();
        for (SimServer node : world.nodes()) {
            boolean remains = node == first || random.nextInt(4) == 0;
            if (remains && replies(node).hasLog() && node.lastSwitch() == first.lastSwitch()) {
                inspect(world, node).ifPresent(disks::add);
            }
        }
        if (disks.isEmpty()) {
            return;
        }
        try {
            RecoveryPlan plan =
                    RecoveryPlan.of(disks.stream().map(Remaining::facts).toList());
            judgeQuorum(world, disks, false);
            world.count(plan.decided().isEmpty() ? "recovery plan" : "recovery plan with undecided values");
            Remaining base = disks.stream()
                    .filter(disk -> disk.facts.server() == plan.base().server())
                    .findFirst()
                    .orElseThrow();
            save(world, base, plan.decided(), disks);
        } catch (RecoveryPlan.UnsuitableDisksException e) {
            world.trace(null, "the plan of a recovery is refused: " + e.getMessage());
            judgeQuorum(world, disks, true);
            // This is what synod seed does with the copy of one data directory.
            Remaining copy = disks.get(0);
            save(world, copy, copy.content.undecidedWithoutGap(), List.of(copy));
        }
    }

    private Optional<Remaining> inspect(World world, SimServer node) {
        SimDisk disk = node.disk().copy(Chance.of(random));
        disk.faults(DiskFaults.NONE);
        disk.capacity(Long.MAX_VALUE);
        disk.crash(STYLES.get(random.nextInt(STYLES.size())));
        try {
            StoppedServer content = StoppedServer.read(
                    node.id, disk, disk, JOURNAL, world.membership().addresses());
            return Optional.ofNullable(RecoveryPlan.Disk.of(node.id.value(), content))
                    .map(facts -> new Remaining(node, content, facts));
        } catch (UnusableStateException | DiskFailureException e) {
            onUnusable(world, node, e);
            return Optional.empty();
        }
    }

    private static void onUnusable(World world, SimServer node, RuntimeException reason) {
        if (!node.mayLoseDisk()) {
            throw new ViolationException("a recovery cannot use the good disk of " + node + ": " + reason.getMessage());
        }
        world.count("disk unusable for a recovery");
    }

    /** The operator must not lose writes without a need, and must not be sent away without a quorum. */
    private static void judgeQuorum(World world, List<Remaining> disks, boolean isRefused) {
        // The plan follows the voters of the newest disk. A disk that lacks a change of them cannot tell a quorum.
        Membership members =
                world.workloads.changesMembers() ? disks.get(0).facts.members() : world.membership();
        if (world.workloads.changesMembers()
                && disks.stream()
                        .anyMatch(disk -> !disk.facts.members().voters().equals(members.voters()))) {
            return;
        }
        boolean hasFirstVoters =
                !world.workloads.changesMembers() && disks.get(0).node.lastSwitch() == 0;
        List<SimServer> voters = disks.stream()
                .map(Remaining::node)
                .filter(node -> members.indexOf(node.id) >= 0)
                .toList();
        // A voter that a change or a switch has brought may not vote yet.
        List<Remaining> certain = disks.stream()
                .filter(disk -> voters.contains(disk.node) && !disk.node.mayLoseDisk())
                .filter(disk -> hasFirstVoters || disk.facts.isVoting())
                .toList();
        int half = members.voters().size() / 2;
        // Voters that may all have lost early votes wait for each other voter.
        boolean canElect = certain.stream().allMatch(disk -> disk.facts.isInDoubt())
                ? certain.size() == members.voters().size()
                : certain.size() > half;
        if (isRefused ? voters.size() <= half : canElect) {
            throw new ViolationException(
                    "a recovery from the voters " + voters + " is " + (isRefused ? "refused" : "not refused"));
        }
    }

    private void save(World world, Remaining base, SortedMap<Long, Entry> decided, List<Remaining> disks) {
        long floor = disks.stream()
                .mapToLong(disk -> replies(disk.node).zxid())
                .max()
                .orElseThrow();
        MemoryDisk target = new MemoryDisk();
        try {
            NewState.write(base.content.recover(decided), SnapshotStore.open(target));
        } catch (UnusableStateException e) {
            // A server that has never caught up has nothing to save.
            if (floor == 0 && String.valueOf(e.getMessage()).contains("lack the beginning of the log")) {
                world.count("recovery without the beginning of the log");
            } else {
                onUnusable(world, base.node, e);
            }
            return;
        }
        String name = "the recovery from " + disks.stream().map(Remaining::node).toList();
        BackupFile file = new BackupFile(
                name,
                Bytes.wrap(target.bytes(target.list().get(0))),
                ledger.lastZxid(),
                state -> ledger.requireAtLeast(name, state, floor));
        LoadedSnapshot loaded = LoadedSnapshot.read(file.open(), name);
        ZooKeeperState state = loaded.zookeeper();
        world.judge(Check.RECOVERY);
        file.rule().accept(ledger.in(state));
        // A mirror or a fenced source has no zxids of its own until it takes writes, by a seed or by a command.
        if (state.shipping().isFrozen()) {
            requireUnseen(
                    file,
                    EnsembleSeed.plant(file.open(), name, new MemoryDisk(), EnsembleSeed.Options.DEFAULT.writable())
                            .zxid());
            if (loaded.applier().featureLevel() >= FeatureLevel.SIXTH) {
                world.count("recovered state made writable");
                EnsembleSeed.endMirrorsAndFences(loaded);
                requireUnseen(file, state.zxid());
            }
        } else {
            requireUnseen(file, state.zxid());
        }
        files.add(file);
    }

    private static void requireUnseen(BackupFile file, long zxid) {
        if (zxid < file.passedZxid()) {
            throw new ViolationException(file.name() + " continues at zxid " + Long.toHexString(zxid)
                    + ", but a client has seen " + Long.toHexString(file.passedZxid()));
        }
    }

    @Override
    public void onFaultsEnded(World world) {
        isOver = true;
    }

    @Override
    public void onFinished(World world) {
        if (!files.isEmpty()) {
            SeededEnsemble.run(world, ledger, files.get(random.nextInt(files.size())), random);
        }
    }
}
