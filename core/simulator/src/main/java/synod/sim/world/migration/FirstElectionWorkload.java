package synod.sim.world.migration;

import java.util.SplittableRandom;
import synod.journal.JournalScan;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.sim.world.World;

/**
 * Servers crash during the first election of their ensemble, and during its first synchronization, and bad disks lose what they have
 * stored. The ensemble must form in spite of that.
 */
public final class FirstElectionWorkload implements Workload {
    private static final long ROUND_NANOS = 300_000_000L;
    private static final long FIRST_VOTES_NANOS = 10_000_000L;
    private static final int NEWEST_BYTES = 200;

    private final SplittableRandom random;

    /** Creates the faults of a seed. */
    public FirstElectionWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0xf125L);
    }

    @Override
    public void onStarted(World world) {
        if (random.nextBoolean()) {
            // The others have heard its first vote, and must not rely on it while it has stored nothing.
            SimServer absent = world.nodes().get(random.nextInt(world.nodes().size()));
            world.runUntil(world.now() + random.nextLong(FIRST_VOTES_NANOS));
            absent.crashHere();
            world.runUntil(world.now() + ROUND_NANOS);
            for (SimServer server : world.nodes()) {
                server.crashHere();
                startAgain(world, server, true);
            }
        }
        for (int round = random.nextInt(4); round >= 0; round--) {
            world.count("crashes in the first election");
            world.nodes().forEach(server -> server.crashAfter(1 + random.nextInt(40)));
            world.runUntil(world.now() + random.nextLong(ROUND_NANOS));
            for (SimServer server : world.nodes()) {
                if (random.nextBoolean()) {
                    server.crashHere();
                }
                startAgain(world, server, random.nextInt(4) == 0);
            }
        }
        for (SimServer server : world.nodes()) {
            server.crashAfter(Long.MAX_VALUE);
            server.start();
        }
    }

    private void startAgain(World world, SimServer server, boolean isDamaging) {
        if (isDamaging && server.node() == null && server.mayLoseDisk()) {
            damageJournal(world, server);
        }
        server.start();
    }

    /** Flips a bit in one of the newest records. The journal has so few that random damage seldom hits one. */
    private void damageJournal(World world, SimServer server) {
        SimDisk disk = server.disk();
        for (String name : disk.list().stream().filter(JournalScan::isSegment).toList()) {
            byte[] bytes = disk.contents(name);
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] == 0) {
                end--;
            }
            if (end >= NEWEST_BYTES) {
                disk.flipBit(name, 8L * end - 1 - random.nextInt(8 * NEWEST_BYTES));
                world.count("damage in the first election");
                world.trace(server.id, "has a flipped bit in " + name);
            }
        }
    }
}
