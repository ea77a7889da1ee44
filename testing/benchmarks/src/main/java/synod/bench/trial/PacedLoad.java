package synod.bench.trial;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.DoubleStream;
import org.HdrHistogram.Histogram;
import synod.bench.load.LoadConnection;
import synod.kernel.Bytes;

/**
 * Sends writes at a fixed rate without waiting for replies (an open loop), with one thread. The latency of a write starts when it
 * was due. So a pause of the server increases the latency of all writes that were due during the pause.
 */
final class PacedLoad implements AutoCloseable {
    /** Called at the end of each second. */
    interface Seconds {
        /** Returns true if the load continues after this many seconds. */
        boolean continues(int second) throws IOException;
    }

    private static final int FRAME_BYTES = 256;

    /** Maximum number of outstanding writes per connection. */
    private static final int MAX_OUTSTANDING = 1 << 15;

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Time to sleep. The timeout of a selector has a resolution of a millisecond, which is too coarse. */
    private static final long NAP_NANOS = 100_000;

    private static final int DIGITS = 3;

    private final List<LoadConnection> connections = new ArrayList<>();
    private final List<Histogram> seconds = new ArrayList<>();
    private final Selector selector;
    private final IntFunction<Bytes> paths;
    private long begin;
    private long unanswered;
    private int sent;

    /** @param paths returns the path of the nth write */
    private PacedLoad(IntFunction<Bytes> paths) throws IOException {
        this.paths = paths;
        this.selector = Selector.open();
    }

    /**
     * Sends writes until {@code Seconds} ends the load, and waits for the last replies.
     *
     * @return latencies in nanoseconds, for each second in which the writes were due
     */
    static List<Histogram> run(
            InetSocketAddress server, int connections, int perSecond, IntFunction<Bytes> paths, Seconds until)
            throws IOException {
        try (PacedLoad load = new PacedLoad(paths)) {
            for (int i = 0; i < connections; i++) {
                LoadConnection connection = LoadConnection.open(i, MAX_OUTSTANDING, FRAME_BYTES, server);
                load.connections.add(connection);
                connection.channel().configureBlocking(false);
                connection.channel().register(load.selector, SelectionKey.OP_READ, connection);
            }
            load.write(perSecond, until);
            return load.seconds;
        }
    }

    /** Returns the 99th percentile of each second in milliseconds. */
    static double[] p99Millis(List<Histogram> seconds) {
        return seconds.stream()
                .flatMapToDouble(each -> DoubleStream.of(each.getValueAtPercentile(99) / 1e6))
                .toArray();
    }

    /** Returns the maximum latency in milliseconds. */
    static double longestMillis(List<Histogram> seconds) {
        return seconds.stream().mapToLong(Histogram::getMaxValue).max().orElse(0) / 1e6;
    }

    @Override
    public void close() throws IOException {
        selector.close();
        for (LoadConnection connection : connections) {
            connection.close();
        }
    }

    private void write(int perSecond, Seconds until) throws IOException {
        begin = System.nanoTime();
        for (int second = 1; ; second++) {
            seconds.add(new Histogram(MAX_NANOS, DIGITS));
            long end = begin + second * SECOND_NANOS;
            while (System.nanoTime() - end < 0) {
                turn();
                long due = issueAllDue(perSecond, end + Math.min(0, System.nanoTime() - end));
                LockSupport.parkNanos(Math.min(NAP_NANOS, due - System.nanoTime()));
            }
            issueAllDue(perSecond, end);
            if (!until.continues(second)) {
                break;
            }
        }
        long end = System.nanoTime() + DRAIN_NANOS;
        while (unanswered > 0) {
            turn();
            LockSupport.parkNanos(NAP_NANOS);
            if (System.nanoTime() - end > 0) {
                throw new IOException(unanswered + " paced writes were not answered for "
                        + TimeUnit.NANOSECONDS.toSeconds(DRAIN_NANOS) + " s");
            }
        }
    }

    /** Sends all writes that were due before this moment. Returns the time of the next one. */
    private long issueAllDue(int perSecond, long moment) throws IOException {
        long due = begin + sent * SECOND_NANOS / perSecond;
        while (due - moment < 0) {
            issue(due);
            due = begin + sent * SECOND_NANOS / perSecond;
        }
        return due;
    }

    private void issue(long due) throws IOException {
        LoadConnection connection = connections.get(sent % connections.size());
        if (connection.outstanding() == MAX_OUTSTANDING) {
            throw new IOException("the server is " + MAX_OUTSTANDING + " writes behind on one connection");
        }
        connection.setData(paths.apply(sent), LargeTree.data(sent));
        connection.sent(due);
        sent++;
        unanswered++;
        flush(connection);
    }

    private void turn() throws IOException {
        if (Thread.interrupted()) {
            throw new InterruptedIOException("interrupted under paced load");
        }
        selector.selectNow();
        for (SelectionKey key : selector.selectedKeys()) {
            LoadConnection connection = (LoadConnection) key.attachment();
            if (key.isReadable()) {
                connection.read(this::onReply);
            }
            flush(connection);
        }
        selector.selectedKeys().clear();
    }

    /** Adds the latency to the second in which the write was due. */
    private void onReply(LoadConnection connection, long latencyNanos) {
        unanswered--;
        long due = System.nanoTime() - latencyNanos;
        int second = (int) Math.min(Math.max(0, (due - begin) / SECOND_NANOS), seconds.size() - 1);
        seconds.get(second).recordValue(Math.min(latencyNanos, MAX_NANOS));
    }

    private void flush(LoadConnection connection) throws IOException {
        SelectionKey key = connection.channel().keyFor(selector);
        int interest = connection.flush() ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE;
        if (key != null && key.interestOps() != interest) {
            key.interestOps(interest);
        }
    }
}
