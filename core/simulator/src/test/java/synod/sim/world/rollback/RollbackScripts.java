package synod.sim.world.rollback;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.sim.disk.CrashStyle;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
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

    /**
     * A leader pauses, and its restored followers write another history. When it wakes up, it hears only one of them, whose connection then
     * ends. The pause is too short to make its data too old for clients.
     */
    public static @Nullable String leaderWakesAfterARestore(long seed) {
        Workload faults = new Rollbacks.FewerFaults(Set.of(FaultPlan.Group.values()));
        RollbackWorld ensemble =
                new RollbackWorld(new WorldSettings(3, 0, 0, 0, 0, true, true), seed, null, List.of(faults));
        List<SimServer> servers = ensemble.world.nodes();
        SimServer keeper = servers.get(0);
        SimServer witness = servers.get(1);
        List<SimServer> losers = servers.subList(1, 3);
        return ensemble.run(() -> {
                    List<Copy> copies = losers.stream()
                            .map(server -> ensemble.copy(server, CrashStyle.KEPT))
                            .toList();
                    ensemble.write(50, 1);
                    ensemble.pass(SECOND);
                    long wakesAt = ensemble.world.now() + 3 * SECOND;
                    keeper.pause(3 * SECOND);
                    ensemble.world.network().interrupt(keeper.id, servers.get(2).id, 4 * SECOND, true);
                    copies.forEach(ensemble::restore);
                    losers.forEach(ensemble::start);
                    ensemble.writers.order(5, 1);
                    ensemble.pass(wakesAt - ensemble.world.now() - SECOND / 100);
                    boolean hasForked = witness.isServing()
                            && !ensemble.checker.of(witness).history.agreesWith(ensemble.checker.of(keeper).history);
                    ensemble.world.network().interrupt(keeper.id, witness.id, SECOND, false);
                    ensemble.world.network().relink(witness, keeper.id);
                    ensemble.pass(SECOND / 10);
                    if (hasForked && keeper.isServing()) {
                        throw new ViolationException(
                                "fork: " + keeper + " serves after its pause, although it has met another history");
                    }
                })
                .failure();
    }
}
