package synod.sim.storm;

import java.util.ArrayList;
import java.util.List;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldRun;
import synod.sim.world.WorldSettings;

/**
 * S12: random ensembles with crashes, stalls, lost messages and slow disks. Their limits are so small that requests often wait. All rules
 * of the simulator apply, and after the faults every client must get its answers.
 */
final class RandomStorm {
    private static final int SEEDS = 20;

    private RandomStorm() {}

    static StormOutcome run(boolean isOn) {
        int failures = 0;
        long operations = 0;
        long signs = 0;
        List<Double> rates = new ArrayList<>();
        for (int seed = 1; seed <= SEEDS; seed++) {
            WorldResult result = isOn
                    ? WorldRun.run(WorldSettings.usual(), seed, null)
                    : WorldRun.runWithoutFlowControl(WorldSettings.usual(), seed);
            failures += result.isGood() ? 0 : 1;
            operations += result.operations();
            signs += result.effects().getOrDefault("sign of life", 0);
            rates.add(result.operations() / (result.simulatedNanos() / 1e9));
        }
        List<StormOutcome.Figure> figures = List.of(
                new StormOutcome.Figure("random ensembles", SEEDS, ""),
                new StormOutcome.Figure("of these with a broken rule", failures, ""),
                new StormOutcome.Figure("answered requests", (double) operations, ""),
                new StormOutcome.Figure("signs of life for clients that waited", (double) signs, ""));
        return new StormOutcome(failures == 0, List.of(), figures, List.of(), rates);
    }
}
