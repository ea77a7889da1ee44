package synod.bench.mirror;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import synod.bench.load.LoadResult;
import synod.bench.load.Spread;
import synod.bench.system.Contender;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;

/**
 * Implements {@code bin/synod bench mirror}, with one server on each side.
 *
 * @param perSecond the write rate of the source
 * @param seconds the length of one measurement
 */
public record MirrorBench(
        Contender synod,
        Path folder,
        List<String> javaOptions,
        int perSecond,
        int rounds,
        int seconds,
        int warmUpSeconds) {
    private static final long MILLIS = 1_000;

    /** Prints the lag at three rates, and the speed after a pause. */
    public void lag(PrintStream out) throws IOException, InterruptedException {
        try (BenchSite source = new BenchSite(synod, folder, javaOptions);
                BenchSite mirror = new BenchSite(synod, folder, javaOptions)) {
            mirror.command("mirror_add?name=main&from=127.0.0.1:" + source.httpPort);
            mirror.awaitEqual(source);
            source.load(0, warmUpSeconds * MILLIS, 2 * perSecond);
            Map<Integer, List<double[]>> results = new TreeMap<>();
            double[] catchUp = new double[rounds];
            for (int round = 0; round < rounds; round++) {
                for (int rate : List.of(Math.max(1, perSecond / 20), Math.max(1, perSecond / 4), perSecond)) {
                    mirror.awaitEqual(source);
                    results.computeIfAbsent(rate, key -> new ArrayList<>()).add(probe(source, mirror, rate));
                }
                catchUp[round] = catchUp(source, mirror);
            }
            out.println("| Writes per second | Reached | Lag p50, ms | Lag p99, ms |\n| ---: | ---: | ---: | ---: |");
            results.forEach((rate, rows) -> out.printf(
                    Locale.ROOT,
                    "| %,d | %s | %s | %s |%n",
                    rate,
                    show("%,.0f", rows, row -> row[0]),
                    show("%.1f", rows, row -> row[1]),
                    show("%.1f", rows, row -> row[2])));
            out.println("\nEntries per second after a pause: "
                    + show("%,.0f", Arrays.stream(catchUp).boxed().toList(), Double::doubleValue));
        }
    }

    /** Prints the rate, the p99 and the processor time of a source whose mirror is slow, stopped or gone, and without a mirror. */
    public void cost(PrintStream out) throws IOException, InterruptedException {
        new MirrorCost(this).run(out);
    }

    /** Returns the median of a value, with its range. */
    static <T> String show(String format, List<T> rows, ToDoubleFunction<T> value) {
        Spread spread = Spread.of(rows.stream().mapToDouble(value).toArray());
        return String.format(
                Locale.ROOT,
                format + " (" + format + " to " + format + ")",
                spread.median(),
                spread.minimum(),
                spread.maximum());
    }

    /** Returns the reached rate, and the p50 and p99 of the time from a request at the source to its watch event at the mirror. */
    private double[] probe(BenchSite source, BenchSite mirror, int rate) throws IOException, InterruptedException {
        BlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();
        List<Double> lags = new ArrayList<>();
        try (Client writer = source.client(event -> {});
                Client reader = mirror.client(event -> arrivals.add(System.nanoTime()))) {
            String path = writer.call(
                            Call.create("/probe", null, AccessRule.OPEN, new CreateOptions(true, true, false, 0)))
                    .path();
            reader.call(Call.sync(path));
            reader.call(Call.watch(path, false));
            FutureTask<LoadResult> load = new FutureTask<>(() -> source.load(MILLIS / 2, seconds * MILLIS, rate));
            new Thread(load, "load").start();
            Thread.sleep(MILLIS / 2);
            // Probes leave at random times and do not wait for each other, so a stall counts as often as it would for
            // clients.
            List<Long> sent = new ArrayList<>();
            for (SplittableRandom random = new SplittableRandom(rate);
                    !load.isDone();
                    Thread.sleep(1 + random.nextInt(10))) {
                sent.add(System.nanoTime());
                writer.call(Call.set(path, null, -1));
            }
            for (long at : sent) {
                Long arrival = arrivals.poll(1, TimeUnit.MINUTES);
                if (arrival == null) {
                    throw new IOException("a write has not reached the mirror within a minute");
                }
                lags.add((arrival - at) / 1e6);
            }
            Collections.sort(lags);
            return new double[] {
                load.get().operationsPerSecond(), lags.get(lags.size() / 2), lags.get(lags.size() * 99 / 100)
            };
        } catch (ExecutionException e) {
            throw new IOException("the load has failed", e.getCause());
        }
    }

    private double catchUp(BenchSite source, BenchSite mirror) throws IOException, InterruptedException {
        mirror.command("mirror_control?name=main&io=false");
        long entries = source.load(0, MILLIS, 0).allOperations();
        long began = System.nanoTime();
        mirror.command("mirror_control?name=main&io=true");
        mirror.awaitEqual(source);
        return entries * 1e9 / (System.nanoTime() - began);
    }
}
