package synod.playground.site;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds to the tables of one page what a phone and the search need. */
final class Tables {
    /** A row of a reference table that defines a name. The groups are its anchor, its first cell, and its other cells. */
    static final Pattern ENTRY = Pattern.compile("(?s)<tr id=\"([^\"]*)\">\\s*<td[^>]*>(.*?)</td>(.*?)</tr>");

    private static final Pattern TABLE = Pattern.compile("(?s)<table>.*?</table>");
    private static final Pattern HEAD = Pattern.compile("<th(?: [^>]*)?>(.*?)</th>");
    private static final Pattern CELL = Pattern.compile("<td(?=[ >])");
    private static final Pattern NAMED_ROW = Pattern.compile("<tr>(?=\\s*<td[^>]*><code>(.*?)</code>)");

    private Tables() {}

    /** Gives each cell the title of its column, because a phone shows the cells of a row below each other. */
    static String labelled(String html) {
        return TABLE.matcher(html).replaceAll(table -> Matcher.quoteReplacement(labelled(table)));
    }

    private static String labelled(MatchResult table) {
        List<String> titles = HEAD.matcher(table.group())
                .results()
                .map(head -> head.group(1).replaceAll("<[^>]*>", ""))
                .toList();
        StringBuilder html = new StringBuilder();
        Matcher cells = CELL.matcher(table.group());
        // The renderer gives each row as many cells as the head has.
        for (int cell = 0; cells.find(); cell++) {
            String title = titles.get(cell % titles.size());
            cells.appendReplacement(
                    html, title.isEmpty() ? "<td" : Matcher.quoteReplacement("<td data-column=\"" + title + "\""));
        }
        return cells.appendTail(html).toString();
    }

    /** Gives an anchor to each row that begins with a name. Its colon keeps it apart from those of the headings. */
    static String anchored(String html) {
        Map<String, Integer> counts = new HashMap<>();
        return NAMED_ROW.matcher(html).replaceAll(row -> {
            String name = row.group(1).replaceAll("&\\w+;|[^\\w.]+", "-");
            int count = counts.merge(name, 1, Integer::sum);
            return "<tr id=\"entry:" + name + (count == 1 ? "" : ":" + count) + "\">";
        });
    }
}
