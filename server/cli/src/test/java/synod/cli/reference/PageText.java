package synod.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A page of the reference or a source file, or a part of one. A test fails if the part that it asks for is missing. */
record PageText(String text) {
    /** The rows of a table, by their first cell. */
    record Table(Map<String, List<PageText>> rows) {
        Set<String> keys() {
            return rows.keySet();
        }

        PageText cell(String key, int column) {
            assertThat(keys()).contains(key);
            return Objects.requireNonNull(rows.get(key)).get(column);
        }

        PageText column(int column) {
            return new PageText(String.join(
                    "\n", keys().stream().map(key -> cell(key, column).text).toList()));
        }
    }

    /** Reads a file below the root of the repository. */
    static PageText read(String file) {
        try {
            return new PageText(Files.readString(Path.of("../..", file)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the text between the first {@code start} and the next {@code end}. */
    PageText between(String start, String end) {
        assertThat(text.contains(start)).as("the page has: " + start).isTrue();
        String rest = text.substring(text.indexOf(start) + start.length());
        return new PageText(rest.contains(end) ? rest.substring(0, rest.indexOf(end)) : rest);
    }

    PageText section(String heading) {
        return between("\n## " + heading + "\n", "\n## ");
    }

    /** Returns the rest of the sentence with these words. Line breaks count as spaces. */
    PageText sentence(String start) {
        return new PageText(text.replaceAll("\\s+", " ")).between(start, ". ");
    }

    /** Returns the first table with this heading of its first column. */
    Table table(String heading) {
        Map<String, List<PageText>> rows = new LinkedHashMap<>();
        between("\n| " + heading + " |", "\n\n").text.lines().skip(2).forEach(line -> {
            List<PageText> cells = Stream.of(line.split("\\|", -1))
                    .skip(1)
                    .map(cell -> new PageText(cell.strip()))
                    .toList();
            rows.put(cells.get(0).text, cells);
        });
        return new Table(rows);
    }

    /** Returns the first group of each match. */
    List<String> all(String pattern) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** Returns the single words between backticks. Brackets have values and remarks, so their words do not count. */
    Set<String> names() {
        return new TreeSet<>(new PageText(text.replaceAll("\\([^)]*\\)", "")).all("`(\\w[\\w-]*)`"));
    }
}
