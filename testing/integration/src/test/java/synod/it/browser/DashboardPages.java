package synod.it.browser;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Serves the pages of both Hystrix dashboards from their archives, and passes on a metrics stream as their proxies do. */
final class DashboardPages implements AutoCloseable {
    static final String ORIGINAL = "/monitor/monitor.html";
    static final String SPRING = "/hystrix/monitor.html";

    /** The original page loads a library from an outside host. It needs these two functions of it. */
    private static final String UNDERSCORE =
            "window._ = { map: (list, f) => list.map(f)," + " reduce: (list, f, start) => list.reduce(f, start) };";

    private static final Path ARCHIVES = Path.of("..", "third-party", "hystrix-dashboard", "target", "lib");
    private static final String ORIGINAL_WAR = "hystrix-dashboard-1.5.18.war";
    private static final String SPRING_JAR = "spring-cloud-netflix-hystrix-dashboard-2.2.10.RELEASE.jar";

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private final URI metrics;

    DashboardPages(int metricsPort) throws IOException {
        metrics = URI.create("http://127.0.0.1:" + metricsPort + "/hystrix.stream");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", DashboardPages::serve);
        server.createContext("/proxy.stream", this::proxy);
        server.setExecutor(threads);
        server.start();
    }

    URI address(String page) {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + page + "?stream=synod&title=test");
    }

    private void proxy(HttpExchange exchange) throws IOException {
        try (exchange;
                InputStream stream = metrics.toURL().openStream()) {
            exchange.getResponseHeaders().set("Content-Type", "text/event-stream;charset=UTF-8");
            exchange.sendResponseHeaders(200, 0);
            byte[] part = new byte[8_192];
            for (int read = stream.read(part); read >= 0; read = stream.read(part)) {
                exchange.getResponseBody().write(part, 0, read);
                exchange.getResponseBody().flush();
            }
        }
    }

    private static void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            byte[] file = file(path);
            String type = path.endsWith(".css")
                    ? "text/css"
                    : Objects.requireNonNullElse(URLConnection.guessContentTypeFromName(path), "text/javascript");
            exchange.getResponseHeaders().set("Content-Type", type);
            exchange.sendResponseHeaders(file.length == 0 ? 404 : 200, file.length == 0 ? -1 : file.length);
            exchange.getResponseBody().write(file);
        }
    }

    private static byte[] file(String path) throws IOException {
        if (path.startsWith("/webjars/")) {
            String[] parts = path.split("/", -1);
            return read(parts[2] + "-" + parts[3] + ".jar", "META-INF/resources" + path);
        }
        return switch (path) {
            case "/underscore.js" -> UNDERSCORE.getBytes(StandardCharsets.UTF_8);
            case ORIGINAL ->
                new String(read(ORIGINAL_WAR, path.substring(1)), StandardCharsets.UTF_8)
                        .replaceFirst("//cdnjs[^\"]*", "/underscore.js")
                        .getBytes(StandardCharsets.UTF_8);
            // Spring fills only addresses into its template.
            case SPRING ->
                new String(read(SPRING_JAR, "templates/hystrix/monitor.ftlh"), StandardCharsets.UTF_8)
                        .replaceFirst("<#import[^>]*>", "")
                        .replaceAll("<@spring.url '([^']*)'/>", "$1")
                        .replace("${basePath}", SPRING)
                        .replace("${contextPath}", "")
                        .getBytes(StandardCharsets.UTF_8);
            default ->
                path.startsWith("/hystrix/")
                        ? read(SPRING_JAR, "static" + path)
                        : read(ORIGINAL_WAR, path.substring(1));
        };
    }

    /** Returns a file of an archive, or no bytes if it is missing. */
    private static byte[] read(String archive, String name) throws IOException {
        try (ZipFile files = new ZipFile(ARCHIVES.resolve(archive).toFile())) {
            ZipEntry entry = files.getEntry(name);
            return entry == null ? new byte[0] : files.getInputStream(entry).readAllBytes();
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
