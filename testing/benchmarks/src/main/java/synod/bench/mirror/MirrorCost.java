package synod.bench.mirror;

import static synod.bench.mirror.MirrorBench.show;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadResult;
import synod.testkit.LinkQuality;
import synod.testkit.Relay;

/**
 * Compares a source whose mirror is slow, stopped or gone with a source without a mirror.
 *
 * <p>The load {@linkplain LoadGenerator#alternate alternates} between two sources. Each pair has two halves, and each source has
 * the mirror in one of them, because Java compiles the code a little differently in each process.
 */
final class MirrorCost {
    private static final long MILLIS = 1_000;

    /** At 20,000 writes per second, the window of a slow link is full after a little more than one second. */
    private static final long FILL_MILLIS = 1_500;

    /** The rate of a slow line. A source has load for half of the time. */
    private static final int SLOW_BYTES_PER_SECOND = 20_480;

    /** The state of a mirror during a measurement of its source. */
    private enum State {
        /** The line passes about 10 % of the changes. */
        SLOW,
        /** The mirror's process is stopped, and its connection stays open. */
        STOPPED,
        /** The mirror has no connection. */
        GONE
    }

    /** A source, its mirror, and the line between them. */
    private record Link(BenchSite source, BenchSite mirror, Relay line) {}

    /** The results with and without a mirror, and the percentage of the changes that the mirror has applied meanwhile. */
    private record Half(LoadResult with, LoadResult without, double applied) {}

    /** The results of both halves. */
    private record Pair(List<LoadResult> with, List<LoadResult> without, double applied) {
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
                Relay toOne = new Relay(one.httpPort);
                Relay toOther = new Relay(other.httpPort)) {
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
        out.println(
                "\n| Mirror | Its share of the changes | Change of the rate | p99, us | Change | Processor time per write, ns | Change |");
        out.println("| --- |" + " ---: |".repeat(6));
        results.forEach((state, pairs) -> out.printf(
                "| %s | %s | %s | %s | %s | %s | %s |%n",
                name(state),
                show("%.0f %%", pairs, Pair::applied),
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
        Half first = measureHalf(state, links.get(0), links.get(1).source);
        Half second = measureHalf(state, links.get(1), links.get(0).source);
        return new Pair(
                List.of(first.with, second.with),
                List.of(first.without, second.without),
                (first.applied + second.applied) / 2);
    }

    private Half measureHalf(State state, Link link, BenchSite alone) throws IOException, InterruptedException {
        link.mirror.command("mirror_control?name=main&io=true");
        link.mirror.awaitEqual(link.source);
        long start = zxid(link.source.status("position"));
        switch (state) {
            case SLOW -> link.line.replies().change(LinkQuality.bandwidth(8L * SLOW_BYTES_PER_SECOND));
            case STOPPED -> link.mirror.server.signal(0, "STOP");
            case GONE -> link.mirror.command("mirror_control?name=main&io=false");
        }
        List<LoadResult> results;
        long applied;
        try {
            // The warm-up fills the window of the link. Until then the source sends as it does to a fast mirror.
            long millis = bench.seconds() * MILLIS / 2;
            results = LoadGenerator.alternate(
                    link.source.plan(FILL_MILLIS, millis), alone.plan(FILL_MILLIS, millis), bench.perSecond());
            applied = state == State.STOPPED ? start : zxid(link.mirror.status("applied"));
        } finally {
            link.line.replies().change(LinkQuality.LOCAL);
            link.mirror.server.signal(0, "CONT");
        }
        long written = zxid(link.source.status("position")) - start;
        unsubscribe(link);
        return new Half(results.get(0), results.get(1), 100.0 * (applied - start) / written);
    }

    private static long zxid(String position) {
        return Long.decode(position.substring(position.indexOf(':') + 1));
    }

    /** Leaves a source without a subscriber, and so without a change log. */
    private static void unsubscribe(Link link) throws IOException, InterruptedException {
        link.mirror.command("mirror_control?name=main&io=false");
        long start = System.nanoTime();
        while (!link.source.status("links").equals("0")) {
            if (System.nanoTime() - start > TimeUnit.MINUTES.toNanos(1)) {
                throw new IOException("the source still has a link one minute after its mirror has stopped");
            }
            Thread.sleep(10);
        }
        link.source.command("mirror_forget?id=" + link.source.status("id"));
    }
}
