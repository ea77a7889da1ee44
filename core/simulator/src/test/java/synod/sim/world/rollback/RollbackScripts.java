package synod.sim.world.rollback;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.sim.disk.CrashStyle;
import synod.sim.host.SimServer;
import synod.sim.world.FaultPlan;
import synod.sim.world.Workload;
import synod.sim.world.WorldSettings;
import synod.sim.world.migration.ZabEnsemble;
import synod.sim.world.rollback.RollbackWorld.Copy;

/** Scripts for planted bugs that need a rarer order of events than seeds draw. */
public final class RollbackScripts {
    private static final long SECOND = 1_000_000_000L;

    private RollbackScripts() {}

    /** A server wins an election twice from the same copy of its disk. A voter of the first time then meets the log of the second. */
    public static @Nullable String sameElectionAfterARestore(long seed) {
        RollbackWorld ensemble =
                new RollbackWorld(new WorldSettings(3, 0, 0, 0, 0, false, false), seed, null, List.of());
        List<SimServer> servers = ensemble.world.nodes();
        return ensemble.run(() -> {
                    servers.forEach(ensemble::stop);
                    List<Copy> copies = servers.stream()
                            .map(server -> ensemble.copy(server, CrashStyle.KEPT))
                            .toList();
                    servers.subList(0, 2).forEach(ensemble::start);
                    ensemble.write(5, 1);
                    SimServer late = servers.get(servers.get(0).isLeading() ? 1 : 0);
                    servers.forEach(ensemble::stop);
                    for (Copy copy : copies) {
                        if (copy.server() != late) {
                            ensemble.restore(copy);
                            ensemble.start(copy.server());
                        }
                    }
                    ensemble.write(10, 1);
                })
                .failure();
    }

    /**
     * Restored servers reuse an empty epoch of ZAB while their old leader keeps running. One of them restarts before that leader gives up,
     * and then elects it. The seed decides which one, and if its old connection closes.
     */
    public static @Nullable String restartInAReusedEpoch(long seed) {
        List<Workload> workloads =
                List.of(new Rollbacks.FewerFaults(Set.of(FaultPlan.Group.values())), ZabEnsemble.withDefaults());
        RollbackWorld ensemble =
                new RollbackWorld(new WorldSettings(3, 0, 0, 0, 0, true, false), seed, null, workloads);
        return ensemble.run(() -> {
                    List<SimServer> others = Rollbacks.restoreBeforeAnEmptyEpoch(ensemble);
                    ensemble.pass(5 * SECOND);
                    ensemble.restart(others.get((int) (seed % 2)));
                    ensemble.pass(15 * SECOND);
                })
                .failure();
    }

    /** A leader pauses, and its restored followers write another history. One of them restarts as it wakes up. */
    public static @Nullable String leaderWakesAfterARestore(long seed) {
        // Two restored disks and a bad one would leave no whole log.
        Workload faults = new Rollbacks.FewerFaults(Set.of(FaultPlan.Group.BAD_DISKS));
        RollbackWorld ensemble =
                new RollbackWorld(new WorldSettings(3, 0, 0, 0, 0, true, true), seed, null, List.of(faults));
        List<SimServer> servers = ensemble.world.nodes();
        SimServer keeper = servers.get(0);
        List<SimServer> losers = servers.subList(1, 3);
        return ensemble.run(() -> {
                    List<Copy> copies = losers.stream()
                            .map(server -> ensemble.copy(server, CrashStyle.KEPT))
                            .toList();
                    ensemble.write(50, 1);
                    ensemble.stop(keeper);
                    copies.forEach(ensemble::restore);
                    servers.forEach(ensemble::start);
                    ensemble.passUntil(15 * SECOND, keeper::isServing);
                    long wakesAt = ensemble.world.now() + 12 * SECOND;
                    keeper.pause(12 * SECOND);
                    ensemble.pass(SECOND);
                    ensemble.write(5, 1);
                    ensemble.pass(wakesAt - ensemble.world.now() - SECOND / 100);
                    losers.stream().filter(server -> !server.isLeading()).forEach(ensemble::restart);
                    // The new leader replaces its silent link, so the last news that the old one reads is a new
                    // connection.
                    ensemble.leader()
                            .ifPresent(leader -> ensemble.world.network().relink(leader, keeper.id));
                    ensemble.pass(6 * SECOND);
                })
                .failure();
    }
}
