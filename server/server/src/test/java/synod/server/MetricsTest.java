package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.client.tls.StoreType;
import synod.server.metrics.Metric;
import synod.server.security.SelfMade;
import synod.testkit.Wire;

/** Tests of {@code /metrics} against running servers. */
final class MetricsTest extends ServersTestCase {
    private static final String OPEN_METRICS =
            "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5";
    private static final Pattern SAMPLE = Pattern.compile(
            "([a-z_0-9]+)(\\{[a-z_]+=\"[^\"\\n]*\"(,[a-z_]+=\"[^\"\\n]*\")*\\})? (NaN|[+-]Inf|-?[0-9.]+(E-?[0-9]+)?)");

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

    /** Starts three servers with all features that have metrics. */
    private List<Server> ensembleWithEverything() throws IOException, GeneralSecurityException {
        Path keys = SelfMade.of("CN=server").writeKeys(folder.resolve("keys.p12"), StoreType.PKCS12);
        return ensemble(
                SUPER + "audit.enable=true\nsynod.audit.file=HOME/audit\nsynod.backup.dir=HOME/backups\nsnapCount=20\n"
                        + "client.portUnification=true\nssl.clientAuth=none\nssl.keyStore.location=" + keys
                        + "\nssl.keyStore.password=" + SelfMade.SECRET + "\n");
    }

    /** Opens a session and creates a znode with a quota, so that every metric has a reason to exist. */
    private static void useAll(Server server) throws IOException {
        assertThat(getAsSuper(server, "/commands/mirror_add?name=a&from=127.0.0.1:1&include=/a"))
                .contains("\"error\" : null");
        try (Wire wire = session(server)) {
            writeWithQuota(wire, "/app");
            write(wire, "/zookeeper/quota/hard", "");
            write(wire, "/zookeeper/quota/hard/zookeeper_limits", "count=-1,bytes=-1=;countHardLimit=9");
            for (int i = 0; i < 100; i++) {
                wire.sendFrame(create("/n" + i, ""));
                wire.receiveFrame();
            }
        }
    }

