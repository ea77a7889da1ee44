package synod.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import synod.bench.load.BareServer;
import synod.bench.load.GeneratorProcess;
import synod.bench.load.LoadPlan;
import synod.bench.load.LoadResult;
import synod.bench.load.LoadScenario;
import synod.bench.load.Spread;
import synod.bench.system.BlockDevice;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;

/**
 * Load scenarios on two or more systems in turns. In each round, each system starts with new processes and empty folders,
 * is warmed up with reads and writes, and runs all scenarios. So a slow minute of the machine affects all systems.
 *
 * <p>Latency changes from second to second. To measure it, all systems run at the same time, and slices of one second
 * alternate between them. A waiting system uses almost no processor time. A single server that writes is also compared
 * with a {@link BareServer}.
 */
public final class Comparison {
    /**
     * Systems, scenarios and amounts of a comparison.
     *
     * @param contenders the systems; the report compares the last one with each other one. The same system twice
     *     shows the noise of the method
     * @param sizes ensemble sizes
     * @param connections connections of the generator in the measured time; 0 for the default of each scenario
     * @param keys number of znodes that are read and written, all children of one znode
     * @param payloadBytes size of each value
     * @param warmUpSeconds load before the first scenario of each start
     * @param seconds measured time of each scenario; a quarter of this time runs before, unmeasured
     * @param javaOptions Java options of all servers
     * @param home root folder of this project
     * @param folder parent of the servers' folders
     */
    public record Settings(
            List<Contender> contenders,
            List<Integer> sizes,
            List<LoadScenario> scenarios,
            int rounds,
            int connections,
            int keys,
            int payloadBytes,
            int warmUpSeconds,
            int seconds,
            List<String> javaOptions,
            Path home,
            Path folder) {
        /** Titles of the systems' columns. */
        List<String> titles() {
            List<String> titles = new ArrayList<>();
            for (Contender each : contenders) {
                titles.add(titles.contains(each.title()) ? each.title() + " again" : each.title());
            }
            return titles;
        }

        /** Titles of the columns that compare the last system with each other one. */
        List<String> comparisonTitles() {
            List<String> titles = new ArrayList<>();
            for (int i = 0; i < contenders.size() - 1; i++) {
                String title = isSameProduct(i) ? "Change" : "Ratio";
                String link = isSameProduct(i) ? " from " : " to ";
                titles.add(contenders.size() == 2 ? title : title + link + titles().get(i));
            }
            return titles;
        }

        /**
         * Returns true if this system is another build of the last one. The report then shows small changes in percent and
         * their noise. Otherwise it shows ratios.
         */
        boolean isSameProduct(int contender) {
            Contender last = contenders.get(contenders.size() - 1);
            return contenders.get(contender).isSynod() == last.isSynod();
        }
    }

    /**
     * Result of one scenario with one system in one round, or in one slice of a round.
     *
     * @param contender index of the system in the settings, or {@link #BARE}
     * @param round counted from 1; the count of slices continues through all rounds
     * @param fsyncsPerOperation fsyncs of all servers per operation; NaN if the system does not report them
     */
    public record Entry(
            int contender, int size, LoadScenario scenario, int round, LoadResult result, double fsyncsPerOperation) {}

    /** All results. The values with the same index were measured in the same round or slice. */
    public record Outcome(List<Entry> entries) {
        /** Returns one value per round or slice. The array is empty if the scenario did not run. */
        double[] values(int contender, int size, LoadScenario scenario, Measure measure) {
            return entries.stream()
                    .filter(each -> each.contender == contender && each.size == size && each.scenario == scenario)
                    .mapToDouble(each -> measure.of(each.result))
                    .toArray();
        }

        double[] fsyncs(int contender, int size, LoadScenario scenario) {
            return entries.stream()
                    .filter(each -> each.contender == contender && each.size == size && each.scenario == scenario)
                    .mapToDouble(Entry::fsyncsPerOperation)
                    .filter(each -> !Double.isNaN(each))
                    .toArray();
        }
    }

    /** Default number of znodes that are read and written. */
    public static final int KEYS = 1_000;

    /** Index of the {@link BareServer} in results. */
    static final int BARE = -1;

    private static final long MILLIS = 1_000;

    private final Settings settings;
    private final PrintStream progress;
    private final String device;
    private final List<Entry> entries = new ArrayList<>();

    private Comparison(Settings settings, PrintStream progress) throws IOException {
        this.device = BlockDevice.of(settings.folder)
                .map(each -> each.statistics().toString())
                .orElse("");
        this.settings = settings;
        this.progress = progress;
    }

