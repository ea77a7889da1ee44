package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the reference page for routes with the server. {@link MetricsTest} does that for the metrics. */
final class ReferencePagesTest {
    private static final Path PAGES = Path.of("../../docs/reference");

    private static List<String> matches(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void everyPathOfTheAdminPortIsDescribed() throws IOException {
        String page = Files.readString(PAGES.resolve("http-api.md"));
        assertThat(matches(
                        "\"(/[^\"]*?)/?\" : \\{",
                        RouteDescriptions.page("/commands", true).text()))
                .hasSizeGreaterThan(50)
                .filteredOn(path -> !path.startsWith("/commands/") && !page.contains(path))
                .isEmpty();
    }
}
