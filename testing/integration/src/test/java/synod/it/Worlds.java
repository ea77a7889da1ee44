package synod.it;

import synod.sim.multipaxos.LogRun;
import synod.sim.multipaxos.LogSimulation;
import synod.sim.multipaxos.LogSimulationSettings;
import synod.sim.multipaxos.TraceSink;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.zookeeper.WorldRun;

/** Prints the result of some seeds, one line each, to compare two Java versions. */
public final class Worlds {
    private Worlds() {}

    /** @param args the number of seeds; the first seed is 1 */
    public static void main(String[] args) {
        for (long seed = 1; seed <= Long.parseLong(args[0]); seed++) {
            WorldResult world = WorldRun.run(WorldSettings.usual(), seed, null);
            LogRun log = LogSimulation.run(LogSimulationSettings.defaults(), seed, TraceSink.NONE);
            System.out.println(seed + " " + world.fingerprint() + " " + world.events() + " " + world.effects() + " "
                    + log.traceHash() + " " + log.events());
        }
    }
}
