package synod.bench.trial;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;

/** Runs trials of two or more systems in turns, which are interleaved in each round. */
public final class Trials {
    /**
     * One number of one system in one round.
     *
     * @param contender index of the system
     */
    public record Entry(int contender, int round, Figure figure) {}

    /** Failure of a run. Some of its results may exist. */
    public record Failure(int contender, int round, List<Trial> trials, String reason) {
        /** Returns the reason without the logs of the servers. */
        public String firstLine() {
            return reason.lines().findFirst().orElse("no reason was given");
        }
    }

    /**
     * A row of a trial's table.
     *
     * @param isCompared true if the ratio of two systems is meaningful
     * @param values for each system, one value per measurement
     */
    public record Row(String label, boolean isCompared, List<List<Double>> values) {}

    /** Results and failures of all trials. */
    public record Outcome(List<Entry> entries, List<Failure> failures) {
        /**
         * Returns the rows of a trial's table, in the order of the first measurements.
         *
         * @param systems number of systems
         */
        public List<Row> rows(Trial trial, int systems) {
            Set<String> labels = new LinkedHashSet<>();
            for (Entry each : entries) {
                if (each.figure.trial() == trial) {
                    labels.add(each.figure.label());
                }
            }
            return labels.stream()
                    .map(label -> new Row(
                            label,
                            entries.stream()
                                    .filter(each -> each.figure.trial() == trial)
                                    .filter(each -> each.figure.label().equals(label))
                                    .allMatch(each -> each.figure.isCompared()),
                            IntStream.range(0, systems)
                                    .mapToObj(contender -> values(contender, trial, label))
                                    .toList()))
                    .toList();
        }

        private List<Double> values(int contender, Trial trial, String label) {
            return entries.stream()
                    .filter(each -> each.contender == contender && each.figure.trial() == trial)
                    .filter(each -> each.figure.label().equals(label))
                    .map(each -> each.figure.value())
                    .toList();
        }
    }

    /** Maximum time that an interrupted run may take to end. */
    private static final Duration GRACE = Duration.ofSeconds(20);

    private final TrialSettings settings;
    private final PrintStream progress;
    private final List<Entry> entries = Collections.synchronizedList(new ArrayList<>());
    private final List<Failure> failures = new ArrayList<>();

    private Trials(TrialSettings settings, PrintStream progress) {
        this.settings = settings;
        this.progress = progress;
    }

    /**
     * Runs all trials. If one fails, the others continue.
     *
     * @param contenders the systems, in the order of the report
     * @param progress receives a line for each result
     */
    public static Outcome run(TrialSettings settings, List<Contender> contenders, PrintStream progress)
            throws InterruptedException {
        Trials trials = new Trials(settings, progress);
        for (int round = 1; round <= settings.rounds(); round++) {
            for (TrialRun run : runs(settings)) {
                for (int place : Contender.order(contenders.size(), round)) {
                    trials.turn(run, contenders.get(place), place, round);
                }
            }
        }
        return new Outcome(List.copyOf(trials.entries), List.copyOf(trials.failures));
    }

    /** Returns the method of a trial, for the report. */
    public static String description(TrialSettings settings, Trial trial) {
        return runs(settings).stream()
                .filter(each -> each.trials().contains(trial))
                .map(each -> each.description(trial))
                .findFirst()
                .orElse("");
    }

    private static List<TrialRun> runs(TrialSettings settings) {
        return List.of(
                        new TreeRun(settings),
                        new SessionsRun(settings),
                        new LeaderLossRun(settings, Trial.KILL),
                        new LeaderLossRun(settings, Trial.TERMINATE),
                        new LeaderLossRun(settings, Trial.STOP),
                        new MembersRun(settings),
                        new ColdRun(settings),
                        new TlsRun(settings),
                        new HandOverRun(settings),
                        new DataCenterRun(settings),
                        new FootprintRun(settings))
                .stream()
                .filter(run -> run.trials().stream().anyMatch(settings.trials()::contains))
                .toList();
    }

    private void turn(TrialRun run, Contender contender, int place, int round) throws InterruptedException {
        Set<Trial> wanted = EnumSet.copyOf(run.trials());
        wanted.retainAll(settings.trials());
        try (RunningEnsemble ensemble = RunningEnsemble.startIn(
                run.newSurroundings(), contender, run.servers(), settings.folder(), run.javaOptions(contender))) {
            runWithin(run.limit(), ensemble, () -> {
                run.run(ensemble, wanted, round, figure -> {
                    entries.add(new Entry(place, round, figure));
                    report(contender, round, figure);
                });
                return true;
            });
        } catch (IOException | RuntimeException e) {
            String reason = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
            failures.add(new Failure(place, round, List.copyOf(wanted), reason));
            progress.printf(Locale.ROOT, "round %d  %-16s  failed: %s%n", round, contender.title(), reason);
        }
    }

    private void report(Contender contender, int round, Figure figure) {
        progress.printf(
                Locale.ROOT,
                "round %d  %-16s  %-8s  %s: %s%n",
                round,
                contender.title(),
                figure.trial().id,
                figure.label(),
                Figure.show(figure.value()));
    }

    /** Runs the work in a separate thread, and interrupts it after the time limit. */
    private static void runWithin(Duration limit, RunningEnsemble ensemble, Callable<Boolean> work)
            throws IOException, InterruptedException {
        FutureTask<Boolean> task = new FutureTask<>(work);
        Thread thread = new Thread(task, "trial");
        thread.start();
        try {
            task.get(limit.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            String tails = ensemble.logTails();
            throw new IOException("not finished after " + limit.toSeconds() + " s\n" + tails, e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            if (cause instanceof UnsupportedMeasurementException) {
                throw new IOException(cause.getMessage(), cause);
            }
            String text = cause instanceof IOException ? String.valueOf(cause.getMessage()) : cause.toString();
            throw new IOException(text + "\n" + ensemble.logTails(), cause);
        } finally {
            thread.interrupt();
            thread.join(GRACE.toMillis());
        }
    }
}
