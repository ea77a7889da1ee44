package synod.bench.figures;

import java.util.List;
import synod.bench.Machine;
import synod.bench.system.Contender;

/**
 * The facts that all steps of one run have in common.
 *
 * @param isQuick true for a trial with the smallest sizes
 */
record RunOrigin(String commit, String zooKeeper, String machine, String java, boolean isQuick) {
    private static final String QUICK = "quick";
    private static final String FULL = "full";

    static RunOrigin of(Machine machine, boolean isQuick) {
        return new RunOrigin(
                machine.commit(),
                Contender.APACHE_VERSION,
                machine.processor() + " and " + machine.memory() + ". It runs " + machine.kernel() + " with the "
                        + machine.fileSystem() + " file system",
                machine.java(),
                isQuick);
    }

    /**
     * Reads the result of {@link #lines}.
     *
     * @throws IllegalArgumentException if the lines have another form
     */
    static RunOrigin parse(List<String> lines) {
        if (lines.size() != 5 || !List.of(QUICK, FULL).contains(lines.get(4))) {
            throw new IllegalArgumentException("these lines do not describe a run: " + lines);
        }
        return new RunOrigin(
                lines.get(0),
                lines.get(1),
                lines.get(2),
                lines.get(3),
                lines.get(4).equals(QUICK));
    }

    List<String> lines() {
        return List.of(commit, zooKeeper, machine, java, isQuick ? QUICK : FULL);
    }

    /** Returns the sentences that stand next to the figures. */
    String sentences() {
        return "`bin/synod bench figures" + (isQuick ? " --quick" : "") + "` measured commit " + commit
                + " of Synod and ZooKeeper " + zooKeeper + " in one run.\nThe machine has " + machine + ", and " + java
                + ".\n";
    }
}
