package synod.sim.world.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import synod.journal.DiskFile;
import synod.kernel.Bytes;
import synod.replica.LogReplay;
import synod.replica.paxos.PaxosReplica;
import synod.service.zookeeper.commands.ChangeTracer;
import synod.service.zookeeper.commands.ZnodeChange;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.sim.disk.Chance;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.backup.WriteLedger.Acknowledged;
import synod.sim.world.backup.WriteLedger.Saved;
import synod.tree.Paths;

/** Replays the journals of running servers, as {@code synod history} does. A proved period must show each acknowledged write once. */
public final class HistoryWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;

    private final SplittableRandom random;
    private final WriteLedger ledger = new WriteLedger("/history");
    private boolean isOver;

    public HistoryWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0x415L);
    }

    private record Folder(SimDisk disk) implements LogReplay.Folder {
        @Override
        public List<String> names() {
            return disk.list();
        }

        @Override
        public DiskFile read(String name) {
            return disk.open(name);
        }
    }

    private record Changes(List<ZnodeChange> all) implements ChangeTracer.Receiver {
        @Override
        public void onChange(ZnodeChange change) {
            all.add(change);
        }

        @Override
        public void onHidden(Bytes path) {
            throw new ViolationException(Paths.text(path) + " is hidden from a reader with all permissions");
        }
    }

    @Override
    public void onCreated(World world) {
        ledger.offer(world, (server, zxid) -> {});
    }

    @Override
    public void onFormed(World world) {
        world.timeline().after(random.nextLong(3 * SECOND), () -> {
            SimServer node = world.nodes().get(random.nextInt(world.nodes().size()));
            PaxosReplica replica = node.replica();
            if (replica != null && !node.mayLoseDisk()) {
                replay(world, node, new LogReplay.End(replica.appliedSlot(), replica.stateDigest()));
            }
            if (!isOver) {
                onFormed(world);
            }
        });
    }

    private void replay(World world, SimServer node, LogReplay.End present) {
        Folder folder = new Folder(node.disk().copy(Chance.of(random)));
        LogReplay.End end = present;
        for (LogReplay.Base base : LogReplay.bases(folder, folder, present.slot())) {
            Changes changes = new Changes(new ArrayList<>());
            LogReplay.Result period = new LogReplay(
                            folder, folder, base, end, world.membership().addresses(), bytes -> true)
                    .run(new ChangeTracer.Scope(Paths.ROOT, true, acl -> true), changes);
            if (period == null) {
                // The journal lacks the slots of a fetched snapshot, and those that wait for the disk.
                world.count("history ends at a gap");
                return;
            }
            judge(world, node, period, changes.all);
            end = period.base();
        }
    }

    private void judge(World world, SimServer node, LogReplay.Result period, List<ZnodeChange> changes) {
        ledger.requireExactly(
                "the history of " + node,
                ledger.in(period.state()),
                period.state().zxid());
        // A mirror may copy the result of several writes.
        if (changes.stream().anyMatch(change -> change.cause() == ZnodeChange.Cause.MIRROR)) {
            return;
        }
        for (Acknowledged write :
                ledger.between(period.baseZxid(), period.state().zxid())) {
            List<ZnodeChange> found = changes.stream()
                    .filter(change -> change.zxid() == write.zxid() && change.cause() == ZnodeChange.Cause.REQUEST)
                    .toList();
            world.judge(Check.HISTORY);
            if (found.size() != 1 || !shows(found.get(0), write)) {
                throw new ViolationException("the history of " + node + " has " + found + " for " + write);
            }
        }
    }

    private static boolean shows(ZnodeChange change, Acknowledged write) {
        ZnodeRow before = change.before();
        ZnodeRow after = change.after();
        return Paths.text(change.path()).equals(write.path())
                && before != null
                && before.version() == write.version() - 1
                && after != null
                && Saved.of(after.data(), after.mzxid(), after.version()).equals(write.saved());
    }

    @Override
    public void onFaultsEnded(World world) {
        isOver = true;
    }
}
