package synod.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/** A table of the manual that a test derives from the product. {@code -Dsynod.rewrite=true} writes it into its page. */
public final class GeneratedTable {
    private static final String END = "\n<!-- generated end -->";

    private final StringBuilder text = new StringBuilder("\n\n");

    /** Creates a table with these column titles. */
    public GeneratedTable(String... titles) {
        add(List.of(titles));
        add(Collections.nCopies(titles.length, "---"));
    }

    /** Adds a row. */
    public void add(List<String> cells) {
        cells.forEach(cell -> text.append(cell.isEmpty() ? "| " : "| " + cell.replace("|", "\\|") + " "));
        text.append("|\n");
    }

    /**
     * Requires that a page has this table after the comment {@code generated: NAME}.
     *
     * @param page the path below the root of the repository
     */
    public void check(String page, String name) throws IOException {
        Path file = Path.of("../..", page);
        String old = Files.readString(file);
        String mark = "<!-- generated: " + name + " -->";
        assertThat(old).as(page).containsSubsequence(mark, END);
        int begin = old.indexOf(mark) + mark.length();
        String expected = old.substring(0, begin) + text + old.substring(old.indexOf(END, begin));
        if (Boolean.getBoolean("synod.rewrite")) {
            Files.writeString(file, expected);
        }
        assertThat(file).as("-Dsynod.rewrite=true writes the table again").hasContent(expected);
    }
}
