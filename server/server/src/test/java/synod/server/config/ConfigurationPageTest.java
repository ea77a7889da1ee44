package synod.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import synod.server.Features;
import synod.testkit.GeneratedTable;

/**
 * Generates the defaults and meanings in {@code docs/reference/configuration.md} from the declared keys. The page decides where the
 * row of a key stands, and which of its words are links.
 */
final class ConfigurationPageTest {
    private static final String FILE = "docs/reference/configuration.md";
    private static final Pattern TABLE = Pattern.compile("(?s)<!-- generated: (\\w+) -->(.*?)<!-- generated end -->");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| (`([^`=]+)[^|]*) \\| ([^|]*) \\| (.*) \\|$");
    private static final Pattern LINK = Pattern.compile("\\[([^]]+)]\\([^)]+\\)");

    private record Row(String fallback, String meaning) {}

    private final KnownKeys known = Features.ALL.parser().knownKeys();

    private static String page() throws IOException {
        return Files.readString(Path.of("../..", FILE));
    }

    /** A key of TLS that exists for clients and for servers has one row, without the prefix. */
    private String rowName(Key<?> key) {
        String rest = key.name().replaceFirst("^ssl\\.(quorum\\.)?", "");
        boolean isOfBoth =
                known.supported().stream().anyMatch(other -> other.name().equals("ssl." + rest));
        return key.name().startsWith("ssl.") && isOfBoth ? rest : key.name();
    }

    private List<String> declared(MatchResult row) {
        Key<?> key = known.supported().stream()
                .filter(each -> rowName(each).equals(row.group(2)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no key has the name " + row.group(2)));
        String meaning = key.description();
        if (LINK.matcher(row.group(4)).replaceAll("$1").equals(meaning)) {
            meaning = row.group(4);
        } else {
            for (MatchResult link : LINK.matcher(row.group(4)).results().toList()) {
                meaning = meaning.replaceFirst(Pattern.quote(link.group(1)), Matcher.quoteReplacement(link.group()));
            }
        }
        // A unit may follow the default.
        boolean hasDefault = (row.group(3).replace("`", "") + " ").startsWith(key.defaultText() + " ");
        return List.of(row.group(1), hasDefault ? row.group(3) : key.defaultText(), meaning);
    }

    /** Checks or writes the tables, and returns their rows. */
    private Map<String, Row> generatedRows() throws IOException {
        Map<String, Row> rows = new TreeMap<>();
        for (MatchResult block : TABLE.matcher(page()).results().toList()) {
            GeneratedTable table = new GeneratedTable("Setting", "Default", "Meaning");
            for (MatchResult row : ROW.matcher(block.group(2)).results().toList()) {
                List<String> cells = declared(row);
                table.add(cells);
                Row plain = new Row(
                        cells.get(1).replace("`", ""),
                        LINK.matcher(cells.get(2)).replaceAll("$1"));
                assertThat(rows.put(row.group(2), plain))
                        .as("second row of %s", row.group(2))
                        .isNull();
            }
            table.check(FILE, block.group(1));
        }
        return rows;
    }

    @Test
    void everyKeyHasARowWithItsDefaultAndDescription() throws IOException {
        Map<String, Row> rows = generatedRows();
        assertThat(known.supported()).hasSizeGreaterThan(100).allSatisfy(key -> {
            Row row = rows.getOrDefault(rowName(key), new Row("no row", "no row"));
            assertThat(row.fallback() + " ").as("default of %s", key).startsWith(key.defaultText() + " ");
            assertThat(row.meaning()).as("meaning of %s", key).isEqualTo(key.description());
        });
    }

    @Test
    void everyOwnKeyInTheTextExists() throws IOException {
        assertThat(Pattern.compile("`(synod\\.[\\w.]*\\w)[`=]")
                        .matcher(page())
                        .results()
                        .map(match -> match.group(1)))
                .isNotEmpty()
                .allMatch(known::contains);
    }
}
