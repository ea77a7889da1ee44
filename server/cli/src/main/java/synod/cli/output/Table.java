package synod.cli.output;

import java.util.ArrayList;
import java.util.List;

/** Table for a terminal. Each column is as wide as its longest cell. */
public final class Table {
    private static final int GAP = 2;

    private final List<List<String>> rows = new ArrayList<>();

    /** Creates a table with these headings. */
    public Table(String... headings) {
        rows.add(List.of(headings));
    }

    /** Adds a row. It may have more or fewer cells than there are headings. */
    public void add(List<?> cells) {
        rows.add(cells.stream().map(String::valueOf).toList());
    }

    /** Returns the headings and the rows, without blanks at their ends. */
    public List<String> lines() {
        int[] widths = new int[rows.stream().mapToInt(List::size).max().orElse(0)];
        for (List<String> row : rows) {
            for (int i = 0; i < row.size(); i++) {
                widths[i] = Math.max(widths[i], row.get(i).length() + GAP);
            }
        }
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.size(); i++) {
                line.append(row.get(i)).append(" ".repeat(widths[i] - row.get(i).length()));
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }

    /** Returns the lines, each with a line break. */
    public String text() {
        return String.join("\n", lines()) + "\n";
    }
}
