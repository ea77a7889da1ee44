package synod.playground.site;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/**
 * A page of the manual as HTML.
 *
 * @param source the path of its Markdown file in the project
 */
record Article(String source, String html, List<Section> sections) {
    /** A heading, with the plain text up to the next one. */
    record Section(int level, String anchor, String heading, String text) {}

    private static final int ENTRY_LEVEL = 7;
    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());
    private static final Pattern HEADING = Pattern.compile("<h(\\d) id=\"([^\"]*)\">(.*?)</h\\1>");

    static Article of(String source, String markdown) {
        Node document = Parser.builder().extensions(EXTENSIONS).build().parse(markdown);
        document.accept(new ArticleLinks(source));
        boolean isCourse = source.equals(SitePaths.COURSE) || source.equals(SitePaths.CHINESE_COURSE);
        String html = HtmlRenderer.builder()
                .extensions(EXTENSIONS)
                .build()
                .render(document)
                .replace("<pre>", "<pre tabindex=\"0\">")
                .replace("<table>", "<div class=\"" + (isCourse ? "subjects" : "wide") + "\" tabindex=\"0\"><table>")
                .replace("</table>", "</table></div>");
        String finished = Tables.labelled(source.startsWith(SitePaths.REFERENCE) ? Tables.anchored(html) : html);
        return new Article(
                source, finished, sectionsOf(Tables.ENTRY.matcher(finished).replaceAll("")));
    }

    /** Returns the rows of reference tables, which the sections leave out. In a long section, the search would rank them last. */
    List<Section> entries() {
        return Tables.ENTRY
                .matcher(html)
                .results()
                .map(row -> new Section(ENTRY_LEVEL, row.group(1), plain(row.group(2)), plain(row.group(3))))
                .toList();
    }

    /** Reads the finished HTML, so that the anchors are those that the renderer has chosen. */
    private static List<Section> sectionsOf(String html) {
        List<MatchResult> headings = HEADING.matcher(html).results().toList();
        List<Section> sections = new ArrayList<>();
        for (int i = 0; i < headings.size(); i++) {
            MatchResult heading = headings.get(i);
            int end = i + 1 < headings.size() ? headings.get(i + 1).start() : html.length();
            sections.add(new Section(
                    Integer.parseInt(heading.group(1)),
                    heading.group(2),
                    plain(heading.group(3)),
                    plain(html.substring(heading.end(), end))));
        }
        return sections;
    }

    private static String plain(String html) {
        return html.replaceAll("<a class=\"button\".*?</a>", "")
                .replaceAll("</t[dh]>", " ·")
                .replaceAll("<[^>]*>", "")
                .replaceAll("\\s+", " ")
                .replace("&lt;", "<")
                .replace("&gt;", ">")
                .replace("&quot;", "\"")
                .replace("&amp;", "&")
                .strip();
    }

    String path() {
        return SitePaths.of(source);
    }

    String title() {
        return sections.isEmpty() ? source : sections.get(0).heading();
    }

    String language() {
        return source.equals(SitePaths.CHINESE_COURSE) ? "zh-CN" : "en";
    }
}
