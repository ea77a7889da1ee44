package synod.sim.world.rollback;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.sim.disk.CrashStyle;
import synod.sim.host.SimServer;
import synod.sim.world.WorldSettings;
import synod.sim.world.rollback.RollbackWorld.Copy;

/** Scripts for planted bugs that need a rarer order of events than seeds draw. */
public final class RollbackScripts {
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
}
