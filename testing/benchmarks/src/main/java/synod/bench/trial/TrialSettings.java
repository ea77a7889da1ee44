package synod.bench.trial;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Trials to run, and their amounts.
 *
 * @param trials the trials, in the order of the report
 * @param rounds number of interleaved rounds
 * @param znodes number of znodes in the large tree; at least 1,000
 * @param sessions number of idle sessions, and of watching sessions
 * @param faults how often each of the trials KILL, TERMINATE and STOP stops the leader, in all rounds together
 * @param javaOptions Java options of all servers; servers with a large tree or many sessions get a larger heap
 * @param folder parent of the folders of the servers
 */
public record TrialSettings(
        List<Trial> trials, int rounds, int znodes, int sessions, int faults, List<String> javaOptions, Path folder) {

    private static final int MIN_LARGE_HEAP_GIB = 4;
    private static final int ZNODES_PER_GIB = 1_000_000;
    private static final int MIN_ZNODES = 1_000;

    /** Checks the numbers. */
    public TrialSettings {
        if (znodes < MIN_ZNODES || sessions < 1 || rounds < 1 || faults < 1) {
            throw new IllegalArgumentException(
                    "trials need " + MIN_ZNODES + " znodes or more, and one or more sessions, rounds and faults");
        }
        trials = List.copyOf(trials);
        javaOptions = List.copyOf(javaOptions);
    }

    /** Returns the Java options with a larger heap: 1 GiB for each million znodes, and at least 4 GiB. */
    List<String> javaOptionsWithLargeHeap() {
        List<String> options = new ArrayList<>(javaOptions);
        options.removeIf(each -> each.startsWith("-Xms") || each.startsWith("-Xmx"));
        options.add("-Xmx" + Math.max(MIN_LARGE_HEAP_GIB, znodes / ZNODES_PER_GIB) + "g");
        return options;
    }

    /** Returns the number of faults in one round. */
    int faultsOfRound(int round) {
        return (int) ((long) faults * round / rounds - (long) faults * (round - 1) / rounds);
    }
}
