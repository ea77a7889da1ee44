package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the links between the pages of the documentation, and the form of the decision records. */
class DocumentationTest {
    private static final Path ROOT = Path.of("../..");
    private static final Path CONTENTS = ROOT.resolve("docs/README.md");
    private static final Path DECISIONS = ROOT.resolve("docs/internals/decisions");
    private static final Path UPGRADE = ROOT.resolve("docs/operate/upgrade.md");

    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s]*)(?:#([^)\\s]+))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern PAGE_IN_SOURCE =
            Pattern.compile("\\b(?:docs|testing/integration/conformance)/[\\w/-]+\\.md");

    /** Names of classes have no underscore. Variables such as ZOO_INIT_LIMIT also end in IT. */
    private static final Pattern TEST_NAME = Pattern.compile("`([A-Z][A-Za-z0-9]*(?:Test|IT))`");

    private static final Set<String> IN_THE_RELEASE = Set.of(
            "README.md",
            "ARCHITECTURE.md",
            "CHANGELOG.md",
            "CONTRIBUTING.md",
            "SECURITY.md",
            "LICENSE",
            "conf",
            "deploy",
            "docs");

    private static List<Path> pagesOfTheRelease() throws IOException {
        List<Path> pages = new ArrayList<>(markdown(ROOT, 1));
        pages.addAll(markdown(ROOT.resolve("docs"), Integer.MAX_VALUE));
        return pages;
    }

    /** Returns the other files to which a page links. */
    private static List<Path> links(Path page) throws IOException {
        return LINK.matcher(Files.readString(page))
                .results()
                .map(link -> link.group(1))
                .filter(target -> !target.isEmpty() && !target.startsWith("http"))
                .map(target -> page.resolveSibling(target).normalize())
                .toList();
    }

    private static List<Path> pages() throws IOException {
        List<Path> pages = pagesOfTheRelease();
        pages.addAll(markdown(ROOT.resolve("testing/integration/conformance"), 1));
        return pages;
    }

    private static List<Path> markdown(Path folder, int depth) throws IOException {
        try (Stream<Path> files = Files.walk(folder, depth)) {
            return files.filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the anchors of a page, as GitHub derives them from the headings. */
    private static List<String> anchors(Path page) throws IOException {
        return HEADING.matcher(Files.readString(page))
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("(?U)[^\\w -]", "").replace(' ', '-'))
                .toList();
    }

    @Test
    void linksLeadToPagesAndHeadings() throws IOException {
        List<Path> pages = pages();
        assertThat(pages).hasSizeGreaterThan(40);
        for (Path page : pages) {
            for (MatchResult link :
                    LINK.matcher(Files.readString(page)).results().toList()) {
                if (link.group(1).startsWith("http")) {
                    continue;
                }
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                assertThat(target).as("a link in %s", page).exists();
                if (link.group(2) != null && target.toString().endsWith(".md")) {
                    assertThat(anchors(target)).as("a link in %s", page).contains(link.group(2));
                }
            }
        }
    }

    /** The links of the documentation must also work in the tarball, which lacks the sources. */
    @Test
    void linksStayInsideTheRelease() throws IOException {
        for (Path page : pagesOfTheRelease()) {
            assertThat(links(page))
                    .as("links in %s", page)
                    .allMatch(target -> IN_THE_RELEASE.contains(
                            ROOT.relativize(target).getName(0).toString()));
        }
    }

    @Test
    void contentsLinkToEveryPageOrItsIndex() throws IOException {
        assertThat(links(ROOT.resolve("README.md"))).contains(CONTENTS);
        List<Path> linked = new ArrayList<>(links(CONTENTS));
        linked.add(CONTENTS);
        for (Path page : markdown(ROOT.resolve("docs"), Integer.MAX_VALUE)) {
            Path index = page.resolveSibling("README.md");
            assertThat(linked.contains(page)
                            || (linked.contains(index) && links(index).contains(page)))
                    .as("a link to %s in %s", page, CONTENTS)
                    .isTrue();
        }
    }

    @Test
    void otherTaskPagesLeaveFeatureLevelsToTheUpgrade() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("README.md")));
        for (String part : List.of("begin", "install", "move", "operate", "develop")) {
            pages.addAll(markdown(ROOT.resolve("docs").resolve(part), 1));
        }
        pages.remove(UPGRADE);
        for (Path page : pages) {
            // A block can show the output of a command.
            String prose = Files.readString(page).replaceAll("(?s)```.*?```", "");
            assertThat(prose).as(page.toString()).doesNotContainPattern("(?i)feature\\s+level");
        }
    }

    @Test
    void pagesForUsersNameNoTests() throws IOException {
        for (String part : List.of("begin", "install", "move", "operate", "develop", "reference", "learn")) {
            for (Path page : markdown(ROOT.resolve("docs").resolve(part), 1)) {
                assertThat(TEST_NAME.matcher(Files.readString(page)).results().map(MatchResult::group))
                        .as("tests in %s", page)
                        .isEmpty();
            }
        }
    }

    @Test
    void figuresOfTheReadmeAreMeasured() throws IOException {
        String benchmarks = Files.readString(ROOT.resolve("docs/reference/benchmarks.md"));
        List<MatchResult> rows = Pattern.compile("(?m)^\\|[^|]+\\| ([0-9.,]+) (?:\\([^|]+)?\\| ([0-9.,]+) [(|].*$")
                .matcher(Files.readString(ROOT.resolve("README.md")))
                .results()
                .toList();
        assertThat(rows).isNotEmpty();
        for (MatchResult row : rows) {
            // A figure has its range in brackets, unless all rounds agree.
            Pattern measured = Pattern.compile("\\| " + row.group(1) + " (\\([^|]+)?\\| " + row.group(2) + " [(|]");
            assertThat(measured.matcher(benchmarks).find()).as(row.group()).isTrue();
        }
    }

    /** Returns the files of all modules, the scripts, the sample configurations and the files for deployments. */
    private static List<Path> sources() throws IOException {
        List<Path> folders =
                new ArrayList<>(List.of(ROOT.resolve("bin"), ROOT.resolve("conf"), ROOT.resolve("deploy")));
        try (Stream<Path> modules = Files.walk(ROOT, 2)) {
            modules.map(module -> module.resolve("src"))
                    .filter(Files::isDirectory)
                    .forEach(folders::add);
        }
        List<Path> sources = new ArrayList<>();
        for (Path folder : folders) {
            try (Stream<Path> files = Files.walk(folder)) {
                files.filter(Files::isRegularFile).forEach(sources::add);
            }
        }
        return sources;
    }

    @Test
    void sourcesNameExistingPages() throws IOException {
        for (Path file : sources()) {
            // This charset accepts every byte, and some inputs of tests are no text.
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            for (MatchResult page : PAGE_IN_SOURCE.matcher(text).results().toList()) {
                assertThat(ROOT.resolve(page.group())).as("a page in %s", file).exists();
            }
        }
    }

    @Test
    void pagesNameExistingTests() throws IOException {
        Set<String> tests = new TreeSet<>();
        sources().forEach(file -> tests.add(String.valueOf(file.getFileName()).replace(".java", "")));
        for (Path page : pages()) {
            assertThat(TEST_NAME.matcher(Files.readString(page)).results().map(name -> name.group(1)))
                    .as("names in %s without a test", page)
                    .filteredOn(name -> !tests.contains(name))
                    .isEmpty();
        }
    }

    @Test
    void decisionRecordsAreInTheIndexAndComplete() throws IOException {
        String index = Files.readString(DECISIONS.resolve("README.md"));
        for (Path page : markdown(DECISIONS, 1)) {
            String name = page.getFileName().toString();
            if (name.startsWith("0")) {
                String record = Files.readString(page);
                String title = record.lines().findFirst().orElse("").replace("# ", "");
                assertThat(index).contains("[" + title + "](" + name + ")");
                assertThat(record).as(name).contains("## Context", "## Decision", "## Cost");
            }
        }
    }
}
