package synod.sim.world.all;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.journal.JournalScan;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.replica.wire.peer.RecordCodec;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.sim.world.World;

/**
 * Lets a bad disk lose the identities and lineages that its voter has written during a recovery. They decide which damage the next start
 * ignores, and random damage seldom hits them.
 */
final class DamagedRecoveries implements Workload {
    private static final long LONGEST_DELAY_NANOS = 1_000_000_000L;

    private final SplittableRandom random;

    /** The bodies of these records, by server, from the identity that began its newest generation. */
    private final Map<NodeId, List<Bytes>> written = new TreeMap<>();

    /** Null unless faults happen. */
    private @Nullable World faulty;

    DamagedRecoveries(long seed) {
        random = new SplittableRandom(seed ^ 0xda3a6eL);
    }

    @Override
    public Workload atMirror() {
        return new DamagedRecoveries(random.nextLong());
    }

    @Override
    public void onFormed(World world) {
        faulty = world;
    }

    @Override
    public void onFaultsEnded(World world) {
        faulty = null;
    }

    @Override
    public void onRecord(SimServer node, JournalRecord entry) {
        if (node.mayLoseDisk() && (entry.kind() == RecordCodec.IDENTIFIED || entry.kind() == RecordCodec.ADOPTED)) {
            written.computeIfAbsent(node.id, id -> new ArrayList<>())
                    .add(Bytes.wrap(entry.body().toArray()));
        }
    }

    @Override
    public void onNote(SimServer node, Note note) {
        World world = faulty;
        List<Bytes> bodies = written.get(node.id);
        if (world == null || bodies == null || bodies.isEmpty()) {
            return;
        }
        if (note instanceof ConsensusNote.Recovering) {
            bodies.subList(0, bodies.size() - 1).clear();
        } else if (note instanceof ConsensusNote.Recovered && random.nextBoolean()) {
            List<Bytes> lost =
                    bodies.stream().limit(bodies.size() - 1L).distinct().toList();
            SimDisk disk = node.disk();
            world.timeline().after(random.nextLong(LONGEST_DELAY_NANOS), () -> {
                if (faulty != null && node.disk() == disk) {
                    lost.forEach(body -> damageHeader(disk, body));
                    world.count("records of a recovery lost");
                    world.trace(node.id, "loses the records of its recovery");
                    node.crashHere();
                }
            });
        }
    }

    private static void damageHeader(SimDisk disk, Bytes body) {
        String wanted = new String(body.array(), body.offset(), body.length(), StandardCharsets.ISO_8859_1);
        for (String name : disk.list()) {
            int at = JournalScan.isSegment(name)
                    ? new String(disk.contents(name), StandardCharsets.ISO_8859_1).lastIndexOf(wanted)
                    : -1;
            if (at > 0) {
                disk.flipBit(name, 8L * at - 1);
            }
        }
    }
}