    /**
     * Runs all scenarios on all systems.
     *
     * @param progress receives a line for each result
     * @throws IOException if a system does not start, or sends a wrong reply
     */
    static Outcome run(Settings settings, PrintStream progress) throws IOException, InterruptedException {
        Comparison comparison = new Comparison(settings, progress);
        try (GeneratorProcess generator = GeneratorProcess.start(Main.class.getName())) {
            for (int round = 1; round <= settings.rounds; round++) {
                for (int size : settings.sizes) {
                    for (int contender : Contender.order(settings.contenders.size(), round)) {
                        comparison.turn(generator, contender, size, round);
                    }
                    if (size == 1) {
                        comparison.bareTurn(generator, round);
                    }
                    if (!comparison.wanted(size, true).isEmpty()) {
                        comparison.slices(generator, size, round, List.of());
                    }
                }
            }
        }
        return new Outcome(comparison.entries);
    }

    /**
     * Runs one round in which each system starts only once for each size, and has the machine to itself. The scenarios run in the
     * given order, and those for latency have no slices.
     *
     * @param round counted from 1; decides the order of the systems
     */
    public static Outcome runRound(Settings settings, int round, PrintStream progress)
            throws IOException, InterruptedException {
        Comparison comparison = new Comparison(settings, progress);
        try (GeneratorProcess generator = GeneratorProcess.start(Main.class.getName())) {
            for (int size : settings.sizes) {
                for (int contender : Contender.order(settings.contenders.size(), round)) {
                    comparison.turn(generator, contender, size, round, settings.scenarios);
                }
            }
        }
        return new Outcome(comparison.entries);
    }

    private void turn(GeneratorProcess generator, int contender, int size, int round)
            throws IOException, InterruptedException {
        List<LoadScenario> wanted = wanted(size, false);
        turn(
                generator,
                contender,
                size,
                round,
                wanted.stream().filter(each -> !each.isOfKeeper()).toList());
        // Each of these gets new servers, and is its own warm-up: the znodes of other scenarios would fill the heap.
        for (LoadScenario scenario : wanted) {
            if (scenario.isOfKeeper()) {
                turn(generator, contender, size, round, List.of(scenario));
            }
        }
    }

    private void turn(GeneratorProcess generator, int contender, int size, int round, List<LoadScenario> wanted)
            throws IOException, InterruptedException {
        if (wanted.isEmpty()) {
            return;
        }
        try (RunningEnsemble ensemble = start(contender, size)) {
            if (!wanted.get(0).isOfKeeper()) {
                warmUp(generator, ensemble.servers());
            }
            for (LoadScenario scenario : wanted) {
                if (scenario.isLatency()) {
                    warmUpSingleRequests(generator, ensemble.servers());
                }
                Entry entry = measure(generator, ensemble, contender, scenario, round, settings.seconds * MILLIS);
                entries.add(entry);
                report(round, contender, size, scenario, entry.result.summary());
            }
        }
    }

    private void bareTurn(GeneratorProcess generator, int round) throws IOException {
        List<LoadScenario> writes =
                wanted(1, false).stream().filter(LoadScenario::isWriting).toList();
        if (writes.isEmpty()) {
            return;
        }
        try (BareServer bare = BareServer.start(Main.class.getName(), settings.folder, settings.javaOptions)) {
            long millis = settings.seconds * MILLIS;
            for (LoadScenario scenario : writes) {
                LoadResult result =
                        generator.run(plan(List.of(bare.address()), List.of(bare.pid()), scenario, millis / 4, millis));
                entries.add(new Entry(BARE, 1, scenario, round, result, Double.NaN));
                report(round, BARE, 1, scenario, result.summary());
            }
        }
    }

    /** Starts the systems that are not running yet, and then measures slices on all of them. */
    private void slices(GeneratorProcess generator, int size, int round, List<RunningEnsemble> running)
            throws IOException, InterruptedException {
        if (running.size() == settings.contenders.size()) {
            measureSlices(generator, size, round, running);
            return;
        }
        try (RunningEnsemble next = start(running.size(), size)) {
            List<RunningEnsemble> more = new ArrayList<>(running);
            more.add(next);
            slices(generator, size, round, more);
        }
    }

