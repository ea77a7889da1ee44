package synod.sim.world.rollback;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.replica.Node;
import synod.replica.wire.peer.RecordCodec;
import synod.sim.disk.CrashStyle;
import synod.sim.host.SimServer;
import synod.sim.world.FaultPlan;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.durability.EarlyVoteWorkload;
import synod.sim.world.migration.ZabEnsemble;
import synod.sim.world.rollback.RollbackWorld.Copy;

/** Draws the moments at which running disks are copied, the disks that are restored, and the start order, for {@code bin/synod sim rollback}. */
public final class Rollbacks {
    private static final long SECOND = 1_000_000_000L;

    /** Each seed that is a multiple of this number uses ZAB. */
    private static final int ZAB_EVERY = 4;

    /** More slots than lie between two chosen marks or two digests with the default settings. */
    private static final int MANY_WRITES = 1_100;

    private final RollbackWorld ensemble;
    private final World world;
    private final SplittableRandom random;
    private final boolean isTiny;
    private final boolean usesZab;
    private final int majority;

    record FewerFaults(Set<FaultPlan.Group> spared) implements Workload {
        @Override
        public FaultPlan faults(FaultPlan drawn) {
            return drawn.without(spared);
        }
    }

    private Rollbacks(long seed, int nodes, @Nullable Consumer<String> trace) {
        random = new SplittableRandom(seed ^ 0x7011bacL);
        isTiny = random.nextBoolean();
        // A restore can cost a minority its disks. A further bad disk would exceed the faults that a quorum tolerates.
        List<Workload> workloads = new ArrayList<>(List.of(new FewerFaults(
                random.nextBoolean() ? Set.of(FaultPlan.Group.BAD_DISKS) : Set.of(FaultPlan.Group.values()))));
        usesZab = seed % ZAB_EVERY == 0;
        boolean votesEarly = !usesZab && random.nextInt(5) == 0;
        if (usesZab) {
            workloads.add(isTiny ? new ZabEnsemble(seed) : ZabEnsemble.withDefaults());
        } else if (votesEarly) {
            workloads.add(new EarlyVoteWorkload(seed));
        }
        ensemble = new RollbackWorld(new WorldSettings(nodes, 0, 0, 0, 0, true, isTiny), seed, trace, workloads);
        world = ensemble.world;
        majority = world.membership().voters().size() / 2 + 1;
        mark(usesZab ? "ZAB" : votesEarly ? "early votes" : "Multi-Paxos");
        mark(isTiny ? "tiny settings" : "default settings");
        mark("a quorum of " + majority);
        if (!world.membership().observers().isEmpty()) {
            mark("observers");
        }
    }

    /** Runs one simulation. With 0 nodes the seed decides their number. */
    public static WorldResult run(long seed, int nodes, @Nullable Consumer<String> trace) {
        Rollbacks run = new Rollbacks(seed, nodes, trace);
        return run.ensemble.run(run::play);
    }

    private void mark(String what) {
        world.count("rollback with " + what);
        world.trace(null, "rollback with " + what);
    }

    private void play() {
        act();
        if (usesZab && majority > 1 && random.nextInt(4) == 0) {
            restoreThreeLogs();
            return;
        }
        if (usesZab && majority > 1 && random.nextBoolean()) {
            reuseAnEmptyEpoch();
        }
        if (!usesZab && majority > 1 && random.nextInt(6) == 0) {
            pauseTheOnlyWholeLog();
        }
        List<Copy> copies = copyAndRestore();
        if (usesZab && majority > 1 && random.nextInt(3) == 0) {
            restoreBehindNewLeader(copies);
        }
        if (random.nextInt(usesZab ? 2 : 4) == 0) {
            mark("a second restore");
            if (random.nextBoolean()) {
                restore(subset(copies), false);
            } else {
                copyAndRestore();
            }
        }
    }

