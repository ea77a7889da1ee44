package synod.it.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.resilience.AsyncCommand;
import synod.resilience.Command;
import synod.resilience.CommandException;
import synod.resilience.Commands;
import synod.resilience.MetricsServer;

/** Opens the metrics stream in the original Hystrix dashboard 1.5.18, which draws no tile for an incomplete event. */
@Tag("full")
final class HystrixDashboardIT {
    /** The page loads a library from an outside host. It needs these two functions of it. */
    private static final String UNDERSCORE =
            "window._ = { map: (list, f) => list.map(f)," + " reduce: (list, f, start) => list.reduce(f, start) };";

    private static final Path DASHBOARD =
            Path.of("..", "third-party", "hystrix-dashboard", "target", "lib", "hystrix-dashboard-1.5.18.war");

    private static final String TILE = "document.getElementById('CIRCUIT_%s_0')?.innerText ?? ''";

    @TempDir
    Path folder;

    /** Serves the files of the dashboard, and passes on the metrics stream as its proxy does. */
    private static void serve(HttpExchange exchange, ZipFile dashboard, URI metrics) throws IOException {
        String path = exchange.getRequestURI().getPath();
        try (exchange;
                OutputStream body = exchange.getResponseBody()) {
            if (path.equals("/proxy.stream")) {
                exchange.getResponseHeaders().set("Content-Type", "text/event-stream;charset=UTF-8");
                exchange.sendResponseHeaders(200, 0);
                try (InputStream stream = metrics.toURL().openStream()) {
                    byte[] part = new byte[8_192];
                    for (int read = stream.read(part); read >= 0; read = stream.read(part)) {
                        body.write(part, 0, read);
                        body.flush();
                    }
                }
                return;
            }
            ZipEntry entry = dashboard.getEntry(path.substring(1));
            byte[] file = new byte[0];
            if (path.equals("/underscore.js")) {
                file = UNDERSCORE.getBytes(StandardCharsets.UTF_8);
            } else if (entry != null) {
                file = dashboard.getInputStream(entry).readAllBytes();
            }
            if (path.endsWith("monitor.html")) {
                file = new String(file, StandardCharsets.UTF_8)
                        .replaceFirst("//cdnjs[^\"]*", "/underscore.js")
                        .getBytes(StandardCharsets.UTF_8);
            }
            String type = path.endsWith(".css")
                    ? "text/css"
                    : Objects.requireNonNullElse(URLConnection.guessContentTypeFromName(path), "text/javascript");
            exchange.getResponseHeaders().set("Content-Type", type);
            exchange.sendResponseHeaders(file.length == 0 ? 404 : 200, file.length == 0 ? -1 : file.length);
            body.write(file);
        }
    }

    private static void awaitTile(Browser browser, String name, String... texts) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() ->
                        assertThat(browser.value(TILE.formatted(name)).asText()).contains(texts));
    }

    @Test
    void r45_originalDashboardDrawsEachCommand() throws Exception {
        Commands commands = Commands.create();
        Command<String, String> closed =
                commands.<String, String>named("closed").calls(argument -> argument);
        Command<String, String> open = commands.<String, String>named("open").calls(argument -> {
            throw new IOException("connection lost");
        });
        Command<String, String> forced =
                commands.<String, String>named("forced").calls(argument -> argument);
        AsyncCommand<String, String> full = commands.<String, String>named("full")
                .timeout(Duration.ofHours(1))
                .maxConcurrent(1)
                .starts(argument -> new CompletableFuture<>());
        commands.<String, String>named("threads").onOwnThread().calls(argument -> argument);
        commands.<String, String>named("files.a/b-中文").calls(argument -> argument);
        Objects.requireNonNull(forced.breaker()).forceOpen();
        assertThat(full.start("x")).isNotDone();

        InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        ExecutorService threads = Executors.newCachedThreadPool();
        HttpServer pages = HttpServer.create(loopback, 0);
        try (MetricsServer metrics = MetricsServer.start(commands, loopback);
                ZipFile dashboard = new ZipFile(DASHBOARD.toFile());
                Browser browser = Browser.start(Files.createDirectories(folder.resolve("profile")))) {
            URI stream = URI.create("http://127.0.0.1:" + metrics.address().getPort() + "/hystrix.stream");
            pages.createContext("/", exchange -> serve(exchange, dashboard, stream));
            pages.setExecutor(threads);
            pages.start();
            browser.open(URI.create("http://127.0.0.1:" + pages.getAddress().getPort()
                    + "/monitor/monitor.html?stream=synod&title=test"));
            awaitTile(browser, "closed", "Closed");
            // The counters cover 10 seconds. Start the calls when the page is ready.
            for (int i = 0; i < 30; i++) {
                assertThat(closed.get("x")).isEqualTo("x");
                assertThat(full.start("x")).isCompletedExceptionally();
                try {
                    open.get("x");
                } catch (CommandException e) {
                    assertThat(e).hasMessageStartingWith("open: ");
                }
            }
            awaitTile(browser, "open", "Open", "100.0 %", "20", "10");
            awaitTile(browser, "full", "Closed", "30");
            awaitTile(browser, "forced", "Forced Open");
            awaitTile(browser, "files.a/b-中文", "files.a/b-中文", "Closed");
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(
                                    browser.value("document.getElementById('THREAD_POOL_threads_0')?.innerText ?? ''")
                                            .asText())
                            .contains("threads"));
        } finally {
            pages.stop(0);
            threads.shutdownNow();
        }
    }
}
