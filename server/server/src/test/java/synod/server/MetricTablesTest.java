package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import synod.server.metrics.Metric;

/** Generates the tables of {@code docs/reference/metrics.md} from the declared metrics. {@code -Dsynod.rewrite=true} writes them. */
final class MetricTablesTest {
    private static final Path PAGE = Path.of("../../docs/reference/metrics.md");
    private static final String HEAD = "\n\n| Name | Type | Meaning |\n| --- | --- | --- |\n";
    private static final String END = "\n<!-- metrics end -->";

    private static String tableOf(Metric metric) {
        String name = metric.name();
        if (name.startsWith("synod_")) {
            return name.startsWith("synod_locks_") ? "locks" : "synod";
        }
        return name.startsWith("jvm_") || name.startsWith("process_") ? "java" : "zookeeper";
    }

    private static String row(Metric metric) {
        Metric.Type type = metric.type() == Metric.Type.ZOOKEEPER_COUNTER ? Metric.Type.COUNTER : metric.type();
        return "| `" + metric.name() + "` | " + type.name().toLowerCase(Locale.ROOT) + " | " + metric.help() + " |\n";
    }

    @Test
    void pageHasTheDeclaredMetrics() throws IOException {
        Map<String, String> tables = Features.ALL.metrics().stream()
                .collect(Collectors.toMap(MetricTablesTest::tableOf, MetricTablesTest::row, String::concat));
        String page = Files.readString(PAGE);
        for (Map.Entry<String, String> table : tables.entrySet()) {
            String mark = "<!-- metrics: " + table.getKey() + " -->";
            assertThat(page).containsSubsequence(mark, END);
            int begin = page.indexOf(mark) + mark.length();
            page = page.substring(0, begin) + HEAD + table.getValue() + page.substring(page.indexOf(END, begin));
        }
        if (Boolean.getBoolean("synod.rewrite")) {
            Files.writeString(PAGE, page);
        }
        assertThat(PAGE).as("-Dsynod.rewrite=true writes the tables again").hasContent(page);
        assertThat(page.lines().filter(line -> line.startsWith("| `")))
                .as("one row for each metric")
                .hasSameSizeAs(Features.ALL.metrics());
    }
}
