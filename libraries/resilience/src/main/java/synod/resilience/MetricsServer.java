package synod.resilience;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * HTTP server for the metrics of all commands. {@code GET /hystrix.stream} returns the metrics stream of Hystrix, which the
 * Hystrix dashboard and Turbine read.
 *
 * <p>Each event also has an object {@code synod} with the state of the breaker, the time until the next probe, the limit, hedges,
 * retries and the retry budget. The dashboards do not escape names. So the stream replaces the special characters of HTML by their
 * full-width forms, and has the exact name in that object.
 *
 * <p>At most five clients can read the stream. A client that blocks it for 5 seconds loses its connection.
 */
public final class MetricsServer implements AutoCloseable {
    private static final int MAX_READERS = 5;
    private static final long DEFAULT_DELAY_MILLIS = 500;
    private static final long MIN_DELAY_MILLIS = 100;
    private static final long MAX_DELAY_MILLIS = 5_000;
    private static final long MAX_WRITE_SECONDS = 5;
    private static final Pattern DELAY = Pattern.compile("(?:^|&)delay=(\\d{1,6})(?:&|$)");

    private final HystrixEvents events;
    private final HttpServer server;
    private final ExecutorService threads;
    private final Environment environment;
    private final AtomicInteger readers = new AtomicInteger();

    private MetricsServer(Commands commands, HttpServer server, Environment environment) {
        this.events = new HystrixEvents(commands);
        this.environment = environment;
        this.server = server;
        // One more thread than readers, so that a refused reader gets its answer.
        this.threads = new ThreadPoolExecutor(
                0,
                2 * MAX_READERS,
                10,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                new PoolThreads("resilience-metrics"));
    }

    /** Starts a server. With port 0 the system chooses one. The stream contains no data of calls, only names and counts. */
    public static MetricsServer start(Commands commands, InetSocketAddress address) throws IOException {
        return start(commands, address, Environment.system());
    }

    /** Starts a server that measures the time limit for its writes with this clock. */
    static MetricsServer start(Commands commands, InetSocketAddress address, Environment clock) throws IOException {
        MetricsServer metrics = new MetricsServer(commands, HttpServer.create(address, 0), clock);
        metrics.server.createContext("/hystrix.stream", metrics::stream);
        metrics.server.setExecutor(metrics.threads);
        metrics.server.start();
        return metrics;
    }

    /** Returns the address at which the server listens. */
    public InetSocketAddress address() {
        return server.getAddress();
    }

    private void stream(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (readers.incrementAndGet() > MAX_READERS) {
                exchange.sendResponseHeaders(503, -1);
                return;
            }
            exchange.getResponseHeaders().set("Content-Type", "text/event-stream;charset=UTF-8");
            exchange.getResponseHeaders().set("Cache-Control", "no-cache, no-store, max-age=0, must-revalidate");
            exchange.getResponseHeaders().set("Pragma", "no-cache");
            exchange.sendResponseHeaders(200, 0);
            long delay = delayMillis(exchange.getRequestURI().getRawQuery());
            while (!threads.isShutdown()) {
                write(exchange, chunk());
                if (threads.awaitTermination(delay, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            // The server closes.
            Thread.currentThread().interrupt();
        } finally {
            readers.decrementAndGet();
        }
    }

    private byte[] chunk() {
        StringBuilder text = new StringBuilder("ping: \n\n");
        for (String event : events.current(System.currentTimeMillis())) {
            text.append("data: ").append(event).append("\n\n");
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Writes a chunk. A reader that does not read it in time loses its connection. */
    private void write(HttpExchange exchange, byte[] chunk) throws IOException {
        // An interrupt closes the socket. To close the exchange would wait for the blocked write.
        Runnable timer =
                environment.schedule(TimeUnit.SECONDS.toNanos(MAX_WRITE_SECONDS), Thread.currentThread()::interrupt);
        try {
            OutputStream body = exchange.getResponseBody();
            body.write(chunk);
            body.flush();
        } finally {
            timer.run();
        }
    }

    private static long delayMillis(String query) {
        Matcher delay = DELAY.matcher(query == null ? "" : query);
        return delay.find()
                ? Math.min(MAX_DELAY_MILLIS, Math.max(MIN_DELAY_MILLIS, Long.parseLong(delay.group(1))))
                : DEFAULT_DELAY_MILLIS;
    }

    /** Stops the server and ends all streams. */
    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }
}
