package synod.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import synod.server.Features;

/** Compares {@code docs/reference/configuration.md} with the declared keys. */
final class ConfigurationPageTest {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([^`=]+)[^|]*\\| ([^|]*) \\| (.*) \\|$");

    private record Row(String fallback, String meaning) {}

    private final KnownKeys known = Features.ALL.parser().knownKeys();
    private final String page;
    private final Map<String, Row> rows = new TreeMap<>();

    ConfigurationPageTest() throws IOException {
        page = Files.readString(Path.of("../../docs/reference/configuration.md"));
        ROW.matcher(page).results().forEach(row -> {
            String meaning = row.group(3).replaceAll("\\[([^]]+)]\\([^)]+\\)", "$1");
            assertThat(rows.put(row.group(1), new Row(row.group(2).replace("`", ""), meaning)))
                    .as("second row of %s", row.group(1))
                    .isNull();
        });
    }

    /** A key of TLS that exists for clients and for servers has one row, without the prefix. */
    private String rowName(Key<?> key) {
        String rest = key.name().replaceFirst("^ssl\\.(quorum\\.)?", "");
        boolean isOfBoth =
                known.supported().stream().anyMatch(other -> other.name().equals("ssl." + rest));
        return key.name().startsWith("ssl.") && isOfBoth ? rest : key.name();
    }

    @Test
    void everyKeyHasARowWithItsDefaultAndDescription() {
        assertThat(known.supported()).hasSizeGreaterThan(100).allSatisfy(key -> {
            Row row = rows.getOrDefault(rowName(key), new Row("no row", "no row"));
            // A unit may follow the default.
            assertThat(row.fallback() + " ").as("default of %s", key).startsWith(key.defaultText() + " ");
            assertThat(row.meaning()).as("meaning of %s", key).isEqualTo(key.description());
        });
    }

    @Test
    void everyRowHasAKey() {
        List<String> declared = known.supported().stream().map(this::rowName).toList();
        // The server ignores the classes in authProvider.N, but one of them enables a scheme.
        assertThat(rows.keySet()).filteredOn(name -> !declared.contains(name)).containsExactly("authProvider.N");
    }

    @Test
    void everyOwnKeyInTheTextExists() {
        assertThat(Pattern.compile("`(synod\\.[\\w.]*\\w)[`=]")
                        .matcher(page)
                        .results()
                        .map(match -> match.group(1)))
                .isNotEmpty()
                .allMatch(known::contains);
    }
}