    private List<Copy> copyAndRestore() {
        List<SimServer> order = shuffled(world.nodes());
        boolean isQuorumFirst = random.nextInt(3) > 0;
        if (isQuorumFirst) {
            order.sort(Comparator.comparing(server -> world.membership().indexOf(server.id) < 0));
        }
        boolean isBeforeMarks = isQuorumFirst && majority > 1 && !world.workloads.migrates() && random.nextBoolean();
        List<Copy> copies = new ArrayList<>();
        for (SimServer server : isBeforeMarks ? order.subList(0, majority) : order) {
            copies.add(ensemble.copy(server, pick(List.of(CrashStyle.values()))));
            if (!isBeforeMarks && (!isQuorumFirst || copies.size() >= majority)) {
                act();
                if (copies.size() == majority && random.nextBoolean()) {
                    ensemble.write(isTiny ? 60 : random.nextInt(6) == 0 ? MANY_WRITES : 5, 1);
                    ensemble.pass(random.nextLong(3 * SECOND));
                }
            }
        }
        if (isBeforeMarks) {
            copyBeforeMarks(new ArrayList<>(order.subList(majority, order.size())), copies);
        }
        restore(isBeforeMarks ? copies : subset(copies), isQuorumFirst);
        return copies;
    }

    /** Raises the ballots by candidates that crash, and then copies each late server just before its disk knows a new chosen slot. */
    private void copyBeforeMarks(List<SimServer> late, List<Copy> copies) {
        long common = acceptedSlot(copies);
        ArrayDeque<SimServer> candidates = new ArrayDeque<>();
        ensemble.beforeRecord = (server, entry) -> {
            if (entry.kind() == RecordCodec.PROMISED && entry.node() != server.id.value() && entry.node() > 0) {
                candidates.add(world.nodes().get(entry.node() - 1));
            }
            if (entry.kind() == RecordCodec.CHOSEN_UP_TO && entry.slot() > common && late.remove(server)) {
                copies.add(ensemble.copy(server, CrashStyle.KEPT));
            }
        };
        ensemble.leader().ifPresent(ensemble::restart);
        for (int i = random.nextInt(2, 7); i > 0; i--) {
            candidates.clear();
            ensemble.passUntil(5 * SECOND, () -> !candidates.isEmpty());
            Optional.ofNullable(candidates.poll()).ifPresent(ensemble::restart);
            ensemble.pass(SECOND / 20);
        }
        ensemble.write(random.nextInt(1, isTiny ? 25 : 300), random.nextInt(1, 4));
        late.forEach(server -> copies.add(ensemble.copy(server, CrashStyle.KEPT)));
        ensemble.beforeRecord = (server, entry) -> {};
    }

    private static long acceptedSlot(List<Copy> copies) {
        return copies.stream()
                .mapToLong(copy -> copy.facts().acceptedSlot)
                .max()
                .orElse(0);
    }

    private void restore(List<Copy> copies, boolean keepsOrder) {
        List<SimServer> down = new ArrayList<>(copies.stream().map(Copy::server).toList());
        for (SimServer server : world.nodes()) {
            if (!down.contains(server) && random.nextBoolean()) {
                down.add(server);
            }
        }
        if (down.size() < world.nodes().size()) {
            mark("servers that keep running");
        }
        down.forEach(ensemble::stop);
        copies.forEach(ensemble::restore);
        ensemble.pass(random.nextLong(1, random.nextBoolean() ? SECOND / 10 : 5 * SECOND));
        for (SimServer server : keepsOrder ? down : shuffled(down)) {
            markLate(server, copies);
            if (random.nextInt(6) == 0) {
                mark("a restart of all servers");
                world.nodes().forEach(SimServer::crashHere);
            }
            if (random.nextInt(5) == 0) {
                // The late server then meets only a part of the quorum.
                ensemble.leader().ifPresent(leader -> world.network().isolate(leader.id, 5 * SECOND));
            }
            if (usesZab && random.nextInt(4) == 0) {
                // A diverged server then refuses its peers at different times, and tries them again in turn.
                mark("a server that starts much later");
                ensemble.pass(random.nextLong((isTiny ? 5 : 60) * SECOND));
            }
            ensemble.start(server);
            long running = world.nodes().stream().filter(SimServer::isUp).count();
            if (running == majority && random.nextInt(4) > 0) {
                ensemble.write(random.nextInt(1, 12), 1);
            }
            if (running >= majority || random.nextInt(4) == 0) {
                act();
            }
        }
        act();
    }

