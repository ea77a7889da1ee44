package synod.sim.world.backup;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.LoadedSnapshot;
import synod.replica.disk.Backups;
import synod.replica.paxos.PaxosReplica;
import synod.replica.snapshot.SnapshotTransfers;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.sim.disk.CrashStyle;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.snapshot.DamagedSnapshotException;

/**
 * An operator takes backups from any server under faults, and downloads them slowly. A backup must be the state at its zxid, and have
 * all writes that were acknowledged before its request, also at a server that is cut off. One of them seeds a new ensemble.
 */
public final class BackupWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final int PARTS = 6;

    private final SplittableRandom random;
    private final WriteLedger ledger = new WriteLedger("/backup");
    private final Map<NodeId, Backups> sources = new TreeMap<>();

    /** The number of unfinished backups of each running process. */
    private final Map<NodeId, Integer> open = new TreeMap<>();

    private final List<BackupFile> files = new ArrayList<>();
    private int wanted = Integer.MAX_VALUE;

    /** The last write that this ensemble has acknowledged. After a switchover, the clients write at another site. */
    private long acknowledgedZxid;

    public BackupWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0xbac4L);
    }

    /** The snapshot thread of a simulated server. */
    private record Files(SimServer node) implements Backups.Files {
        @Override
        public void hold(long slot, LongConsumer then) {
            node.toSnapshots(work -> answer(work.hold(slot), then::accept));
        }

        @Override
        public void read(long slot, long offset, int max, Consumer<SnapshotTransfers.Chunk> then) {
            node.toSnapshots(work -> answer(work.read("a backup", slot, offset, max), then));
        }

        @Override
        public void release(long slot) {
            node.toSnapshots(work -> work.release(slot));
        }

        private <T> void answer(T result, Consumer<T> then) {
            node.toNode(running -> then.accept(result));
        }
    }

    @Override
    public void onCreated(World world) {
        ledger.offer(world, (server, zxid) -> acknowledgedZxid = Math.max(acknowledgedZxid, zxid));
        for (SimServer node : world.nodes()) {
            sources.put(
                    node.id, new Backups((kind, slot, input) -> node.toNode(input), node::node, () -> new Files(node)));
        }
    }

    private Backups source(SimServer node) {
        return Objects.requireNonNull(sources.get(node.id));
    }

    @Override
    public void onNote(SimServer node, Note note) {
        source(node).onNote(note);
    }

    @Override
    public void onEnded(SimServer node, CrashStyle style) {
        source(node).onGivenUp();
        open.remove(node.id);
    }

    @Override
    public void onFormed(World world) {
        world.timeline().after(random.nextLong(2 * SECOND), () -> {
            if (files.size() < wanted) {
                syncAndRequest(
                        world, world.nodes().get(random.nextInt(world.nodes().size())));
                onFormed(world);
            }
        });
    }

    /** There are no backups with ZAB. */
    private void syncAndRequest(World world, SimServer node) {
        long floor = acknowledgedZxid;
        node.input(replica -> {
            Runnable giveUp = source(node).sync(isSynced -> {
                if (isSynced) {
                    request(world, node, floor);
                } else {
                    world.count("backup without a quorum refused");
                }
            });
            world.timeline().after(10 * SECOND, giveUp);
        });
    }

    private void request(World world, SimServer node, long floor) {
        open.merge(node.id, 1, Integer::sum);
        source(node).request(snapshot -> {
            if (snapshot == null) {
                world.count("backup refused");
                close(node);
            } else if (snapshot.zxid() < floor) {
                throw new ViolationException(node + " gives a backup at zxid " + Long.toHexString(snapshot.zxid())
                        + " after the acknowledgement of " + Long.toHexString(floor));
            } else {
                download(world, node, snapshot, new ByteArrayOutputStream());
            }
        });
    }

    private void close(SimServer node) {
        open.computeIfPresent(node.id, (id, count) -> count == 1 ? null : count - 1);
    }

    private void download(World world, SimServer node, Backups.Snapshot snapshot, ByteArrayOutputStream file) {
        snapshot.read(file.size(), (int) snapshot.length() / PARTS + 1, part -> {
            file.writeBytes(part.toArray());
            boolean isShort = file.size() < snapshot.length();
            if (part.length() > 0 && isShort) {
                PaxosReplica sender = node.replica();
                world.timeline().after(random.nextLong(SECOND / 2), () -> {
                    if (node.replica() == sender) {
                        download(world, node, snapshot, file);
                    }
                });
                return;
            }
            snapshot.close();
            close(node);
            if (isShort) {
                onDamaged(
                        world, node, "the download ends after " + file.size() + " of " + snapshot.length() + " bytes");
            } else {
                verify(world, node, Bytes.wrap(file.toByteArray()), snapshot.zxid());
            }
        });
    }

    private void verify(World world, SimServer node, Bytes bytes, long zxid) {
        String name = "the backup of " + node + " at zxid " + Long.toHexString(zxid);
        BackupFile file = new BackupFile(name, bytes, zxid, state -> ledger.requireExactly(name, state, zxid));
        ZooKeeperState state;
        try {
            state = LoadedSnapshot.read(file.open(), name).zookeeper();
        } catch (DamagedSnapshotException e) {
            onDamaged(world, node, String.valueOf(e.getMessage()));
            return;
        }
        world.judge(Check.BACKUP);
        if (state.zxid() != zxid) {
            throw new ViolationException(name + " contains the zxid " + Long.toHexString(state.zxid()));
        }
        file.rule().accept(ledger.in(state));
        files.add(file);
    }

    private static void onDamaged(World world, SimServer node, String finding) {
        if (!node.mayLoseDisk()) {
            throw new ViolationException(node + " has a good disk, but gives a damaged backup: " + finding);
        }
        world.count("damaged backup noticed");
    }

    @Override
    public void onHealed(World world) {
        wanted = files.size() + 1;
        world.await(
                "a backup succeeds, and all others end", 120 * SECOND, () -> files.size() >= wanted && open.isEmpty());
    }

    @Override
    public void onFinished(World world) {
        SeededEnsemble.run(world, ledger, files.get(random.nextInt(files.size())), random);
    }
}
