package synod.sim.run;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import synod.sim.world.Check;
import synod.sim.world.TooManyFaultsException;
import synod.sim.world.WorldResult;
import synod.sim.world.all.WorkloadKind;

/** Prints the runs of a campaign, and adds them up. */
final class CampaignReport {
    /** Rare situations that a campaign of {@code sim all} should reach, by the names of their counts. */
    private static final List<String> MARKED = List.of(
            "access denied",
            "access granted",
            "connect request throttled",
            "connection closed for memory",
            "connection of another release refused",
            "connection waits for memory",
            "damaged backup noticed",
            "disk full during a journal write",
            "disk full during a snapshot",
            "fsync on the event loop",
            "guarded write accepted",
            "journal waits for a snapshot",
            "late request",
            "late add at a promoted site",
            "late server",
            "leader with a fault that stays",
            "majority of new members",
            "missed events reported",
            "multi rolled back",
            "one-shot event after a reconnect",
            "password exchanged",
            "pause inside a batch",
            "planned promotion",
            "promotion with loss",
            "proposal without room",
            "reconfig answered: BAD_VERSION",
            "recovered from a lost disk",
            "recovery plan with undecided values",
            "seed made writable",
            "slot repaired",
            "snapshot fetched",
            "switch to ZAB",
            "tolerance of several failures tested");

    private final PrintStream out;

    /** For each name, its sum and the number of runs that have it. */
    private final Map<String, LongSummaryStatistics> counts = new TreeMap<>();

    private final List<String> failures = new ArrayList<>();
    private final Map<WorkloadKind, Integer> workloads = new TreeMap<>();
    private final List<String> undecided = new ArrayList<>();
    private int runs;
    private long events;
    private long simulatedNanos;

    CampaignReport(PrintStream out) {
        this.out = out;
    }

    void add(SeedRun run) {
        WorldResult result = run.result();
        String failure = result.failure();
        runs++;
        events += result.events();
        simulatedNanos += result.simulatedNanos();
        result.effects()
                .forEach((name, times) -> counts.computeIfAbsent(name, first -> new LongSummaryStatistics())
                        .accept(times));
        run.workloads().forEach(kind -> workloads.merge(kind, 1, Integer::sum));
        out.printf(
                Locale.ROOT,
                "%s seed %d: %s; %s, %,d events, %.1f simulated seconds, fingerprint %016x%n",
                run.subject(),
                result.seed(),
                verdict(result),
                run.work(),
                result.events(),
                result.simulatedNanos() / 1e9,
                result.fingerprint());
        if (failure != null) {
            failure.lines().forEach(line -> out.println("  " + line));
            failures.add(run.command());
        } else if (result.isUndecided()) {
            undecided.add(run.command());
        }
    }

    private static String verdict(WorldResult result) {
        if (result.failure() != null) {
            return "FAILED";
        }
        return result.isUndecided() ? TooManyFaultsException.UNDECIDED : "passed";
    }

    void printTotals(int seeds, long wallNanos, long cpuNanos) {
        double cpuSeconds = Math.max(1, cpuNanos) / 1e9;
        out.printf(
                Locale.ROOT,
                "%n%s in %.1f s, %s%n%,d events, %,.0f per CPU second%n%.2f simulated hours, %.0f times faster than real time%n",
                SimMain.count(seeds, "seed"),
                wallNanos / 1e9,
                SimMain.count(failures.size(), "failure"),
                events,
                events / cpuSeconds,
                simulatedNanos / 3.6e12,
                simulatedNanos / 1e9 / cpuSeconds);
        out.println("faults and events:");
        List<String> rules = Stream.of(Check.values()).map(Check::rule).toList();
        counts.forEach((name, count) -> {
            if (!rules.contains(name)) {
                out.printf(Locale.ROOT, "  %,9d  %s%n", count.getSum(), name);
            }
        });
    }

    /** Prints the parts of all workloads and rules that the campaign has reached. */
    void printReach() {
        out.println("seeds with each workload:");
        for (WorkloadKind kind : WorkloadKind.values()) {
            out.printf(Locale.ROOT, "  %,9d  %s%n", workloads.getOrDefault(kind, 0), kind.word());
        }
        out.println("judgements of each rule, and the seeds with one:");
        for (Check check : Check.values()) {
            LongSummaryStatistics count = counts.getOrDefault(check.rule(), new LongSummaryStatistics());
            out.printf(Locale.ROOT, "  %,9d %,7d  %s%n", count.getSum(), count.getCount(), check.rule());
        }
        List<String> missed =
                MARKED.stream().filter(name -> !counts.containsKey(name)).toList();
        out.println("marked situations that were never reached: "
                + (missed.isEmpty() ? "none" : String.join(", ", missed)));
    }

    /** Prints the commands that repeat the undecided and the failed runs. Returns true if the campaign has passed. */
    boolean printVerdict() {
        undecided.forEach(command -> out.println("replay an undecided run: " + command));
        boolean isDecided = (long) undecided.size() * TooManyFaultsException.RUNS_FOR_ONE <= runs;
        if (!isDecided) {
            out.printf(
                    Locale.ROOT,
                    "FAILED: %d of %s undecided, and the limit is one in %d%n",
                    undecided.size(),
                    SimMain.count(runs, "run"),
                    TooManyFaultsException.RUNS_FOR_ONE);
        }
        SimMain.printReplays(failures, out);
        return isDecided && failures.isEmpty();
    }

    /** Returns the number of runs that have judged a rule. */
    long runsThatJudged(Check check) {
        return counts.getOrDefault(check.rule(), new LongSummaryStatistics()).getCount();
    }

    /** Returns the commands that repeat the failed runs. */
    List<String> failures() {
        return failures;
    }
}
