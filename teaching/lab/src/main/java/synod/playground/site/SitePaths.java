package synod.playground.site;

import java.util.Locale;
import java.util.Map;

/** Maps the files of the project to their paths in the site, which has the directories of {@code docs}. */
final class SitePaths {
    static final String CONTENTS = "docs/README.md";
    static final String LESSONS = "docs/protocols/";
    static final String REFERENCE = "docs/reference/";
    static final String COURSE = "docs/learn/README.md";
    static final String CHINESE_COURSE = "docs/learn/zh-cn.md";

    /** The site plays these runs step by step instead of showing their pictures. */
    static final String FULL_RUNS = LESSONS + "full/";

    private static final String DOCS = "docs/";

    /** The playground has {@code index.html}, and the course keeps its released address. */
    private static final Map<String, String> SPECIAL =
            Map.of("README.md", "about.html", CONTENTS, "manual.html", COURSE, "protocols/course.html");

    private SitePaths() {}

    /** Returns true if the site has this file, and false for others such as charts and the licence. */
    static boolean has(String source) {
        return source.startsWith(DOCS)
                ? source.endsWith(".md") || source.endsWith(".svg")
                : source.endsWith(".md") && !source.contains("/");
    }

    static String of(String source) {
        if (source.startsWith(FULL_RUNS)) {
            return source.replace(FULL_RUNS, "scenarios/").replace(".svg", ".html");
        }
        String path = source.startsWith(DOCS) ? source.substring(DOCS.length()) : source.toLowerCase(Locale.ROOT);
        return SPECIAL.getOrDefault(
                source, path.replace("README.md", "index.md").replace(".md", ".html"));
    }

    /** Returns the relative link from a page of the site to its top directory. */
    static String root(String path) {
        return "../".repeat((int) path.chars().filter(c -> c == '/').count());
    }
}