    private void measureSlices(GeneratorProcess generator, int size, int round, List<RunningEnsemble> ensembles)
            throws IOException, InterruptedException {
        try (BareServer bare = BareServer.start(Main.class.getName(), settings.folder, settings.javaOptions)) {
            List<List<InetSocketAddress>> targets = new ArrayList<>();
            for (RunningEnsemble each : ensembles) {
                warmUp(generator, each.servers());
                targets.add(each.servers());
            }
            targets.add(List.of(bare.address()));
            for (List<InetSocketAddress> servers : targets) {
                warmUpSingleRequests(generator, servers);
            }
            for (LoadScenario scenario : wanted(size, true)) {
                int before = entries.size();
                for (int i = 1; i <= settings.seconds; i++) {
                    int slice = (round - 1) * settings.seconds + i;
                    for (int contender : Contender.order(ensembles.size(), i)) {
                        entries.add(measure(generator, ensembles.get(contender), contender, scenario, slice, MILLIS));
                    }
                    if (size == 1 && scenario.isWriting()) {
                        LoadPlan plan =
                                plan(List.of(bare.address()), List.of(bare.pid()), scenario, MILLIS / 4, MILLIS);
                        entries.add(new Entry(BARE, size, scenario, slice, generator.run(plan), Double.NaN));
                    }
                }
                reportSlices(round, size, scenario, entries.subList(before, entries.size()));
            }
        }
    }

    private Entry measure(
            GeneratorProcess generator,
            RunningEnsemble ensemble,
            int contender,
            LoadScenario scenario,
            int round,
            long millis)
            throws IOException {
        OptionalLong before = ensemble.fsyncs();
        long warmUpMillis = scenario.isOfKeeper() ? settings.warmUpSeconds * MILLIS : millis / 4;
        LoadResult result = generator.run(plan(ensemble.servers(), ensemble.pids(), scenario, warmUpMillis, millis));
        OptionalLong after = ensemble.fsyncs();
        double fsyncs = before.isPresent() && after.isPresent()
                ? (double) (after.getAsLong() - before.getAsLong()) / result.allOperations()
                : Double.NaN;
        return new Entry(contender, ensemble.size(), scenario, round, result, fsyncs);
    }

    private RunningEnsemble start(int contender, int size) throws IOException, InterruptedException {
        return RunningEnsemble.start(
                settings.contenders.get(contender), size, settings.folder, settings.javaOptions, List.of());
    }

    /** Returns the scenarios that run with this number of servers, either in turns or in slices. */
    private List<LoadScenario> wanted(int size, boolean isLatency) {
        return settings.scenarios.stream()
                .filter(each -> each.minServers <= size && each.isLatency() == isLatency)
                .toList();
    }

    private void report(int round, int contender, int size, LoadScenario scenario, String result) {
        progress.printf(
                Locale.ROOT,
                "round %d  %-16s  %d node%s  %-9s  %s%n",
                round,
                contender == BARE ? "bare server" : settings.titles().get(contender),
                size,
                size == 1 ? " " : "s",
                scenario.id,
                result);
    }

    private void reportSlices(int round, int size, LoadScenario scenario, List<Entry> slices) {
        for (int contender = BARE; contender < settings.contenders.size(); contender++) {
            double[] p50 = new Outcome(slices).values(contender, size, scenario, Measure.P50);
            if (p50.length > 0) {
                String result = "p50 of " + p50.length + " slices: " + Measure.P50.show(Spread.of(p50)) + " us";
                report(round, contender, size, scenario, result);
            }
        }
    }

    private void warmUp(GeneratorProcess generator, List<InetSocketAddress> servers) throws IOException {
        long millis = settings.warmUpSeconds * MILLIS;
        for (LoadScenario scenario : List.of(LoadScenario.SET, LoadScenario.GET)) {
            generator.run(plan(servers, List.of(), scenario, millis * 3 / 8, Math.max(millis / 8, 1)));
        }
    }

    /** Single requests run other code than many requests, and Java has not compiled this code yet. */
    private void warmUpSingleRequests(GeneratorProcess generator, List<InetSocketAddress> servers) throws IOException {
        generator.run(plan(servers, List.of(), LoadScenario.ONE, settings.warmUpSeconds * MILLIS / 2, MILLIS));
    }

    private LoadPlan plan(
            List<InetSocketAddress> servers,
            List<Long> pids,
            LoadScenario scenario,
            long warmUpMillis,
            long measureMillis) {
        return new LoadPlan(
                servers,
                scenario,
                "run" + entries.size(),
                settings.keys,
                settings.connections,
                settings.payloadBytes,
                warmUpMillis,
                measureMillis,
                pids,
                device);
    }
}
