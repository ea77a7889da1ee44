package synod.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.bench.locks.LockBench;
import synod.bench.system.Contender;

/** Implements {@code bin/synod bench locks}. */
@Command(name = "locks", description = "Compares the lock service with Curator and etcd, or measures its failover.")
final class LocksCommand extends ServerBenchmark {
    @Parameters(
            arity = "0..1",
            paramLabel = "PART",
            description = "compare (default): latency, fairness and late writes; needs etcd on the PATH, and 7 minutes."
                    + " fail-over: kills the master of many sessions; 2 minutes.")
    String part = "compare";

    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    int rounds = 5;

    @Option(names = "--seconds", paramLabel = "N", description = SECONDS + " At most 30.")
    int seconds = 3;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            description = "Seconds of load after each start (100; fail-over 10).")
    @Nullable
    Integer warmUpSeconds;

    @Option(names = "--sessions", paramLabel = "N", description = "Sessions of the fail-over (${DEFAULT-VALUE}).")
    int sessions = 10_000;

    @Option(names = "--unary", description = "One gRPC call per KeepAlive, instead of one stream per connection.")
    boolean isUnary;

    LocksCommand() {
        super(USUAL_JAVA_OPTIONS);
    }

    @Override
    public boolean run(PrintStream out) throws IOException, InterruptedException {
        LockBench bench = new LockBench(
                built(Contender.Kind.SYNOD),
                directories.servers(),
                javaOptions(),
                rounds,
                Objects.requireNonNullElse(warmUpSeconds, part.equals("compare") ? 100 : 10),
                seconds,
                out);
        try {
            switch (part) {
                case "compare" -> bench.compare();
                case "fail-over" -> bench.failOver(sessions, !isUnary);
                default -> throw new IllegalArgumentException("locks takes compare or fail-over, not \"" + part + "\"");
            }
            return true;
        } catch (IOException | InterruptedException | IllegalArgumentException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("a client has failed: " + e, e);
        }
    }
}
