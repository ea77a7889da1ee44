package synod.bench;

import java.io.IOException;
import java.io.PrintStream;

/** A subcommand of {@code bin/synod bench}. Its annotations declare its options for picocli. */
public interface Benchmark {
    /**
     * Runs the benchmark, and returns false if it has failed.
     *
     * @param out receives progress and results
     * @throws IllegalArgumentException if an argument is wrong
     */
    boolean run(PrintStream out) throws IOException, InterruptedException;
}
