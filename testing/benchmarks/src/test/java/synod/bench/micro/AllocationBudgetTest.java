package synod.bench.micro;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * Checks the allocated bytes per operation of the most frequent code. Each budget is about a tenth above a measured value. Raise a
 * budget only with a reason, and lower it after an improvement.
 */
@Tag("full")
class AllocationBudgetTest {
    private static final int MAX_TRIES = 8;

    private static final Map<String, Integer> BUDGETS = Map.ofEntries(
            Map.entry("Journal.append 150", 48),
            Map.entry("Journal.append 16384", 56),
            Map.entry("Node.getData limited", 165),
            Map.entry("Node.getData off", 165),
            Map.entry("Node.getData on", 165),
            Map.entry("Node.setData limited", 1400),
            Map.entry("Node.setData off", 1400),
            Map.entry("Node.setData on", 1400),
            Map.entry("Tree.find", 1),
            Map.entry("Tree.setData", 310),
            Map.entry("Wire.decodeSetData", 200),
            Map.entry("Wire.encodeSetDataReply", 1));

    @Test
    void allocationsStayWithinBudget() throws RunnerException {
        Map<String, Double> allocated = measure("synod.bench.micro");
        assertThat(allocated.keySet()).isEqualTo(BUDGETS.keySet());
        // Interpreted code allocates more, and a busy machine needs time to compile it.
        for (int i = 0; i < MAX_TRIES && !above(allocated).isEmpty(); i++) {
            for (String name : above(allocated)) {
                allocated.putAll(measure(name.replaceFirst("(\\w+)\\.(\\w+).*", "\\\\.$1Benchmark\\\\.$2\\$")));
            }
        }
        BUDGETS.forEach(
                (name, budget) -> assertThat(allocated.get(name)).as(name).isLessThanOrEqualTo(budget));
    }

    private static List<String> above(Map<String, Double> allocated) {
        return allocated.keySet().stream()
                .filter(name -> allocated.getOrDefault(name, 0.0) > BUDGETS.getOrDefault(name, 0))
                .toList();
    }

    private static Map<String, Double> measure(String pattern) throws RunnerException {
        Collection<RunResult> results = new Runner(new OptionsBuilder()
                        .include(pattern)
                        // Run in this process: its other work does not change the result.
                        .forks(0)
                        .warmupIterations(3)
                        .warmupTime(TimeValue.milliseconds(400))
                        .measurementIterations(1)
                        .measurementTime(TimeValue.milliseconds(400))
                        .addProfiler(GCProfiler.class)
                        .verbosity(VerboseMode.SILENT)
                        .build())
                .run();
        Map<String, Double> allocated = new TreeMap<>();
        for (RunResult result : results) {
            double bytes = result.getSecondaryResults().values().stream()
                    .filter(secondary -> secondary.getLabel().endsWith("gc.alloc.rate.norm"))
                    .findAny()
                    .orElseThrow()
                    .getScore();
            allocated.put(nameOf(result), bytes);
        }
        return allocated;
    }

    private static String nameOf(RunResult result) {
        String name = result.getParams().getBenchmark().replaceFirst(".*\\.(\\w+)Benchmark\\.", "$1.");
        for (String key : result.getParams().getParamsKeys()) {
            name += " " + result.getParams().getParam(key);
        }
        return name;
    }
}