    /** Restores the followers of a leader just after they have joined it. With silent cuts, only its timeouts can tell it. */
    private void restoreBehindNewLeader(List<Copy> copies) {
        failOver();
        ensemble.write(1, 1);
        ensemble.leader().ifPresent(leader -> {
            mark("a new leader that keeps running");
            List<Copy> others =
                    copies.stream().filter(copy -> copy.server() != leader).toList();
            others.forEach(ensemble::restore);
            others.forEach(copy -> ensemble.start(copy.server()));
            ensemble.write(5, 1);
            ensemble.pass(15 * SECOND);
        });
    }

    /**
     * Restored servers reuse an epoch in which a leader that keeps running has no transaction, so no lineage shows the rollback. Their own
     * leader or its followers then restart, and can elect the old one while the others still wait for them.
     */
    private void reuseAnEmptyEpoch() {
        List<SimServer> others = restoreBeforeAnEmptyEpoch(ensemble);
        ensemble.pass(random.nextLong((isTiny ? 1 : 10) * SECOND));
        others.stream().filter(SimServer::isLeading).findFirst().ifPresent(leader -> {
            if (random.nextBoolean()) {
                mark("a restart of a leader that has reused an epoch");
                ensemble.restart(leader);
            } else {
                mark("a restart of the followers of a leader that has reused an epoch");
                others.stream()
                        .filter(server -> server != leader && world.membership().indexOf(server.id) >= 0)
                        .forEach(ensemble::restart);
            }
        });
        ensemble.pass(15 * SECOND);
    }

    /** Lets two epochs pass, the first without a transaction. Then restores all servers but the leader, orders writes, and returns them. */
    static List<SimServer> restoreBeforeAnEmptyEpoch(RollbackWorld ensemble) {
        List<Copy> copies = ensemble.world.nodes().stream()
                .map(server -> ensemble.copy(server, CrashStyle.KEPT))
                .toList();
        for (int i = 0; i < 2; i++) {
            ensemble.leader().ifPresent(ensemble::restart);
            ensemble.passUntil(
                    15 * SECOND,
                    () -> ensemble.leader().filter(SimServer::isServing).isPresent());
        }
        ensemble.write(1, 1);
        SimServer old = ensemble.leader().orElse(null);
        List<Copy> others = copies.stream().filter(copy -> copy.server() != old).toList();
        others.forEach(ensemble::restore);
        others.forEach(copy -> ensemble.start(copy.server()));
        ensemble.writers.order(5, 3);
        return others.stream().map(Copy::server).toList();
    }

    /** A leader pauses before its restored followers have learnt its log. They go on without it, and it wakes up with another history. */
    private void pauseTheOnlyWholeLog() {
        List<SimServer> order = shuffled(world.nodes());
        order.sort(Comparator.comparing(server -> world.membership().indexOf(server.id) < 0));
        SimServer keeper = order.get(0);
        List<SimServer> losers = order.subList(1, order.size());
        List<Copy> copies = losers.stream()
                .map(server -> ensemble.copy(server, CrashStyle.KEPT))
                .toList();
        ensemble.write(random.nextInt(20, 80), 1);
        ensemble.stop(keeper);
        copies.forEach(ensemble::restore);
        order.forEach(ensemble::start);
        ensemble.passUntil(15 * SECOND, keeper::isServing);
        long wakesAt = world.now();
        if (keeper.isLeading()) {
            mark("a pause of the only server with the whole log");
            // In a long pause, the others also close their connections to it.
            wakesAt += random.nextLong(2 * SECOND, (random.nextBoolean() ? 6 : 14) * SECOND);
            keeper.pause(wakesAt - world.now());
        }
        ensemble.pass(SECOND);
        ensemble.write(random.nextInt(1, 12), 1);
        if (world.now() < wakesAt - SECOND / 10 && random.nextBoolean()) {
            // The woken leader then hears of no whole quorum.
            mark("a follower that restarts as a paused leader wakes up");
            ensemble.pass(wakesAt - world.now() - random.nextLong(SECOND / 10));
            losers.stream().filter(server -> !server.isLeading()).findFirst().ifPresent(ensemble::restart);
        }
        ensemble.pass(Math.max(6 * SECOND, wakesAt - world.now() + SECOND));
    }

