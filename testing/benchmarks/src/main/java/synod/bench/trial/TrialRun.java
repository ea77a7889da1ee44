package synod.bench.trial;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;
import synod.bench.system.Surroundings;

/** Runs one or more trials on new servers of one system. */
interface TrialRun {
    /** Returns the trials that this run can measure. */
    List<Trial> trials();

    /** Returns the number of servers. */
    int servers();

    /** Returns the Java options of the servers. */
    List<String> javaOptions(Contender contender) throws IOException, InterruptedException;

    /** Returns further lines for the configuration of the servers. */
    default List<String> settings() {
        return List.of();
    }

    /** Returns the surroundings of the next servers. */
    default Surroundings newSurroundings() {
        List<String> lines = settings();
        return new Surroundings() {
            @Override
            public List<String> settings() {
                return lines;
            }
        };
    }

    /** Returns the time after which {@link #run} is interrupted. */
    Duration limit();

    /** Returns the method and the amounts of a trial, for the report. */
    String description(Trial trial);

    /**
     * Measures the trials.
     *
     * @param ensemble new servers, which serve clients
     * @param wanted the trials to measure
     * @param round counted from 1
     * @param figures receives the results
     * @throws IOException if a server fails or gives a wrong answer
     */
    void run(RunningEnsemble ensemble, Set<Trial> wanted, int round, Consumer<Figure> figures)
            throws IOException, InterruptedException;
}
