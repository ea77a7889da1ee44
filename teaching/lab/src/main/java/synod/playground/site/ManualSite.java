package synod.playground.site;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import synod.lab.draw.Markup;
import synod.playground.Exercises;

/** Converts the manual to the files of the site: its pages, their pictures, and the search. */
final class ManualSite {
    private static final List<String> TOP_PAGES =
            List.of("README.md", "ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md");

    private ManualSite() {}

    /** Returns the files by their paths in the site. */
    static Map<String, String> files(Path project) throws IOException {
        TreeMap<String, String> files = new TreeMap<>();
        TreeMap<String, Article> articles = new TreeMap<>();
        for (String source : sources(project)) {
            if (source.endsWith(".md")) {
                articles.put(source, Article.of(source, Files.readString(project.resolve(source))));
            } else if (source.endsWith(".svg") && !source.startsWith(SitePaths.FULL_RUNS)) {
                files.put(SitePaths.of(source), Files.readString(project.resolve(source)));
            }
        }
        Contents contents = Contents.of(Files.readString(project.resolve(SitePaths.CONTENTS)));
        articles.values().forEach(article -> files.put(article.path(), page(article, contents)));
        files.putAll(SearchFiles.of(articles.values()));
        return files;
    }

    /** Returns paths relative to the project, with slashes on every system. */
    private static List<String> sources(Path project) throws IOException {
        List<String> sources = new ArrayList<>(TOP_PAGES);
        try (Stream<Path> files = Files.walk(project.resolve("docs"))) {
            files.forEach(
                    file -> sources.add(project.relativize(file).toString().replace('\\', '/')));
        }
        return sources;
    }

    private static String page(Article article, Contents contents) {
        // The article comes last, because its text may contain the name of a placeholder.
        return Exercises.resource("page/article.html")
                .replace("{root}", SitePaths.root(article.path()))
                .replace("{language}", article.language())
                .replace("{title}", Markup.xml(article.title()))
                .replace("{contents}", contents.html(article))
                .replace("{article}", article.html());
    }
}
