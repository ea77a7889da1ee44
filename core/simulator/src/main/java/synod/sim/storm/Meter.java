package synod.sim.storm;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Counts the requests of a group of clients by the second in which they began, and their latencies. */
final class Meter {
    private static final int P99 = 99;
    private static final int PERCENT = 100;

    private static final class Second {
        int sent;
        int good;
        long[] latencies = new long[64];
    }

    private final Storm storm;
    private final long began;
    private final long deadlineNanos;
    private final List<Second> seconds = new ArrayList<>();

    /** @param deadlineNanos an answer that comes later is useless */
    Meter(Storm storm, long deadlineNanos) {
        this.storm = storm;
        this.began = storm.now();
        this.deadlineNanos = deadlineNanos;
    }

    private Second at(long nanos) {
        int index = (int) ((nanos - began) / Storm.SECOND);
        while (seconds.size() <= index) {
            seconds.add(new Second());
        }
        return seconds.get(index);
    }

    void onSent() {
        at(storm.now()).sent++;
    }

    /** A request that began at this time has its answer now. */
    void onAnswer(long sentNanos, boolean isOk) {
        long latency = storm.now() - sentNanos;
        if (!isOk || latency > deadlineNanos) {
            return;
        }
        Second second = at(storm.now());
        if (second.good == second.latencies.length) {
            second.latencies = Arrays.copyOf(second.latencies, 2 * second.good);
        }
        second.latencies[second.good++] = latency;
    }

    /** Returns the useful answers in each second. */
    double[] goodput() {
        return seconds.stream().mapToDouble(second -> second.good).toArray();
    }

    /** Returns the requests in each second. */
    double[] offered() {
        return seconds.stream().mapToDouble(second -> second.sent).toArray();
    }

    /** Returns the mean number of useful answers per second between two seconds. */
    double goodput(int from, int to) {
        return mean(goodput(), from, to);
    }

    /** Returns the mean number of requests per second between two seconds. */
    double offered(int from, int to) {
        return mean(offered(), from, to);
    }

    private static double mean(double[] values, int from, int to) {
        return Arrays.stream(values, Math.min(from, values.length), Math.min(to, values.length))
                        .sum()
                / Math.max(1, to - from);
    }

    /** Returns the latency in milliseconds that 99 % of the useful answers between two seconds kept; 0 if there were none. */
    double p99(int from, int to) {
        long[] all = seconds.subList(Math.min(from, seconds.size()), Math.min(to, seconds.size())).stream()
                .flatMapToLong(second -> Arrays.stream(second.latencies, 0, second.good))
                .sorted()
                .toArray();
        return all.length == 0 ? 0 : all[(all.length - 1) * P99 / PERCENT] / 1e6;
    }
}
