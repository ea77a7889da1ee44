package synod.sim.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import synod.kernel.NodeId;
import synod.sim.host.SimServer;

/**
 * Faults that stay. A bare majority of the voters is healthy and connected. Each other server keeps a fault, which no time limit of the
 * protocol outlasts. All clients must find their way by themselves, and get their writes answered, again and again.
 *
 * <p>Faults that heal hide a server that keeps the others from working, because the next random event frees them.
 */
public final class LastingFaults implements Workload {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final int ROUNDS = 3;

    private enum Fault {
        HEARS_NOTHING,
        IS_NOT_HEARD,
        REACHES_SOME,
        KEEPS_CRASHING,
        KEEPS_PAUSING,
        HAS_A_FULL_DISK,
        /** It only has no link to one other server. The others may then be right to report that a voter may fail. */
        LACKS_ONE_LINK,
        /** It stops hearing the leader on a link that is so new that it may have carried no report of the health. */
        LOSES_A_NEW_LINK
    }

    private final SplittableRandom random;
    private boolean isOver;

    public LastingFaults(long seed) {
        random = new SplittableRandom(seed ^ 0x1a57L);
    }

    @Override
    public void onHealed(World world) {
        List<SimServer> core = new ArrayList<>(world.nodes().subList(0, world.voters()));
        core.removeIf(SimServer::mayLoseDisk);
        while (core.size() > world.voters() / 2 + 1) {
            core.remove(random.nextInt(core.size()));
        }
        if (core.size() == world.nodes().size()) {
            return;
        }
        repair(world);
        requireProgress(world, core, List.of(Fault.values()));
        if (random.nextInt(5) == 0) {
            // With any other fault, five voters cannot claim to tolerate two failures.
            requireProgress(world, core, List.of(Fault.LACKS_ONE_LINK));
        } else if (random.nextInt(4) == 0) {
            requireProgress(world, core, List.of(Fault.LOSES_A_NEW_LINK));
        }
    }

    private void requireProgress(World world, List<SimServer> core, List<Fault> choices) {
        Map<NodeId, Fault> faults = new TreeMap<>();
        for (SimServer node : world.nodes()) {
            if (!core.contains(node)) {
                Fault fault = choices.get(random.nextInt(choices.size()));
                faults.put(node.id, fault);
                begin(world, node, fault);
            }
        }
        world.trace(null, "these faults stay: " + faults);
        for (int round = 0; round < ROUNDS; round++) {
            world.runUntil(world.now() + SECOND);
            world.clients().forEach(SimClient::resetWritesAnswered);
            world.await(
                    "progress beside " + faults,
                    world.settings().livenessNanos(),
                    () -> world.clients().stream()
                            .allMatch(client -> client.isReader() || client.writesAnswered() > 0));
            world.judge(Check.PROGRESS_BESIDE_FAULTS);
        }
        ToleranceClaim.check(world, random, faults.toString());
        isOver = true;
        repair(world);
    }

    private static void repair(World world) {
        world.network().heal();
        for (SimServer node : world.nodes()) {
            node.crashAfter(Long.MAX_VALUE);
            node.disk().capacity(Long.MAX_VALUE);
            node.applyDiskFaults();
            node.start();
        }
    }

    private void begin(World world, SimServer node, Fault fault) {
        if (node.isLeading()) {
            world.count("leader with a fault that stays");
        }
        switch (fault) {
            case HEARS_NOTHING -> cut(world, node, () -> true, () -> false);
            case IS_NOT_HEARD -> cut(world, node, () -> false, () -> true);
            case REACHES_SOME -> cut(world, node, random::nextBoolean, random::nextBoolean);
            case LACKS_ONE_LINK -> {
                NodeId other = world.nodes().get(random.nextInt(world.nodes().size())).id;
                if (!other.equals(node.id)) {
                    world.network().cut(other, node.id, false);
                    world.network().cut(node.id, other, false);
                }
            }
            case LOSES_A_NEW_LINK ->
                world.nodes().stream()
                        .filter(other -> other != node && other.isLeading())
                        .forEach(leader -> cutAfterRenewal(world, leader, node));
            case KEEPS_CRASHING -> repeat(world, () -> node.crashAfter(1 + random.nextInt(40)));
            case KEEPS_PAUSING -> repeat(world, () -> node.pause(random.nextLong(SECOND)));
            case HAS_A_FULL_DISK -> node.disk().capacity(0);
        }
    }

    private void cut(World world, SimServer node, BooleanSupplier inwards, BooleanSupplier outwards) {
        boolean isSilent = random.nextBoolean();
        for (SimServer other : world.nodes()) {
            if (other != node && inwards.getAsBoolean()) {
                world.network().cut(other.id, node.id, isSilent);
            }
            if (other != node && outwards.getAsBoolean()) {
                world.network().cut(node.id, other.id, isSilent);
            }
        }
    }

    private void cutAfterRenewal(World world, SimServer from, SimServer to) {
        world.network().relink(from, to.id);
        world.timeline()
                .after(random.nextLong(300 * MILLISECOND), () -> world.network().cut(from.id, to.id, false));
    }

    private void repeat(World world, Runnable fault) {
        if (!isOver) {
            fault.run();
            world.timeline().after(random.nextLong(100 * MILLISECOND, SECOND), () -> repeat(world, fault));
        }
    }
}