    /** A minority keeps an abandoned log, and the others a prefix of the log of one late server, or of both logs. */
    private void restoreThreeLogs() {
        mark("an abandoned log, a prefix, and a late server with the whole log");
        List<SimServer> order = shuffled(world.nodes());
        order.sort(Comparator.comparing(server -> world.membership().indexOf(server.id) < 0));
        List<SimServer> quorum = order.subList(0, majority);
        rollBackWrites(quorum, order.subList(majority, order.size()));
        quorum.forEach(ensemble::start);
        boolean isCommonPrefix = random.nextBoolean();
        if (isCommonPrefix) {
            mark("a prefix of two logs that conflict");
            ensemble.passUntil(15 * SECOND, () -> quorum.stream().allMatch(SimServer::isServing));
        } else {
            ensemble.write(random.nextInt(1, 15), 1);
            ensemble.pass(random.nextLong(3 * SECOND));
        }
        rollBackWrites(quorum.subList(1, majority), quorum.subList(0, 1));
        order.subList(1, order.size()).forEach(ensemble::start);
        if (isCommonPrefix) {
            // The late server then holds elections with a server that has refused the waiting leader.
            ensemble.pass(random.nextLong((isTiny ? 1 : 20) * SECOND));
            ensemble.start(order.get(0));
        }
        ensemble.pass(random.nextLong((isTiny ? 5 : 60) * SECOND));
    }

    /** Commits some writes that only the keepers retain, and leaves both groups stopped. */
    private void rollBackWrites(List<SimServer> losers, List<SimServer> keepers) {
        List<Copy> copies = losers.stream()
                .map(server -> ensemble.copy(server, CrashStyle.KEPT))
                .toList();
        ensemble.write(random.nextInt(1, 15), 1);
        // Only a snapshot shows that transactions of ZAB were committed.
        keepers.forEach(server -> server.toNode(Node::onSnapshotWanted));
        ensemble.pass(SECOND);
        keepers.forEach(ensemble::stop);
        copies.forEach(ensemble::restore);
    }

    private void markLate(SimServer server, List<Copy> copies) {
        DiskFacts late = ensemble.checker.of(server).disk;
        long common = acceptedSlot(
                copies.stream().filter(copy -> copy.server().isUp()).toList());
        ensemble.leader().map(ensemble.checker::of).ifPresent(leader -> {
            if (!late.chosen.agreesWith(leader.history)) {
                mark("abandoned writes that a late server knows as chosen");
            } else if (late.chosenSlot <= common
                    && late.acceptedSlot > common
                    && late.acceptedRound > leader.disk.acceptedRound) {
                mark("values that a late server has only accepted, under a higher ballot");
            }
        });
    }

    /** Lets a few things happen between two steps of the operator. */
    private void act() {
        for (int i = random.nextInt(5); i > 0; i--) {
            switch (random.nextInt(8)) {
                case 0 -> failOver();
                case 1 -> ensemble.restart(pick(world.nodes()));
                case 2 -> ensemble.pass(random.nextLong(3 * SECOND));
                case 3 -> {
                    // These writes overlap the next steps.
                    ensemble.writers.order(random.nextInt(1, 60), 3);
                    ensemble.pass(random.nextLong(SECOND / 20));
                }
                case 4 -> ensemble.write(!isTiny && random.nextInt(24) == 0 ? MANY_WRITES : random.nextInt(30, 120), 1);
                default -> ensemble.write(random.nextInt(1, 15), random.nextInt(1, 4));
            }
        }
    }

    private void failOver() {
        ensemble.leader().ifPresent(ensemble::restart);
        ensemble.passUntil(5 * SECOND, () -> ensemble.leader().isPresent());
    }

    /** Returns all copies or some of them, in their order. */
    private List<Copy> subset(List<Copy> copies) {
        List<Copy> some = new ArrayList<>(copies);
        while (some.size() > 1 && random.nextBoolean()) {
            some.remove(random.nextBoolean() ? some.size() - 1 : random.nextInt(some.size()));
        }
        return some;
    }

    private <T> T pick(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    private List<SimServer> shuffled(List<SimServer> servers) {
        List<SimServer> order = new ArrayList<>();
        servers.forEach(server -> order.add(random.nextInt(order.size() + 1), server));
        return order;
    }
}
