package synod.sim.world.conditions;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalExtent;
import synod.journal.JournalRecord;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.RecordCodec;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.SimDisk;
import synod.sim.host.HostLimits;
import synod.sim.host.SimServer;
import synod.sim.world.ScriptedWorlds;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.members.MemberWorkload;
import synod.sim.world.zookeeper.KeyWorkload;

/** Rare faults of the disk of server 1, among three voters under load. Each script returns the first error, or null. */
public final class DiskScripts {
    private static final int SECTOR_BYTES = 512;
    private static final long SECOND = 1_000_000_000L;
    private static final String SEGMENT = JournalExtent.segmentAt(1);

    private DiskScripts() {}

    /** A voter loses its last votes. It must not help to elect a server that has missed these slots. */
    public static @Nullable String lostVotesBeforeElection(long seed) {
        World world = ScriptedWorlds.withRealLimits(seed, new KeyWorkload());
        return ScriptedWorlds.run(world, () -> {
            SimServer damaged = world.nodes().get(0);
            SimServer behind = world.nodes().get(1);
            SimServer witness = world.nodes().get(2);
            world.network().isolate(behind.id);
            awaitSlots(world, damaged, 20);
            witness.losePower(CrashStyle.KEPT);
            damaged.losePower(CrashStyle.KEPT);
            zeroEndOfJournal(damaged.disk());
            world.network().heal();
            damaged.start();
            // The other server campaigns first, and so asks for the lost votes.
            damaged.pause(2 * SECOND);
            world.runUntil(world.now() + 5 * SECOND);
            witness.start();
            awaitSlots(world, damaged, 50);
        });
    }

    /** A server crashes just before an fsync. Its last vote has a header on the disk, but no body. */
    public static @Nullable String tornVote(long seed) {
        List<Bytes> votes = new ArrayList<>();
        Workload recorder = new Workload() {
            @Override
            public void onRecord(SimServer node, JournalRecord entry) {
                if (node.mayLoseDisk() && entry.kind() == RecordCodec.ACCEPTED) {
                    votes.add(entry.body());
                }
            }
        };
        World world = ScriptedWorlds.withRealLimits(seed, new KeyWorkload(), recorder);
        return ScriptedWorlds.run(world, () -> {
            SimServer server = world.nodes().get(0);
            votes.clear();
            server.keepDown(true);
            server.disk().probe(call -> {
                if (call.startsWith("fsync") && !votes.isEmpty() && offsetOf(server.disk(), votes.get(0)) >= 0) {
                    server.crashAfter(1);
                    server.effect();
                }
            });
            world.await("the crash", 10 * SECOND, () -> !server.isUp());
            server.disk().probe(null);
            byte[] journal = server.disk().contents(SEGMENT);
            Arrays.fill(journal, offsetOf(server.disk(), votes.get(0)), journal.length, (byte) 0);
            server.disk().put(SEGMENT, journal);
            server.keepDown(false);
            server.start();
            awaitSlots(world, server, 20);
        });
    }

    /** The only snapshot is damaged after its first block, so the server has to start again from an empty state and its journal. */
    public static @Nullable String onlySnapshotIsDamaged(long seed) {
        World world = ScriptedWorlds.withRealLimits(seed, new KeyWorkload());
        return ScriptedWorlds.run(world, () -> {
            SimServer server = world.nodes().get(0);
            server.input(PaxosReplica::onSnapshotWanted);
            world.runUntil(world.now() + SECOND);
            server.losePower(CrashStyle.KEPT);
            String snapshot = newest(server.disk(), "snapshot-");
            server.disk().flipBit(snapshot, 8L * server.disk().contents(snapshot).length * 3 / 4);
            server.start();
            awaitSlots(world, server, 20);
        });
    }

    /** A disk is full until a record has to wait, and then has space again. */
    public static @Nullable String recordWithoutSpace(long seed) {
        World world = ScriptedWorlds.withTinyLimits(seed, new KeyWorkload());
        return ScriptedWorlds.run(world, () -> {
            SimServer server = world.nodes().get(0);
            server.disk().capacity(0);
            world.await("the journal is full", 30 * SECOND, server::isJournalFull);
            server.disk().capacity(Long.MAX_VALUE);
            awaitSlots(world, server, 20);
        });
    }

    /** An observer gives up a snapshot on a full disk. Its journal must continue afterwards, so that it can vote again. */
    public static @Nullable String snapshotWithoutSpace(long seed) {
        MemberWorkload members = new MemberWorkload(seed);
        Workload journalWaitsForSnapshots = new Workload() {
            @Override
            public HostLimits limits(SimServer node, HostLimits usual) {
                return new HostLimits(usual.requests(), usual.throttle(), 0);
            }
        };
        World world = ScriptedWorlds.withTinyLimits(seed, new KeyWorkload(), members, journalWaitsForSnapshots);
        return ScriptedWorlds.run(world, () -> {
            SimServer server = world.nodes().get(0);
            Membership others = Membership.ofVoters(2, 3);
            Membership demoted = new Membership(others.voters(), List.of(server.id), others.quorums());
            world.nodes().forEach(node -> node.input(replica -> replica.changeMembership(demoted)));
            awaitSlots(world, server, 5);
            server.disk().capacity(0);
            server.input(PaxosReplica::onSnapshotWanted);
            world.runUntil(world.now() + SECOND);
            server.disk().capacity(Long.MAX_VALUE);
            awaitSlots(world, world.nodes().get(1), 200);
            // The wait for the members is long if they do not return, and needs no load.
            ScriptedWorlds.stopClients(world);
            members.onHealed(world);
        });
    }

    private static void awaitSlots(World world, SimServer server, int count) {
        long wanted = applied(server) + count;
        world.await(server + " applies slot " + wanted, 60 * SECOND, () -> applied(server) >= wanted);
    }

    private static long applied(SimServer server) {
        PaxosReplica replica = server.replica();
        return replica == null ? 0 : replica.appliedSlot();
    }

    /** Returns the offset of the body of a record in the journal, or -1. */
    private static int offsetOf(SimDisk disk, Bytes body) {
        return new String(disk.contents(SEGMENT), StandardCharsets.ISO_8859_1)
                .lastIndexOf(new String(body.toArray(), StandardCharsets.ISO_8859_1));
    }

    /** Zeroes the last two sectors with data, because the last one may have no vote. */
    private static void zeroEndOfJournal(SimDisk disk) {
        byte[] bytes = disk.contents(SEGMENT);
        int last = bytes.length - 1;
        while (bytes[last] == 0) {
            last--;
        }
        disk.zeroSector(SEGMENT, last / SECTOR_BYTES);
        disk.zeroSector(SEGMENT, last / SECTOR_BYTES - 1);
    }

    private static String newest(SimDisk disk, String prefix) {
        return disk.list().stream()
                .filter(name -> name.startsWith(prefix))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }
}
