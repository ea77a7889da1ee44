package synod.bench.figures;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Measures the missing steps of a run, and saves each at its end. A step that fails does not stop the others.
 *
 * @param limit the time after which a step has failed
 * @param endServers ends the processes of such a step, which frees the threads that wait for them
 * @param isExiting true once a signal ends this program, and with it the servers
 */
record FiguresRun(
        SavedRun saved,
        Meter meter,
        Function<Step, Duration> limit,
        Runnable endServers,
        BooleanSupplier isExiting,
        PrintStream out) {
    private static final Duration GRACE = Duration.ofMinutes(1);

    /** The source of the values. */
    interface Meter {
        Samples measure(Step step) throws IOException, InterruptedException;
    }

    void measure(List<Section> sections) throws IOException, InterruptedException {
        List<Step> steps = saved.missing(sections);
        long begin = System.nanoTime();
        int secondsLeft =
                steps.stream().mapToInt(step -> step.section().seconds).sum();
        for (Step step : steps) {
            checkNotExiting();
            String rest = saved.origin().isQuick() ? "" : "; about " + (secondsLeft + 59) / 60 + " min are left";
            out.println("[" + since(begin) + "] " + step.name() + " begins" + rest);
            long stepBegin = System.nanoTime();
            FutureTask<Samples> task = new FutureTask<>(() -> meter.measure(step));
            Thread thread = new Thread(task, step.name());
            thread.setDaemon(true);
            thread.start();
            String result = await(step, task, thread);
            out.println("[" + since(begin) + "] " + step.name() + ", after " + since(stepBegin) + ": " + result);
            thread.join(GRACE.toMillis());
            if (thread.isAlive()) {
                out.println(step.name() + " does not end and would disturb the other steps, so the run stops");
                return;
            }
            secondsLeft -= step.section().seconds;
        }
    }

    /** Saves the result of a step, and returns the words for the progress. */
    private String await(Step step, FutureTask<Samples> task, Thread thread) throws IOException, InterruptedException {
        Duration time = limit.apply(step);
        try {
            Samples samples = task.get(time.toMillis(), TimeUnit.MILLISECONDS);
            checkNotExiting();
            saved.save(step, samples);
            return "saved";
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            if (!(cause instanceof IOException)) {
                cause.printStackTrace(out);
            }
            return "FAILED: " + cause;
        } catch (TimeoutException e) {
            thread.interrupt();
            endServers.run();
            return "FAILED: its limit is " + time.toSeconds() + " s";
        }
    }

    /** A step can take the end of its servers for a result, such as a full heap. */
    private void checkNotExiting() throws InterruptedException {
        if (isExiting.getAsBoolean()) {
            throw new InterruptedException("the program is exiting");
        }
    }

    private static String since(long nanos) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
        return String.format(Locale.ROOT, "%d:%02d", seconds / 60, seconds % 60);
    }
}