    /** Item 34: all names exist, and figures of a leader only there. Item 40: rules and dashboard use no others. */
    @Test
    @Tag("full")
    void ensembleExposesEveryMetricOfTableRulesAndDashboard() throws Exception {
        List<Server> three = ensembleWithEverything();
        useAll(three.get(0));
        for (Server server : three) {
            awaitLine(server, "synod_snapshot_age_seconds ");
            awaitLine(server, "synod_peer_behind_seconds{");
            awaitLine(server, "synod_mirror_lag_seconds{");
            awaitLine(server, "synod_backup_last_success_seconds ");
            awaitLine(server, "quota_count_usage_per_namespace{key=\"app\"} 1\n");
            awaitLine(server, "synod_quota_hard_limit{");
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
                assertThat(text).contains("\nsynced_followers 2\n");
                // The last voter may still recover.
                awaitLine(server, "\nsynod_failures_tolerated 1\n");
            }
        }
        assertThat(leaders).isEqualTo(1);
        assertPublicNamesExistOrAreListed(metrics);
        assertThat(scrape(three.get(0)))
                .as("the certificate is valid for one day")
                .containsPattern("synod_certificate_expiry_seconds\\{store=\"client\"} 8\\d{4}\n");
        assertThat(backups()).as("item 65: all servers know of the backup").isPositive();
        assertThat(metrics)
                .containsExactlyInAnyOrderElementsOf(
                        Features.ALL.metrics().stream().map(Metric::name).toList());
        assertThat(samples)
                .containsAll(used("deploy/prometheus/synod-rules.yaml", "(?m)^ *(?:expr:|and|or|/|>|sum|hist).*$"));
        assertThat(samples).containsAll(used("deploy/grafana/synod.json", "\"(?:expr|definition)\": \".*\""));
    }

    /** Item 39: the documentation lists exactly those names of public dashboards and rules that find no data. */
    private static void assertPublicNamesExistOrAreListed(Set<String> metrics) throws IOException {
        String page = read("docs/reference/metrics.md");
        String listed = page.substring(page.indexOf("These metrics of ZooKeeper do not exist"), page.indexOf("\n## "));
        String absent = Pattern.compile("`([^`]+)`")
                .matcher(listed)
                .results()
                .map(name -> name.group(1).replace("...", ".*"))
                .collect(Collectors.joining("|"));
        List<String> asked = read("server/server/src/test/resources/public-metric-names.txt")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .flatMap(line -> Stream.of(line.split(" ", -1)))
                .toList();
        assertThat(asked)
                .hasSizeGreaterThan(100)
                .filteredOn(name -> metrics.contains(name) == name.matches(absent))
                .isEmpty();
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
        return Files.readString(Path.of("../..").resolve(file));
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
    void defaultsOfThreeTenAddItsNames() throws Exception {
        Server server = alone("synod.defaults=3.10\nadmin.enableServer=true\n");
        session(server).close();
        awaitLine(server, "\nop_count_create_session_total 1\n");

        String text = scrape(server);

        assertThat(text)
                .contains(
                        "\nconnection_request_count 1\n",
                        "\nconnection_request_count_total 1\n",
                        "\njvm_memory_used_bytes{area=\"heap\"} ")
                .doesNotContain("_total_total");
        assertThat(samples(text))
                .contains("sync_processor_request_queued_total", "jvm_memory_bytes_used", "op_count_total")
                .doesNotContain("znode_count_total");
    }

    @Test
    void everyAlertSaysWhatToDo() throws IOException {
        String rules = read("deploy/prometheus/synod-rules.yaml");
        String page = read("docs/operate/alerts.md").toLowerCase(java.util.Locale.ROOT);
        Matcher book =
                Pattern.compile("runbook_url: docs/operate/alerts.md#(\\w+)").matcher(rules);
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
        // The metrics of log shipping are published separately, and can come later.
        awaitLine(server, "\nsynod_change_log_links ");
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
    @Tag("full")
    void promtoolAcceptsMetricsAndRules() throws IOException, InterruptedException {
        Path tool = Promtool.assumeInstalled();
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
        code = new ProcessBuilder(tool.toString(), "check", "rules", "../../deploy/prometheus/synod-rules.yaml")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .waitFor();
        assertThat(code).as(Files.readString(output)).isZero();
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

    /** Items 42 and 44. */
    @Test
    @Tag("full")
    void manySessionsAndPathsNeedFewSeries() throws IOException {
        Server server = alone("tickTime=60000\nmaxClientCnxns=0\nsynod.flow=off\nsnapCount=10000000\n");
        try (Wire wire = session(server)) {
            for (int top = 0; top < 100; top++) {
                writeWithQuota(wire, "/quota" + top);
            }
            for (int top = 0; top < 1_000; top++) {
                wire.sendFrame(createThousand("/top" + top));
                wire.receiveFrame();
            }
        }
        for (int round = 0; round < 100; round++) {
            openHundredSessions(server);
        }
        awaitLine(server, "\nglobal_sessions 10001\n");
        String text = scrape(server);
        assertThat(text).contains("\nznode_count 1000405\n");
        // Each quota has series of its own, and TeamLoadTest checks their limit.
        List<String> series = text.lines()
                .filter(line -> !line.startsWith("#") && !line.startsWith("synod_quota_"))
                .toList();
        assertThat(series.size()).isLessThanOrEqualTo(2_000);
        assertThat(series).noneMatch(line -> line.contains("/") || line.contains("127.0.0.1") || line.contains("leaf"));
        assertThat(series)
                .filteredOn(line -> line.startsWith("quota_count_limit_per_namespace{key=\"quota"))
                .hasSize(64);
    }

    /** Returns a multi request for a znode and 999 children. */
    private static byte[] createThousand(String top) {
        ByteBuffer out = ByteBuffer.allocate(100_000).putInt(1).putInt(14);
        for (int i = 0; i < 1_000; i++) {
            byte[] one = create(i == 0 ? top : top + "/leaf" + i, "");
            out.putInt(1).put((byte) 0).putInt(-1).put(one, 8, one.length - 8);
        }
        out.putInt(-1).put((byte) 1).putInt(-1);
        return Arrays.copyOf(out.array(), out.position());
    }

    private static void openHundredSessions(Server server) throws IOException {
        List<Wire> wires = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort());
            // A reset frees the port at once.
            socket.setSoLinger(true, 0);
            wires.add(new Wire(socket));
            wires.get(i).sendFrame(Wire.greeting(Integer.MAX_VALUE));
        }
        for (Wire wire : wires) {
            wire.receiveFrame();
            wire.close();
        }
    }
}
