package synod.sim.world.mirror;

import static synod.sim.world.mirror.SitePair.WHOLE;
import static synod.sim.world.mirror.Sites.MILLISECOND;
import static synod.sim.world.mirror.Sites.SECOND;

import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.kernel.Bytes;
import synod.replica.paxos.PaxosReplica;
import synod.service.mirror.state.MirrorControl;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.tasks.MirrorSettings;
import synod.tree.Paths;

/**
 * Damages the messages between two ensembles, as a peer with a bug would. A mirror may then have wrong znodes. But no server may
 * crash, all must be able to start from their snapshots, and a new copy must repair the mirror.
 */
@Tag("full")
final class MirrorFuzzTest {
    private static final int SEEDS = Integer.getInteger("synod.fuzz", 10);
    private static final long[] NUMBERS = {0, 1, -1, 2, Integer.MAX_VALUE, Long.MAX_VALUE, Long.MIN_VALUE, 1L << 32};

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void damagedMessagesCrashNoServer(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        SitePair pair = new SitePair(seed, 1, 1, MirrorSettings.TINY);
        pair.follow(pair.source.config(
                seed % 2 == 0 ? WHOLE : MirrorPlan.drawPart(random), seed % 4 == 1 ? "/far" : "/", 0, seed % 3 == 0));
        pair.sites.checker.comparesStates = false;
        SiteWriter writer = pair.load(50);
        pair.sites.line.tap =
                (from, to, message) -> random.nextInt(5) == 0 ? damaged(message.encode(), random) : message.encode();
        for (int round = 0; round < 40; round++) {
            pair.sites.run(700 * MILLISECOND);
            if (round % 4 == 0 || !pair.state().failure().isEmpty()) {
                repair(pair, random.nextBoolean());
            }
            restartFromSnapshot(random.nextInt(8) == 0 ? pair.source : pair.mirror);
        }

        pair.sites.line.tap = SiteLine.FAITHFUL;
        pair.heal();
        writer.stop();
        pair.sites.run(SECOND);
        repair(pair, true);
        pair.awaitEqual();
    }

    /** Does what {@code mirror repair} does. A damaged position can look like a source that was set back, which stops the I/O task. */
    private static void repair(SitePair pair, boolean startsOver) {
        pair.mirror.submit(new ShippingCommand.Repair("a", Paths.ROOT, startsOver));
        if (startsOver) {
            pair.mirror.submit(new ShippingCommand.Control("a", MirrorControl.RUNNING));
        }
    }

    private static void restartFromSnapshot(Site site) {
        SiteServer server = site.leader();
        server.node.input(PaxosReplica::onSnapshotWanted);
        site.sites.run(50 * MILLISECOND);
        server.node.crashHere();
        server.node.start();
    }

    private static Bytes damaged(Bytes encoded, SplittableRandom random) {
        byte[] bytes = encoded.toArray();
        int at = 1 + random.nextInt(bytes.length - 1);
        switch (random.nextInt(5)) {
            case 0, 1 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
            case 2 -> bytes[at] = (byte) random.nextInt(7);
            case 3 -> {
                long number = NUMBERS[random.nextInt(NUMBERS.length)];
                for (int i = 0; i < Long.BYTES && at + i < bytes.length; i++) {
                    bytes[at + i] = (byte) (number >>> (56 - 8 * i));
                }
            }
            default -> {
                for (int i = at; i < bytes.length; i++) {
                    // Another valid path.
                    if (bytes[i] == 'p' || bytes[i] == 'q') {
                        bytes[i]++;
                        break;
                    }
                }
            }
        }
        return Bytes.wrap(bytes);
    }
}
