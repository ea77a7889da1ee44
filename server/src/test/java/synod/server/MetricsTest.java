package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.gateway.Wire;
import synod.metrics.Metric;
import synod.metrics.MetricNames;
import synod.runtime.Endings;
import synod.runtime.HostEnvironment;

/** Tests of {@code /metrics} and {@code /health} against running servers. */
@Timeout(180)
final class MetricsTest {
    private static final String OPEN_METRICS =
            "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5";
    private static final Pattern SAMPLE = Pattern.compile(
            "([a-z_0-9]+)(\\{[a-z_]+=\"[^\"\\n]*\"(,[a-z_]+=\"[^\"\\n]*\")*\\})? (NaN|[+-]Inf|-?[0-9.]+(E-?[0-9]+)?)");

    @TempDir
    Path folder;

    private final Endings endings = new Endings();
    private final List<Server> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        for (Server server : servers) {
            server.close();
        }
        assertThat(endings.isEmpty()).isTrue();
    }

    private Server start(String text) throws IOException {
        ServerConfiguration configuration = ZooConfig.parse(
                "clientPort=0\nclientPortAddress=127.0.0.1\nadmin.serverPort=0\nadmin.serverAddress=127.0.0.1\n" + text,
                "test",
                new TreeMap<>(),
                DataFolder::readMyId);
        Server server = Server.start(configuration, endings, HostEnvironment.real());
        servers.add(server);
        return server;
    }

    private Server alone(String more) throws IOException {
        Server server = start("dataDir=" + folder + "\n" + more);
        await(server::isServing);
        return server;
    }

    private static void await(BooleanSupplier condition) {
        long until = System.nanoTime() + 60_000_000_000L;
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(until);
            Thread.onSpinWait();
        }
    }

    private static String get(int port, String path, String accept) {
        try (Wire wire = new Wire(port)) {
            wire.send(("GET " + path + " HTTP/1.1\r\nHost: here\r\nAccept: " + accept + "\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            return wire.rest();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException("no answer from port " + port, e);
        }
    }

    private static HttpPorts ports(Server server) {
        HttpPorts ports = server.http();
        if (ports == null) {
            throw new AssertionError("the server has no HTTP port");
        }
        return ports;
    }

    private static String scrape(Server server) {
        HttpPorts ports = ports(server);
        String answer = get(ports.adminPort(), "/metrics", "*/*");
        assertThat(answer).startsWith("HTTP/1.1 200 OK");
        return answer.substring(answer.indexOf("\r\n\r\n") + 4);
    }

    /** Waits until a scrape has this text. */
    private static void awaitLine(Server server, String part) {
        long until = System.nanoTime() + 60_000_000_000L;
        String text = scrape(server);
        while (!text.contains(part)) {
            if (System.nanoTime() - until > 0) {
                assertThat(text).contains(part);
            }
            text = scrape(server);
        }
    }

    /** Returns the names of all samples. */
    private static Set<String> samples(String text) {
        Set<String> names = new HashSet<>();
        for (String line : text.split("\n", -1)) {
            if (!line.isEmpty() && !line.startsWith("#")) {
                Matcher sample = SAMPLE.matcher(line);
                assertThat(sample.matches()).as(line).isTrue();
                names.add(sample.group(1));
            }
        }
        return names;
    }

    /** Returns the metrics that are announced with their type. */
    private static Set<String> metrics(String text) {
        Set<String> names = new TreeSet<>();
        Matcher types = Pattern.compile("(?m)^# TYPE ([a-z_0-9]+) [a-z]+$").matcher(text);
        while (types.find()) {
            names.add(types.group(1));
        }
        return names;
    }

    /** Starts three servers and waits until they serve clients and have published that. */
    private List<Server> ensemble() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        StringBuilder lines = new StringBuilder("synod.heartbeatMillis=300\nsynod.electionTimeoutMillis=3000\n");
        for (int number = 1; number <= 3; number++) {
            ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            sockets.add(socket);
            lines.append("server." + number + "=127.0.0.1:" + socket.getLocalPort() + ":1\n");
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        List<Server> three = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            Path home = Files.createDirectories(folder.resolve(Integer.toString(number)));
            Files.writeString(home.resolve("myid"), Integer.toString(number));
            three.add(start("audit.enable=true\nsynod.audit.file=" + home + "/audit\nsynod.backup.dir=" + home
                    + "/backups\nsnapCount=20\ndataDir=" + home + "\n" + lines));
        }
        for (Server server : three) {
            awaitLine(server, "\nsynod_ready 1\n");
        }
        return three;
    }

    /** Opens a session and creates a znode with a quota, so that every metric has a reason to exist. */
    private static void useAll(Server server) throws IOException {
        try (Wire wire = new Wire(server.clientPort())) {
            wire.frame(ByteBuffer.allocate(45).putInt(12, 10_000).array());
            wire.frame();
            String quota = "/zookeeper/quota/app";
            for (String path : List.of("/app", quota, quota + "/zookeeper_limits", quota + "/zookeeper_stats")) {
                wire.frame(create(path, "count=10,bytes=1000"));
                assertThat(ByteBuffer.wrap(wire.frame()).getInt(12)).as(path).isZero();
            }
            for (int i = 0; i < 100; i++) {
                wire.frame(create("/n" + i, ""));
                wire.frame();
            }
        }
    }

    private static byte[] create(String path, String data) {
        byte[] name = path.getBytes(StandardCharsets.US_ASCII);
        byte[] content = data.getBytes(StandardCharsets.US_ASCII);
        ByteBuffer out = ByteBuffer.allocate(49 + name.length + content.length);
        out.putInt(1).putInt(1).putInt(name.length).put(name);
        out.putInt(content.length).put(content);
        out.putInt(1).putInt(31).putInt(5).put("world".getBytes(StandardCharsets.US_ASCII));
        out.putInt(6).put("anyone".getBytes(StandardCharsets.US_ASCII)).putInt(0);
        return out.array();
    }

    /** Item 34: all names exist, and figures of a leader only there. Item 40: rules and dashboard use no others. */
    @Test
    void ensembleExposesEveryMetricOfTableRulesAndDashboard() throws IOException {
        List<Server> three = ensemble();
        useAll(three.get(0));
        for (Server server : three) {
            awaitLine(server, "synod_snapshot_age_seconds ");
            awaitLine(server, "synod_backup_last_success_seconds ");
            awaitLine(server, "quota_count_usage_per_namespace{key=\"app\"} 1\n");
        }
        Set<String> metrics = new TreeSet<>();
        Set<String> samples = new HashSet<>();
        int leaders = 0;
        for (Server server : three) {
            String text = scrape(server);
            metrics.addAll(metrics(text));
            samples.addAll(samples(text));
            boolean leads = text.contains("synod_role{role=\"leader\"} 1");
            leaders += leads ? 1 : 0;
            for (String name : List.of("leader_uptime", "learners", "synced_followers", "synod_failures_tolerated")) {
                assertThat(metrics(text).contains(name)).as(name).isEqualTo(leads);
            }
            assertThat(text).contains("\nquorum_size 3\n", "\nznode_count ");
            if (leads) {
                assertThat(text).contains("\nsynod_failures_tolerated 1\n", "\nsynced_followers 2\n");
            }
        }
        assertThat(leaders).isEqualTo(1);
        assertThat(backups()).as("item 65: all servers know of the backup").isPositive();
        assertThat(metrics)
                .containsExactlyInAnyOrderElementsOf(
                        MetricNames.all().stream().map(Metric::name).toList());
        assertThat(samples)
                .containsAll(used("deploy/prometheus/synod-rules.yaml", "(?m)^ *(?:expr:|and|/|>|sum|hist).*$"));
        assertThat(samples).containsAll(used("deploy/grafana/synod.json", "\"(?:expr|definition)\": \".*\""));
    }

    private int backups() throws IOException {
        int count = 0;
        for (int number = 1; number <= 3; number++) {
            Path own = folder.resolve(number + "/backups");
            try (Stream<Path> files = Files.list(own)) {
                count += (int) files.filter(file -> file.toString().endsWith(".backup"))
                        .count();
            }
        }
        return count;
    }

    private static String read(String file) throws IOException {
        return Files.readString(Path.of("..").resolve(file));
    }

    /** Returns the names of metrics in the lines that match a pattern. */
    private static Set<String> used(String file, String lines) throws IOException {
        Set<String> names = new TreeSet<>();
        Matcher line = Pattern.compile(lines).matcher(read(file));
        while (line.find()) {
            // Remove everything that is no metric: selectors, texts and lists of labels.
            String query = line.group()
                    .replaceAll("\\{[^}]*\\}", "")
                    .replaceAll("\\b(by|on) \\([^)]*\\)", "")
                    .replaceAll("label_values\\((\\w+), \\w+\\)", "$1");
            Matcher name = Pattern.compile("\\b[a-z]+(_[a-z]+)+\\b(?! ?\\()").matcher(query);
            while (name.find()) {
                names.add(name.group());
            }
        }
        assertThat(names).hasSizeGreaterThan(10).contains("synod_role");
        return names;
    }

    @Test
    void everyMetricIsInTheDocumentation() throws IOException {
        String page = read("docs/metrics.md");
        assertThat(MetricNames.all())
                .allSatisfy(metric -> assertThat(page)
                        .contains("| `" + metric.name() + "` | ")
                        .contains(" | " + metric.help() + " |"));
    }

    @Test
    void everyAlertSaysWhatToDo() throws IOException {
        String rules = read("deploy/prometheus/synod-rules.yaml");
        String page = read("docs/alerts.md").toLowerCase(java.util.Locale.ROOT);
        Matcher book = Pattern.compile("runbook_url: docs/alerts.md#(\\w+)").matcher(rules);
        int books = 0;
        while (book.find()) {
            assertThat(page).contains("\n## " + book.group(1) + "\n");
            books++;
        }
        assertThat(books).isEqualTo(rules.split("- alert: ", -1).length - 1).isPositive();
        String indented = rules.substring(rules.indexOf("groups:")).indent(2);
        assertThat(read("deploy/prometheus/synod-prometheusrule.yaml")).endsWith("spec:\n" + indented);
    }

    /** Item 36: the names are the same in both formats. */
    @Test
    void prometheusGetsOpenMetricsWithTheSameNames() throws IOException {
        Server server = alone("");
        awaitLine(server, "\nsynod_ready 1\n");
        HttpPorts ports = ports(server);
        String answer = get(ports.adminPort(), "/metrics", OPEN_METRICS);
        assertThat(answer)
                .contains("application/openmetrics-text; version=1.0.0")
                .endsWith("\n# EOF\n");
        String text = answer.substring(answer.indexOf("\r\n\r\n") + 4);
        assertThat(text).contains("# TYPE connection_drop_count unknown\n", "# TYPE synod_requests counter\n");
        assertThat(samples(text)).isEqualTo(samples(scrape(server)));
    }

    /** Items 36 and 40, with the tool of Prometheus. */
    @Test
    void promtoolAcceptsMetricsAndRules() throws IOException, InterruptedException {
        Path tool = Path.of(System.getProperty("synod.promtool", "/usr/bin/promtool"));
        assumeThat(tool).as("install the package prometheus").isExecutable();
        Server server = alone("");
        Path text = folder.resolve("metrics.txt");
        Files.writeString(text, scrape(server));
        Path output = folder.resolve("promtool.txt");
        int code = new ProcessBuilder(tool.toString(), "check", "metrics")
                .redirectInput(text.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .waitFor();
        // 3 means that a name violates a convention, as many of ZooKeeper's do.
        assertThat(code).as(Files.readString(output)).isIn(0, 3);
        assertThat(Files.readString(output)).doesNotContain("error while").doesNotContain("synod_");
        code = new ProcessBuilder(tool.toString(), "check", "rules", "../deploy/prometheus/synod-rules.yaml")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .waitFor();
        assertThat(code).as(Files.readString(output)).isZero();
    }

    /** Items 47 and 48: without a quorum a server is alive, but not ready. */
    @Test
    @Tag("full")
    void healthShowsLossOfTheQuorum() throws IOException {
        List<Server> three = ensemble();
        int port = ports(three.get(0)).adminPort();
        for (String path : List.of("/health/live", "/health/started", "/health/ready", "/ready", "/health/quorum")) {
            assertThat(get(port, path, "*/*"))
                    .as(path)
                    .startsWith("HTTP/1.1 200 ")
                    .contains("pass");
        }
        for (int i = 1; i < 3; i++) {
            three.get(i).close();
            servers.remove(three.get(i));
        }
        await(() -> get(port, "/health/ready", "*/*").startsWith("HTTP/1.1 503 "));
        await(() -> get(port, "/health/quorum", "*/*").contains("2 of 3 voters are silent: 2, 3"));
        assertThat(get(port, "/ready", "*/*")).startsWith("HTTP/1.1 503 ").contains("\"no-quorum\"");
        assertThat(get(port, "/health/live", "*/*")).startsWith("HTTP/1.1 200 ");
        assertThat(get(port, "/health/started", "*/*")).startsWith("HTTP/1.1 200 ");
    }

    /** Item 38. */
    @Test
    void separatePortOpensOnlyWithZooKeepersProvider() throws IOException {
        Server server = alone("""
                metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
                metricsProvider.httpPort=0
                metricsProvider.httpHost=127.0.0.1
                metricsProvider.exportJvmInfo=false
                """);
        HttpPorts ports = ports(server);
        awaitLine(server, "\nznode_count ");
        assertThat(get(ports.metricsPort(), "/metrics", "*/*"))
                .contains("\nznode_count ", "\nopen_file_descriptor_count ")
                .doesNotContain("jvm_memory");
        assertThat(get(ports.metricsPort(), "/commands/monitor", "*/*")).startsWith("HTTP/1.1 404 ");
        assertThat(scrape(server)).contains("jvm_memory");
        server.close();
        servers.remove(server);
        HttpPorts without = ports(alone("metricsProvider.httpPort=0\n"));
        assertThat(without.metricsPort()).isEqualTo(-1);
    }

    /** Item 43: prints the mean processor time of 1,000 scrapes. */
    @Test
    @Tag("full")
    void scrapeCostsLittleAndNothingOfTheEventLoop() throws IOException {
        Server server = alone("");
        for (int i = 0; i < 200; i++) {
            scrape(server);
        }
        long http = cpuNanos("synod-http");
        long loop = cpuNanos("synod-loop");
        long began = System.nanoTime();
        int count = 1_000;
        for (int i = 0; i < count; i++) {
            scrape(server);
        }
        double seconds = (System.nanoTime() - began) / 1e9;
        double httpMillis = (cpuNanos("synod-http") - http) / 1e6 / count;
        double loopMillis = (cpuNanos("synod-loop") - loop) / 1e6;
        System.out.printf(
                java.util.Locale.ROOT,
                "one scrape: %.3f ms of processor time; the event loop used %.1f ms in %.1f s%n",
                httpMillis,
                loopMillis,
                seconds);

        // The loop has its own work: it publishes its state every second, whether or not there are scrapes.
        assertThat(loopMillis / count).as("the HTTP thread does the work").isLessThan(httpMillis / 2);
    }

    private static long cpuNanos(String thread) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long sum = 0;
        for (ThreadInfo info : threads.getThreadInfo(threads.getAllThreadIds(), 0)) {
            if (info != null && info.getThreadName().equals(thread)) {
                sum += threads.getThreadCpuTime(info.getThreadId());
            }
        }
        assertThat(sum).as(thread).isPositive();
        return sum;
    }
}
