package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.testkit.Wire;

/** Reads both formats of {@code /metrics} with {@code promtool}, and with the parsers of Prometheus's Python client. */
@Tag("full")
final class MetricsParsersTest extends ServersTestCase {
    private static final String LIST_SERIES = """
            import importlib, sys
            parser = importlib.import_module("prometheus_client." + sys.argv[1])
            for family in parser.text_string_to_metric_families(sys.stdin.read()):
                for sample in family.samples:
                    print(sample.name, sorted(sample.labels.items()))
            """;

    @ParameterizedTest
    @ValueSource(strings = {"3.9", "3.10"})
    void parsersSeeEachSeriesOnce(String defaults) throws Exception {
        String promtool = Promtool.assumeInstalled().toString();
        assumeThat(Path.of("/usr/lib/python3/dist-packages/prometheus_client"))
                .as("install the package python3-prometheus-client")
                .exists();
        Server server = alone(SUPER + "admin.enableServer=true\nsynod.defaults=" + defaults + "\n");
        try (Wire wire = session(server)) {
            writeWithQuota(wire, "/app");
        }
        awaitLine(server, "quota_count_usage_per_namespace{");
        String plain = scrape(server);
        String open = get(ports(server).adminPort(), "/metrics", "application/openmetrics-text")
                .split("\r\n\r\n", 2)[1];

        List<String> ofPlain = seriesInPython("parser", plain);
        List<String> ofOpen = seriesInPython("openmetrics.parser", open);
        if (defaults.equals("3.10")) {
            assertThat(List.of(ofPlain, ofOpen))
                    .allSatisfy(series -> assertThat(series)
                            .contains("connection_request_count []", "connection_request_count_total []"));
        }

        // 3 means that a name violates a convention, as many of ZooKeeper's do.
        assertThat(run(plain, Set.of(0, 3), promtool, "check", "metrics")).doesNotContain("error while", "synod_");
        // Only the import reads OpenMetrics, and it needs timestamps. Its last columns are the series and the size.
        Path stamped = Files.writeString(folder.resolve("stamped.txt"), open.replaceAll("(?m)^[^#].*", "$0 1"));
        String blocks = folder.resolve("blocks").toString();
        assertThat(run(
                        "",
                        Set.of(0),
                        promtool,
                        "tsdb",
                        "create-blocks-from",
                        "openmetrics",
                        stamped.toString(),
                        blocks))
                .containsPattern(" " + ofOpen.size() + " +\\d+\\s*$");
    }

    private List<String> seriesInPython(String parser, String text) throws IOException, InterruptedException {
        List<String> series = run(text, Set.of(0), "/usr/bin/python3", "-c", LIST_SERIES, parser)
                .lines()
                .toList();
        assertThat(series)
                .as(parser)
                .doesNotHaveDuplicates()
                .hasSameSizeAs(
                        text.lines().filter(line -> !line.startsWith("#")).toList());
        return series;
    }

    private String run(String input, Set<Integer> exitCodes, String... command)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectInput(
                        Files.writeString(folder.resolve("input.txt"), input).toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isIn(exitCodes);
        return output;
    }
}
