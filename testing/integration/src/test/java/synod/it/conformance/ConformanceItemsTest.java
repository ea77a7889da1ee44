package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.commit.CommitRule;
import synod.multipaxos.LogRule;
import synod.multipaxos.MembershipRule;
import synod.paxos.PaxosRule;

/** Compares the pages in {@code testing/integration/conformance} with the tests that are named after their items. */
class ConformanceItemsTest {
    private static final Path ROOT = Path.of("../..");
    private static final Path PAGES = ROOT.resolve("testing/integration/conformance");

    /** A row of a table: an item, its rule and its tests. */
    private static final Pattern ROW = Pattern.compile("(?m)^\\| (\\w+) \\| [^|]+ \\| (?!Test )([^|]+) \\|$");

    private static final Pattern NAMED_METHOD = Pattern.compile("`(\\w+(?:Test|IT))\\.(\\w+)`");
    private static final Pattern NAMED_TEST = Pattern.compile("`(\\w+(?:Test|IT))`");
    private static final Pattern CLIENT_TEST = Pattern.compile("void item(\\d{3})[A-Z]");
    private static final Pattern COMMIT_TEST = Pattern.compile("void c(\\d{2,3})_");
    private static final Pattern FLOW_TEST = Pattern.compile("void r(\\d{2})_");

    /** The source of each test class, by its simple name. Classes with the same name share an entry. */
    private static final Map<String, String> TESTS = tests();

    private static Map<String, String> tests() {
        Map<String, String> tests = new TreeMap<>();
        try (Stream<Path> modules = Files.walk(ROOT, 2)) {
            for (Path sources :
                    modules.map(module -> module.resolve("src/test/java")).toList()) {
                if (Files.isDirectory(sources)) {
                    try (Stream<Path> files = Files.walk(sources)) {
                        for (Path file : files.filter(Files::isRegularFile).toList()) {
                            tests.merge(
                                    file.getFileName().toString().replace(".java", ""),
                                    Files.readString(file),
                                    String::concat);
                        }
                    }
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot read the sources of the tests", e);
        }
        return tests;
    }

    /** The last column of each row, by the item of the row. */
    private static Map<String, String> rows(String page) throws IOException {
        Map<String, String> rows = new TreeMap<>();
        for (MatchResult row : matches(ROW, Files.readString(PAGES.resolve(page)))) {
            assertThat(rows.put(row.group(1), row.group(2)))
                    .as("an earlier row of item %s", row.group(1))
                    .isNull();
        }
        return rows;
    }

    private static List<String> numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(Integer::toString).toList();
    }

    private static List<MatchResult> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().toList();
    }

    private static Set<String> named(String column) {
        return matches(NAMED_TEST, column).stream()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The names of the test classes by the item that their methods are named after. */
    private static Map<String, Set<String>> classes(Pattern method) {
        Map<String, Set<String>> classes = new TreeMap<>();
        TESTS.forEach((name, source) -> {
            for (MatchResult match : matches(method, source)) {
                String item = Integer.toString(Integer.parseInt(match.group(1)));
                classes.computeIfAbsent(item, key -> new TreeSet<>()).add(name);
            }
        });
        return classes;
    }

    private static void assertNamesTheTests(Map<String, String> rows, List<String> items, Pattern method) {
        Map<String, Set<String>> classes = classes(method);
        assertThat(rows.keySet()).containsExactlyInAnyOrderElementsOf(items);
        assertThat(rows.keySet()).containsAll(classes.keySet());
        rows.forEach((item, column) -> {
            if (classes.containsKey(item)) {
                assertThat(named(column)).as("tests of item %s", item).isEqualTo(classes.get(item));
            } else {
                assertThat(named(column)).as("tests of item %s", item).isNotEmpty();
            }
        });
    }

    @Test
    void clientProtocolPageNamesTheTests() throws IOException {
        assertNamesTheTests(rows("zookeeper-client.md"), numbers(1, 230), CLIENT_TEST);
    }

    @Test
    void atomicCommitPageNamesTheTests() throws IOException {
        Map<String, String> rows = rows("atomic-commit.md");
        for (CommitRule rule : CommitRule.values()) {
            Pattern method = Pattern.compile("void " + rule.id().toLowerCase(Locale.ROOT) + "[A-Z]");
            Set<String> tests = new TreeSet<>();
            TESTS.forEach((name, source) -> {
                if (source.startsWith("package synod.commit")
                        && method.matcher(source).find()) {
                    tests.add(name);
                }
            });
            assertThat(tests).as("tests of rule %s", rule.id()).isNotEmpty();
            assertThat(named(String.valueOf(rows.remove(rule.id()))))
                    .as("tests of rule %s", rule.id())
                    .isEqualTo(tests);
        }
        assertNamesTheTests(rows, numbers(1, 107), COMMIT_TEST);
    }

    @Test
    void flowControlPageNamesTheTests() throws IOException {
        List<String> rules =
                Stream.concat(numbers(1, 33).stream(), numbers(41, 98).stream()).toList();
        assertNamesTheTests(rows("resilience.md"), rules, FLOW_TEST);
    }

    @Test
    void paxosPageHasEveryRule() throws IOException {
        List<String> rules = new ArrayList<>();
        Stream.of(PaxosRule.values()).map(PaxosRule::id).forEach(rules::add);
        Stream.of(LogRule.values()).map(LogRule::id).forEach(rules::add);
        Stream.of(MembershipRule.values()).map(MembershipRule::id).forEach(rules::add);
        assertThat(rows("paxos.md").keySet()).containsExactlyInAnyOrderElementsOf(rules);
    }

    @Test
    void allNamedTestsExist() throws IOException {
        try (Stream<Path> pages = Files.list(PAGES)) {
            for (Path page : pages.toList()) {
                String text = Files.readString(page);
                assertThat(TESTS.keySet()).as("%s", page).containsAll(named(text));
                assertThat(matches(NAMED_METHOD, text))
                        .filteredOn(
                                name -> !TESTS.getOrDefault(name.group(1), "").contains(" " + name.group(2) + "("))
                        .extracting(MatchResult::group)
                        .as("methods in %s without a test", page)
                        .isEmpty();
            }
        }
    }

    @Test
    void clientProtocolItemsHaveOneTestEach() {
        List<String> items = TESTS.values().stream()
                .flatMap(source -> matches(CLIENT_TEST, source).stream())
                .map(match -> match.group(1))
                .toList();
        assertThat(items).hasSizeGreaterThan(200).doesNotHaveDuplicates();
    }
}
