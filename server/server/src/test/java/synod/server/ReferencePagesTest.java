package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the reference pages for keys and routes with the server. {@link MetricsTest} does that for the metrics. */
final class ReferencePagesTest {
    private static final Path PAGES = Path.of("../../docs/reference");

    private final KnownKeys known = new KnownKeys();

    private static List<String> matches(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** The page has one row for the keys of TLS for clients and for servers, and shortens the keys of the throttle. */
    private static String pattern(String key) {
        String rest = key.replaceFirst("^(ssl\\.quorum\\.|ssl\\.|connection_throttle)", "");
        return "`(" + Pattern.quote(key) + "|" + Pattern.quote(rest) + ")[`=]";
    }

    @Test
    void everySupportedKeyHasARow() throws IOException {
        String candidates = Files.readString(Path.of("src/main/java/synod/server/KnownKeys.java"))
                + String.join("\n", KnownKeysTest.keys());
        List<String> supported = matches("([\\w.]+)", candidates).stream()
                .map(known::find)
                .filter(Objects::nonNull)
                .filter(KnownKeys.Key::isSupported)
                .map(KnownKeys.Key::name)
                .distinct()
                .toList();
        String rows =
                String.join(" ", matches("(?m)^\\| (`[^|]+)", Files.readString(PAGES.resolve("configuration.md"))));
        assertThat(supported)
                .hasSizeGreaterThan(100)
                .filteredOn(key -> !Pattern.compile(pattern(key)).matcher(rows).find())
                .isEmpty();
    }

    @Test
    void everyOwnKeyOfThePageExists() throws IOException {
        assertThat(matches("`(synod\\.[\\w.]*\\w)[`=]", Files.readString(PAGES.resolve("configuration.md"))))
                .isNotEmpty()
                .filteredOn(key -> known.find(key) == null)
                .isEmpty();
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
