package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Test of the alert rules that the tool of Prometheus runs, with one sample of each series per minute. */
final class Promtool {
    static final Path RULES =
            Path.of("../../deploy/prometheus/synod-rules.yaml").toAbsolutePath();

    private final StringBuilder text = new StringBuilder("rule_files: ['" + RULES + "']\ntests:\n");

    /** Returns the program, or skips the test. */
    static Path assumeInstalled() {
        Path tool = Path.of(System.getProperty("synod.promtool", "/usr/bin/promtool"));
        assumeThat(tool).as("install the package prometheus").isExecutable();
        return tool;
    }

    /** Adds the labels that Prometheus gives the series of a server. */
    static String ofServer(String series, int server) {
        String labels = "{job=\"synod\",instance=\"" + server + "\"";
        return series.contains("{") ? series.replaceFirst("\\{", labels + ",") : series + labels + "}";
    }

    /**
     * Requires that exactly these alerts fire at any time.
     *
     * @param series the values of each series, in the notation of promtool
     */
    void expect(Map<String, String> series, int minutes, List<String> alerts) {
        text.append("- name: '" + alerts + "'\n  interval: 1m\n  input_series:\n");
        series.forEach((name, values) -> text.append("  - {series: '" + name + "', values: '" + values + "'}\n"));
        text.append("  promql_expr_test:\n  - eval_time: " + minutes + "m\n");
        text.append("    expr: group by (alertname) (max_over_time(ALERTS{alertstate=\"firing\"}[1d]))\n");
        text.append("    exp_samples:\n");
        alerts.forEach(alert -> text.append("    - {labels: '{alertname=\"" + alert + "\"}', value: 1}\n"));
    }

    /** Checks all expectations. */
    void run(Path folder) throws IOException, InterruptedException {
        Path test = Files.writeString(folder.resolve("alerts.yaml"), text);
        Process tool = new ProcessBuilder(assumeInstalled().toString(), "test", "rules", test.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(tool.waitFor()).as(output).isZero();
    }
}
