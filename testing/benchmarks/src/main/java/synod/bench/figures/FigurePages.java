package synod.bench.figures;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The files that show the figures. In a page, only the text between two marks changes. */
final class FigurePages {
    static final String README = "README.md";
    static final String PAGE = "docs/reference/benchmarks.md";
    static final String CHART = "docs/reference/benchmarks/figures.svg";

    private static final String BEGIN = "<!-- bench figures: ";
    private static final String END = "<!-- bench figures end -->";

    private final Map<String, String> texts = new LinkedHashMap<>();

    private FigurePages() {}

    /**
     * Reads the pages below a root folder, and puts the figures into them. No file changes.
     *
     * @throws IllegalArgumentException if a page lacks a mark
     */
    static FigurePages fill(Path home, FigureTables tables) throws IOException {
        FigurePages pages = new FigurePages();
        pages.texts.put(README, withBlocks(home.resolve(README), tables.readme(), tables));
        pages.texts.put(PAGE, withBlocks(home.resolve(PAGE), tables.page(), tables));
        if (tables.renewsSharedBlocks()) {
            pages.texts.put(CHART, tables.chart());
        }
        return pages;
    }

    List<String> names() {
        return List.copyOf(texts.keySet());
    }

    /** Writes the files below a root folder. */
    void writeTo(Path root) throws IOException {
        Files.createDirectories(root.resolve(CHART).getParent());
        for (Map.Entry<String, String> each : texts.entrySet()) {
            Files.writeString(root.resolve(each.getKey()), each.getValue());
        }
    }

    private static String withBlocks(Path page, Map<String, String> blocks, FigureTables tables) throws IOException {
        String text = Files.readString(page);
        for (Map.Entry<String, String> block : blocks.entrySet()) {
            String mark = BEGIN + block.getKey() + " -->";
            int begin = text.indexOf(mark);
            int end = text.indexOf(END, begin);
            if (begin < 0 || end < 0 || text.lastIndexOf(BEGIN, end) != begin) {
                throw new IllegalArgumentException(page + " needs the line " + mark + ", and then " + END);
            }
            if (tables.renews(block.getKey())) {
                // Without an empty line, Markdown takes a mark for a part of the table.
                text = text.substring(0, begin) + mark + "\n\n" + block.getValue() + "\n" + text.substring(end);
            }
        }
        return text;
    }
}
