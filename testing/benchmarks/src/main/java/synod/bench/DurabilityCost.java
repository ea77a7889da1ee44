package synod.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import synod.bench.conditions.DataCenter;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadPlan;
import synod.bench.load.LoadResult;
import synod.bench.load.LoadScenario;
import synod.bench.load.Spread;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;

/**
 * Measures writes on slow disks, with and without the wait for the fsync. All four ensembles run at the same time, and the load goes to
 * them in turns.
 */
public final class DurabilityCost {
    /** A single write with {@code replicas} must be this many times as fast as with {@code disk}. */
    private static final int GOAL = 5;

    private static final int SERVERS = 3;
    private static final int CLIENTS = 64;
    private static final long SECOND_MILLIS = 1_000;

    /** The load runs this long before each slice, so that the opening of its sessions is over. */
    private static final long LEAD_MILLIS = 250;

    /** A system with its configuration. */
    public enum Mode {
        APACHE("ZooKeeper", Contender.Kind.APACHE, "forceSync=yes"),
        APACHE_NO_SYNC("ZooKeeper, `forceSync=no`", Contender.Kind.APACHE, "forceSync=no"),
        DISK("Synod, `disk`", Contender.Kind.SYNOD, "synod.durability=disk"),
        REPLICAS("Synod, `replicas`", Contender.Kind.SYNOD, "synod.durability=replicas");

        private final String title;
        private final Contender.Kind kind;
        private final String line;

        Mode(String title, Contender.Kind kind, String line) {
            this.title = title;
            this.kind = kind;
            this.line = line;
        }
    }

    /** The results of one mode in one round. */
    public record Round(LoadResult atLeader, LoadResult atFollower, LoadResult many) {}

    private final Comparison.Settings settings;
    private final int fsyncMillis;
    private final int seconds;

    /** The length of a slice is in seconds. */
    public DurabilityCost(Comparison.Settings settings, int fsyncMillis, int seconds) {
        this.settings = settings;
        this.fsyncMillis = fsyncMillis;
        this.seconds = seconds;
    }

    /** Prints a table with the medians of the rounds, and returns true if it meets the goal. */
    boolean run(PrintStream out) throws IOException, InterruptedException {
        Map<Mode, List<Round>> results = measure(out);
        out.println();
        return report(results, out);
    }

    /** Returns the rounds of each mode. */
    public Map<Mode, List<Round>> measure(PrintStream progress) throws IOException, InterruptedException {
        Map<Mode, List<Round>> results = new EnumMap<>(Mode.class);
        startAndMeasure(List.of(), results, progress);
        return results;
    }

    /** Starts the ensemble of the next mode, and measures when all of them run. */
    private void startAndMeasure(List<RunningEnsemble> running, Map<Mode, List<Round>> results, PrintStream out)
            throws IOException, InterruptedException {
        if (running.size() == Mode.values().length) {
            measureRounds(running, results, out);
            return;
        }
        Mode mode = Mode.values()[running.size()];
        out.println("starting and warming up: " + mode.title);
        DataCenter place = DataCenter.withSlowDisks(SERVERS, fsyncMillis, List.of(mode.line));
        Contender system = new Contender(mode.kind, settings.home());
        try (RunningEnsemble next =
                RunningEnsemble.startIn(place, system, SERVERS, settings.folder(), settings.javaOptions())) {
            load(next, LoadScenario.SET, 0, settings.warmUpSeconds());
            // With forceSync=no a server need not call fsync at all.
            if (mode != Mode.APACHE_NO_SYNC) {
                place.checkEffect();
            }
            List<RunningEnsemble> more = new ArrayList<>(running);
            more.add(next);
            startAndMeasure(more, results, out);
        }
    }

    private void measureRounds(List<RunningEnsemble> ensembles, Map<Mode, List<Round>> results, PrintStream out)
            throws IOException {
        for (int round = 1; round <= settings.rounds(); round++) {
            out.println("round " + round + " of " + settings.rounds());
            for (int index : Contender.order(ensembles.size(), round)) {
                RunningEnsemble servers = ensembles.get(index);
                results.computeIfAbsent(Mode.values()[index], mode -> new ArrayList<>())
                        .add(new Round(
                                load(servers, LoadScenario.ONE, 1, seconds),
                                load(servers, LoadScenario.FAR, 1, seconds),
                                load(servers, LoadScenario.SET_64, CLIENTS, seconds)));
            }
        }
    }

    private LoadResult load(RunningEnsemble servers, LoadScenario scenario, int connections, int sliceSeconds)
            throws IOException {
        return LoadGenerator.run(new LoadPlan(
                servers.servers(),
                scenario,
                "durability",
                settings.keys(),
                connections,
                settings.payloadBytes(),
                LEAD_MILLIS,
                sliceSeconds * SECOND_MILLIS,
                List.of(),
                ""));
    }

    /** Prints the table and the verdict, and returns true if single writes meet the goal at both kinds of server. */
    static boolean report(Map<Mode, List<Round>> results, PrintStream out) {
        ToDoubleFunction<Round> atLeader = round -> round.atLeader().p50Micros() / 1e3;
        ToDoubleFunction<Round> atFollower = round -> round.atFollower().p50Micros() / 1e3;
        StringBuilder head = new StringBuilder("| setData |");
        results.keySet().forEach(mode -> head.append(' ').append(mode.title).append(" |"));
        out.println(head);
        out.println("| --- |" + " ---: |".repeat(results.size()));
        out.println(row("one at a time at the leader, ms", "%.1f", results, atLeader));
        out.println(row("one at a time at a follower, ms", "%.1f", results, atFollower));
        out.println(row(
                CLIENTS + " clients, writes/s",
                "%,.0f",
                results,
                round -> round.many().operationsPerSecond()));
        out.println(row(
                CLIENTS + " clients, 99th percentile, ms",
                "%.1f",
                results,
                round -> round.many().p99Micros() / 1e3));
        double gain = Math.min(gain(results, atLeader), gain(results, atFollower));
        out.printf(
                Locale.ROOT,
                "%nA single write with replicas is at least %.1f times as fast as with disk. The goal of %d is %s.%n",
                Math.floor(10 * gain) / 10,
                GOAL,
                gain >= GOAL ? "met" : "missed");
        return gain >= GOAL;
    }

    private static double gain(Map<Mode, List<Round>> results, ToDoubleFunction<Round> latency) {
        return spread(results, Mode.DISK, latency).median()
                / spread(results, Mode.REPLICAS, latency).median();
    }

    private static String row(
            String title, String format, Map<Mode, List<Round>> results, ToDoubleFunction<Round> figure) {
        StringBuilder text = new StringBuilder("| " + title + " |");
        String cell = " " + format + " (" + format + " to " + format + ") |";
        for (Mode mode : results.keySet()) {
            Spread spread = spread(results, mode, figure);
            text.append(String.format(Locale.ROOT, cell, spread.median(), spread.minimum(), spread.maximum()));
        }
        return text.toString();
    }

    private static Spread spread(Map<Mode, List<Round>> results, Mode mode, ToDoubleFunction<Round> figure) {
        return Spread.of(results.getOrDefault(mode, List.of()).stream()
                .mapToDouble(figure)
                .toArray());
    }
}
