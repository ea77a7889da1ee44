package synod.playground.site;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import synod.lab.draw.Markup;

/** The navigation of the site. It has a group for each heading of {@code docs/README.md}, with the first link of each list item. */
record Contents(List<Group> groups) {
    record Group(String title, List<Entry> entries) {}

    record Entry(String title, String source) {}

    private static final Pattern ITEM = Pattern.compile("(?m)^- \\[([^]]+)]\\(([^)#]+)\\)");

    static Contents of(String markdown) {
        List<Group> groups = new ArrayList<>();
        for (String part : markdown.split("(?m)^## ", -1)) {
            List<Entry> entries = ITEM.matcher(part)
                    .results()
                    .map(item -> new Entry(
                            item.group(1),
                            URI.create(SitePaths.CONTENTS)
                                    .resolve(item.group(2))
                                    .getPath()))
                    .toList();
            if (!entries.isEmpty()) {
                groups.add(new Group(part.substring(0, part.indexOf('\n')), entries));
            }
        }
        return new Contents(groups);
    }

    /** Returns the navigation for one page. Its group is open, and its entry lists its sections. */
    String html(Article current) {
        StringBuilder html = new StringBuilder();
        for (Group group : groups) {
            boolean isOpen = group.entries().stream().anyMatch(entry -> leadsTo(entry, current.source()));
            html.append(isOpen ? "<details open>" : "<details>");
            html.append("<summary>" + Markup.xml(group.title()) + "</summary><ul>\n");
            group.entries().forEach(entry -> html.append("<li>" + item(entry, current) + "</li>\n"));
            html.append("</ul></details>\n");
        }
        return html.toString();
    }

    /** A page without an entry, such as a lesson, belongs to the entries of its directory. */
    private static boolean leadsTo(Entry entry, String source) {
        String directory = directory(source);
        return entry.source().equals(source)
                || (!directory.isEmpty() && directory(entry.source()).equals(directory));
    }

    private static String directory(String source) {
        return source.substring(0, source.lastIndexOf('/') + 1);
    }

    private static String item(Entry entry, Article current) {
        String link = "<a href=\"" + SitePaths.root(current.path()) + SitePaths.of(entry.source()) + "\"";
        if (!entry.source().equals(current.source())) {
            return link + ">" + Markup.xml(entry.title()) + "</a>";
        }
        StringBuilder html =
                new StringBuilder(link + " aria-current=\"page\">" + Markup.xml(entry.title()) + "</a><ul>");
        for (Article.Section section : current.sections()) {
            if (section.level() == 2) {
                html.append("<li><a href=\"#" + section.anchor() + "\">" + Markup.xml(section.heading()) + "</a></li>");
            }
        }
        return html.append("</ul>").toString();
    }
}
