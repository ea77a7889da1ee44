package synod.sim.world.all;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.journal.JournalScan;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.multipaxos.Record;
import synod.replica.Node;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.RecordCodec;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Workload;
import synod.sim.world.World;

/**
 * Lets a bad disk lose the identity with which its voter has begun a generation, soon after the recovery. The identities decide which damage
 * a start ignores, and random damage seldom hits them.
 */
final class DamagedRecoveries implements Workload {
    private static final long LONGEST_DELAY_NANOS = 300_000_000L;

    /**
     * The first identity of a generation.
     *
     * @param segments the files of the journal at that time. Once one is reused, it can hold a stale copy of the record
     */
    private record Beginning(long generation, String body, List<String> segments) {}

    private final SplittableRandom random;
    private final Map<NodeId, Beginning> beginnings = new TreeMap<>();

    /** The disks that have lost such a record, until their next start. */
    private final Map<NodeId, SimDisk> damaged = new TreeMap<>();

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
        if (node.mayLoseDisk() && entry.kind() == RecordCodec.IDENTIFIED) {
            long generation = generationIn(entry, node.id);
            Beginning last = beginnings.get(node.id);
            if (last == null || last.generation != generation) {
                beginnings.put(
                        node.id, new Beginning(generation, text(entry.body().toArray()), segments(node.disk())));
            }
        }
    }

    private static long generationIn(JournalRecord entry, NodeId voter) {
        try {
            Record.Identified identified = (Record.Identified) RecordCodec.decode(entry.kind(), 0, 0, 0, entry.body());
            return identified.identity().generations().of(voter);
        } catch (MalformedBytesException e) {
            throw new ViolationException(voter + " wrote an identity that cannot be decoded: " + e.getMessage());
        }
    }

    @Override
    public void onNote(SimServer node, Note note) {
        World world = faulty;
        Beginning beginning = beginnings.get(node.id);
        if (world == null || beginning == null || !(note instanceof ConsensusNote.Recovered) || random.nextBoolean()) {
            return;
        }
        PaxosReplica recovered = node.replica();
        world.timeline().after(random.nextLong(LONGEST_DELAY_NANOS), () -> {
            boolean isUnchanged = node.replica() == recovered
                    && beginning.equals(beginnings.get(node.id))
                    && segments(node.disk()).containsAll(beginning.segments);
            if (faulty != null && isUnchanged && damageHeader(node.disk(), beginning.body)) {
                damaged.put(node.id, node.disk());
                world.count("beginning of a generation lost");
                world.trace(node.id, "loses the first identity of generation " + beginning.generation);
                node.crashHere();
            }
        });
    }

    @Override
    public void onState(SimServer node, Node running) {
        if (damaged.remove(node.id) == node.disk()
                && running instanceof PaxosReplica
                && running.status().voting()) {
            throw new ViolationException(node + " votes, although its journal has lost a record of its generation");
        }
    }

    /** Returns false if other damage has destroyed the record already. */
    private static boolean damageHeader(SimDisk disk, String body) {
        for (String name : segments(disk)) {
            int at = text(disk.contents(name)).indexOf(body);
            if (at > 0) {
                disk.flipBit(name, 8L * at - 1);
                return true;
            }
        }
        return false;
    }

    private static List<String> segments(SimDisk disk) {
        return disk.list().stream().filter(JournalScan::isSegment).sorted().toList();
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
