package synod.playground.site;

import java.io.IOException;
import java.io.StringReader;
import java.util.Collection;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.lab.draw.Markup;
import synod.playground.Exercises;

/**
 * The files that {@code search.js} loads: the library Lunr, and the text of all sections. The browser builds the index, so the build needs
 * no JavaScript engine. The text is a script, because a page that was opened from a file cannot fetch JSON.
 */
final class SearchFiles {
    private SearchFiles() {}

    static Map<String, String> of(Collection<Article> articles) throws IOException {
        Properties lunr = new Properties();
        lunr.load(new StringReader(Exercises.resource("/META-INF/maven/org.webjars.npm/lunr/pom.properties")));
        String library = "/META-INF/resources/webjars/lunr/" + lunr.getProperty("version");
        String sections = articles.stream()
                .flatMap(article -> Stream.concat(article.sections().stream(), article.entries().stream())
                        .map(section -> json(article, section)))
                .collect(Collectors.joining(",\n", "const SECTIONS = [\n", "];\n"));
        return Map.of(
                "search/lunr.js", Exercises.resource(library + "/lunr.min.js"),
                "search/lunr-LICENSE.txt", Exercises.resource(library + "/LICENSE"),
                "search/sections.js", sections);
    }

    private static String json(Article article, Article.Section section) {
        String link = article.path() + (section.level() == 1 ? "" : "#" + section.anchor());
        return Stream.of(link, article.title(), section.heading(), section.text())
                .map(Markup::json)
                .collect(Collectors.joining(",", "[", "]"));
    }
}
