package synod.it.security.secrets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Records which reader has seen which secret, and judges that by the table in {@code SECURITY.md}. */
final class Sightings {
    private static final String SECTION = "## Who sees which secret";

    /** The cells of each kind of secret, by the title of their column. */
    private final Map<String, Map<String, String>> table = new TreeMap<>();

    /** The kind of secret for each spelling of a marker. */
    private final Map<String, String> spellings = new HashMap<>();

    private final Set<String> seen = new TreeSet<>();
    private final Set<String> readers = new TreeSet<>();
    private final Map<String, String> leaks = new TreeMap<>();

    Sightings() throws IOException {
        List<List<String>> rows = Files.readAllLines(Path.of("../../SECURITY.md")).stream()
                .dropWhile(line -> !line.equals(SECTION))
                .dropWhile(line -> !line.startsWith("| "))
                .takeWhile(line -> line.startsWith("| "))
                .map(line -> List.of(
                        line.substring(2, line.length() - 2).replace("`", "").split(" \\| ", -1)))
                .toList();
        for (List<String> row : rows.subList(2, rows.size())) {
            Map<String, String> cells = new TreeMap<>();
            for (int column = 1; column < row.size(); column++) {
                assertThat(row.get(column)).isIn("yes", "no");
                cells.put(rows.getFirst().get(column), row.get(column));
            }
            table.put(row.getFirst(), cells);
        }
    }

    /** Searches for this marker from now on, and returns it. The kind is a row of the table. */
    String plant(String kind, String marker) {
        plant(kind, marker.getBytes(ISO_8859_1));
        return marker;
    }

    void plant(String kind, byte[] marker) {
        assertThat(table).containsKey(kind);
        String text = new String(marker, ISO_8859_1);
        String numbers = Arrays.toString(marker);
        List<String> all = new ArrayList<>(List.of(
                text,
                URLEncoder.encode(text, ISO_8859_1),
                text.replace("/", "%2F"),
                HexFormat.of().formatHex(marker),
                HexFormat.of().withUpperCase().formatHex(marker),
                numbers.substring(1, numbers.length() - 1)));
        // Base64 encodes groups of three bytes, and the marker can begin anywhere in a group.
        for (int skipped = 0; skipped < 3; skipped++) {
            int end = marker.length - (marker.length - skipped) % 3;
            all.add(Base64.getEncoder().encodeToString(Arrays.copyOfRange(marker, skipped, end)));
        }
        all.forEach(spelling -> spellings.put(spelling, kind));
    }

    /** Searches what a reader, which is a column of the table, has got from a source. */
    void search(String reader, String source, byte[] bytes) {
        readers.add(reader);
        String text = new String(bytes, ISO_8859_1);
        spellings.forEach((spelling, kind) -> {
            int at = text.indexOf(spelling);
            if (at < 0) {
                return;
            }
            if ("yes".equals(Objects.requireNonNull(table.get(kind)).get(reader))) {
                seen.add(kind);
            } else {
                // One example for each endpoint or command keeps the report short.
                String around = text.substring(Math.max(0, at - 80), Math.min(text.length(), at + 60));
                leaks.putIfAbsent(
                        reader + ": " + kind + ", from " + source.replaceAll("\\?.*", ""), source + ": " + around);
            }
        });
    }

    /** Fails on a leak. It also fails if no reader has seen a secret that some may see, because the search could then be blind. */
    void assertTheTableHolds() {
        assertThat(leaks).as("the leaks").isEmpty();
        assertThat(Set.copyOf(spellings.values())).containsExactlyInAnyOrderElementsOf(table.keySet());
        table.forEach((kind, cells) -> {
            assertThat(readers).containsAll(cells.keySet());
            assertThat(seen.contains(kind)).as("some reader has seen %s", kind).isEqualTo(cells.containsValue("yes"));
        });
    }
}
