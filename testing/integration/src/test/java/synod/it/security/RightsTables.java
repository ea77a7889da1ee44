package synod.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The tables of ports and routes in {@code docs/operate/security.md}. */
final class RightsTables {
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    private RightsTables() {}

    /** Returns the configuration keys of the ports. */
    static List<String> ports() throws IOException {
        return rows("Ports").stream().flatMap(row -> names(row.get(0)).stream()).toList();
    }

    /** Returns the cells of each route, such as {@code GET /commands/flow}, by the title of their column. */
    static Map<String, Map<String, String>> routes() throws IOException {
        List<List<String>> rows = rows("Routes");
        List<String> titles = rows.get(0);
        Map<String, Map<String, String>> routes = new TreeMap<>();
        for (List<String> row : rows.subList(2, rows.size())) {
            Map<String, String> cells = new TreeMap<>();
            for (int column = 1; column < titles.size(); column++) {
                assertThat(row.get(column)).isIn("yes", "open", "no");
                cells.put(titles.get(column).replace("`", ""), row.get(column));
            }
            for (String name : names(row.get(0))) {
                String path = name.contains("/") ? name : "/commands/" + name;
                assertThat(routes.put(path.startsWith("/") ? "GET " + path : path, cells))
                        .as("another row of %s", name)
                        .isNull();
            }
        }
        return routes;
    }

    private static List<String> names(String cell) {
        return CODE.matcher(cell).results().map(name -> name.group(1)).toList();
    }

    /** Returns the lines of the table in a section, with its head. */
    private static List<List<String>> rows(String section) throws IOException {
        List<List<String>> rows = new ArrayList<>();
        boolean isInSection = false;
        for (String line : Files.readAllLines(Path.of("../../docs/operate/security.md"))) {
            if (line.startsWith("## ")) {
                isInSection = line.equals("## " + section);
            } else if (isInSection && line.startsWith("| ")) {
                rows.add(List.of(line.substring(2, line.length() - 2).split(" \\| ", -1)));
            }
        }
        assertThat(rows).as("the table in the section %s", section).hasSizeGreaterThan(2);
        return rows;
    }
}
