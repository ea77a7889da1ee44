package synod.bench.mirror;

import static synod.bench.mirror.MirrorBench.show;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadResult;

/**
 * Compares a source whose mirror is slow, stopped or gone with a source without a mirror.
 *
 * <p>The load {@linkplain LoadGenerator#alternate alternates} between two sources. Each pair has two halves, and each source has
 * the mirror in one of them, because Java compiles the code a little differently in each process.
 */
final class MirrorCost {
    private static final long MILLIS = 1_000;

    /** The state of a mirror during a measurement of its source. */
    private enum State {
        /** The line passes a small part of the changes. */
        SLOW,
        /** The mirror's process is stopped, and its connection stays open. */
        STOPPED,
        /** The mirror has no connection. */
        GONE
    }

    /** A source, its mirror, and the line between them. */
    private record Link(BenchSite source, BenchSite mirror, SlowLine line) {}

    /** The results of both halves, with and without a mirror. */
    private record Pair(List<LoadResult> with, List<LoadResult> without) {
        static double mean(List<LoadResult> halves, ToDoubleFunction<LoadResult> value) {
            return halves.stream().mapToDouble(value).average().orElseThrow();
        }

        double percent(ToDoubleFunction<LoadResult> value) {
            return 100 * (mean(with, value) / mean(without, value) - 1);
        }
    }

    private final MirrorBench bench;

    MirrorCost(MirrorBench bench) {
        this.bench = bench;
    }

    private BenchSite site() throws IOException, InterruptedException {
        return new BenchSite(bench.synod(), bench.folder(), bench.javaOptions());
    }

    void run(PrintStream out) throws IOException, InterruptedException {
        Map<State, List<Pair>> results = new EnumMap<>(State.class);
        try (BenchSite one = site();
                BenchSite other = site();
                BenchSite mirrorOfOne = site();
                BenchSite mirrorOfOther = site();
                SlowLine toOne = new SlowLine(one.httpPort);
                SlowLine toOther = new SlowLine(other.httpPort)) {
            List<Link> links = List.of(new Link(one, mirrorOfOne, toOne), new Link(other, mirrorOfOther, toOther));
            for (Link link : links) {
                link.mirror.command("mirror_add?name=main&from=127.0.0.1:" + link.line.port());
                link.mirror.awaitEqual(link.source);
                link.source.load(0, bench.warmUpSeconds() * MILLIS, 2 * bench.perSecond());
                unsubscribe(link);
            }
            // Round 0 only lets Java compile the code for all states.
            for (int round = 0; round <= bench.rounds(); round++) {
                for (State state : State.values()) {
                    Pair pair = measure(state, links);
                    if (round > 0) {
                        results.computeIfAbsent(state, key -> new ArrayList<>()).add(pair);
                        out.printf(
                                Locale.ROOT,
                                "pair %2d, %s: %+.1f %%%n",
                                round,
                                name(state),
                                pair.percent(MirrorCost::nanos));
                    }
                }
            }
        }
        print(results, out);
    }

    private static void print(Map<State, List<Pair>> results, PrintStream out) {
        out.println("\n| Mirror | Change of the rate | p99, us | Change | Processor time per write, ns | Change |");
        out.println("| --- |" + " ---: |".repeat(5));
        results.forEach((state, pairs) -> out.printf(
                "| %s | %s | %s | %s | %s | %s |%n",
                name(state),
                show("%+.1f %%", pairs, pair -> pair.percent(LoadResult::operationsPerSecond)),
                show("%,.0f", pairs, pair -> Pair.mean(pair.with, LoadResult::p99Micros)),
                show("%+.0f %%", pairs, pair -> pair.percent(LoadResult::p99Micros)),
                show("%,.0f", pairs, pair -> Pair.mean(pair.with, MirrorCost::nanos)),
                show("%+.1f %%", pairs, pair -> pair.percent(MirrorCost::nanos))));
    }

    private static String name(State state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    private static double nanos(LoadResult result) {
        return 1e9 * result.serverCpuSeconds() / result.operations();
    }

    private Pair measure(State state, List<Link> links) throws IOException, InterruptedException {
        List<LoadResult> first = measureHalf(state, links.get(0), links.get(1).source);
        List<LoadResult> second = measureHalf(state, links.get(1), links.get(0).source);
        return new Pair(List.of(first.get(0), second.get(0)), List.of(first.get(1), second.get(1)));
    }

    private List<LoadResult> measureHalf(State state, Link link, BenchSite alone)
            throws IOException, InterruptedException {
        link.mirror.command("mirror_control?name=main&io=true");
        link.mirror.awaitEqual(link.source);
        switch (state) {
            case SLOW -> link.line.setSlow(true);
            case STOPPED -> link.mirror.server.signal(0, "STOP");
            case GONE -> link.mirror.command("mirror_control?name=main&io=false");
        }
        List<LoadResult> results;
        try {
            // The warm-up fills the window of the link. Until then the source sends as it does to a fast mirror.
            long millis = bench.seconds() * MILLIS / 2;
            results = LoadGenerator.alternate(
                    link.source.plan(MILLIS, millis), alone.plan(MILLIS, millis), bench.perSecond());
        } finally {
            link.line.setSlow(false);
            link.mirror.server.signal(0, "CONT");
        }
        unsubscribe(link);
        return results;
    }

    /** Leaves a source without a subscriber, and so without a change log. */
    private static void unsubscribe(Link link) throws IOException, InterruptedException {
        link.mirror.command("mirror_control?name=main&io=false");
        while (!link.source.status("links").equals("0")) {
            Thread.sleep(10);
        }
        link.source.command("mirror_forget?id=" + link.source.status("id"));
    }
}
