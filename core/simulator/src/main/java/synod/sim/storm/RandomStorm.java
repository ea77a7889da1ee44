package synod.sim.storm;

import java.util.ArrayList;
import java.util.List;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.zookeeper.WorldRun;

/**
 * S12: random ensembles with crashes, stalls, lost messages and slow disks. Their limits are so small that requests often wait. All rules
 * of the simulator apply, and after the faults every client must get its answers. As many runs of {@link
 * ChangingLimits} follow.
 */
final class RandomStorm {
    static final int SEEDS = 20;

    private RandomStorm() {}

    static StormOutcome run(boolean isOn) {
        return run(isOn, SEEDS);
    }

    static StormOutcome run(boolean isOn, int seeds) {
        List<String> failures = new ArrayList<>();
        long operations = 0;
        List<Double> rates = new ArrayList<>();
        for (int seed = 1; seed <= seeds; seed++) {
            WorldResult result = isOn
                    ? WorldRun.run(WorldSettings.usual(), seed, null)
                    : WorldRun.runWithoutFlowControl(WorldSettings.usual(), seed);
            if (!result.isGood()) {
                failures.add("no broken rule in the random ensemble with seed " + seed);
            }
            if (!ChangingLimits.holds(isOn, seed)) {
                failures.add("no broken rule while limits change, with seed " + seed);
            }
            operations += result.operations();
            rates.add(result.operations() / (result.simulatedNanos() / 1e9));
        }
        List<StormOutcome.Figure> figures = List.of(
                new StormOutcome.Figure("random ensembles", seeds, ""),
                new StormOutcome.Figure("ensembles whose limits change", seeds, ""),
                new StormOutcome.Figure("of all these with a broken rule", failures.size(), ""),
                new StormOutcome.Figure("answered requests", (double) operations, ""));
        return new StormOutcome(failures.isEmpty(), failures, figures, List.of(), rates);
    }
}
