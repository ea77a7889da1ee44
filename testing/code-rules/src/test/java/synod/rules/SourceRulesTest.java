package synod.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Rules for the source text of all modules. They need no compiled module, so the build checks them first. */
class SourceRulesTest {
    private static final int MAX_LINES = 900;

    // Split strings, so that this file does not match its own patterns.
    private static final Pattern UNFINISHED = Pattern.compile("\\b(TO" + "DO|FIX" + "ME|XX" + "X)\\b");
    private static final Pattern SLEEP = Pattern.compile("Thread\\.sl" + "eep|TimeUnit\\.\\w+\\.sl" + "eep");

    private static final Pattern OWN_WAIT = Pattern.compile("Thread\\.(onSpinWait|yield)|Awaitility\\.await");
    private static final Pattern CHECKOUT_COMMAND = Pattern.compile("\".*(?<!/)bin/synod [a-z]");
    private static final Pattern OWN_PORT = Pattern.compile("new ServerSocket\\(0");
    private static final Pattern IMPORT = Pattern.compile("import (?:static )?(synod(?:\\.[a-z]\\w*)+)\\..*");
    private static final Pattern FULL_NAME = Pattern.compile("\\bsynod(?:\\.[a-z]\\w*)+\\.[A-Z]\\w+");
    private static final Pattern TYPE =
            Pattern.compile("\\s*(?:[a-z-]+ )*(?:class|interface|enum|record) ([A-Z]\\w*)\\b.*");
    private static final Pattern FORBIDDEN_NAME =
            Pattern.compile("(.*(Manager|Helper|Util|Utils|Impl))|((Abstract|Base)[A-Z].*)");
    private static final Pattern LOG_RULE = Pattern.compile("([A-Z_]+)\\(\\s*\"(ML\\d+)\"");

    private static final Pattern VAGUE_JAVADOC =
            Pattern.compile("/\\*\\*(?:\\s|\\* |<p>)*(?:What|Who|Whom|Whose|Whether|Whoever|How|Where|Why)\\b");
    private static final Pattern SUBCLASS =
            Pattern.compile("\\bclass\\s+(\\w+)(?:<[^{]*>)?\\s+extends\\s+(?:\\w+\\.)*(\\w+)");
    private static final Pattern EXCEPTION_NAME = Pattern.compile("\\w*(Exception|Error)");

    /** Names that several packages may use: roles, entry points and the types of a protocol. */
    private static final Set<String> SHARED_NAMES = Set.of(
            "Acceptor",
            "Proposer",
            "Learner",
            "Leader",
            "Coordinator",
            "Participant",
            "Message",
            "Record",
            "Event",
            "Main");

    /** The package of the classes that protoc generates. */
    private static final String GENERATED = "synod.locks.v1.";

    static final Path ROOT = root();
    static final List<Path> SOURCES = sources();

    // Each rule looks at all sources, so they are read only once.
    private static final Map<Path, String> TEXTS = new HashMap<>();
    private static final Map<Path, List<String>> LINES = new HashMap<>();

    @Test
    void sourcesAreFound() {
        assertThat(SOURCES).anyMatch(path -> path.endsWith("synod/kernel/Bytes.java"));
    }

    @Test
    void filesHaveAtMostNineHundredLines() {
        assertThat(offending((path, lines) -> lines.size() > MAX_LINES ? lines.size() + " lines" : null))
                .isEmpty();
    }

    @Test
    void noTabs() {
        assertThat(offendingLines(line -> line.indexOf('\t') >= 0)).isEmpty();
    }

    @Test
    void sourcesHaveNoOpenTasks() {
        assertThat(offendingLines(line -> UNFINISHED.matcher(line).find())).isEmpty();
    }

    /** A package installs the command on the path. Comments may name the script of a checkout. */
    @Test
    void messagesOfAServerNameTheInstalledCommand() {
        assertThat(offending((path, lines) -> !isTest(path)
                                && (path.startsWith(ROOT.resolve("server"))
                                        || path.startsWith(ROOT.resolve("core/replica"))
                                        || path.startsWith(ROOT.resolve("core/consensus")))
                        ? first(lines, CHECKOUT_COMMAND.asPredicate())
                        : null))
                .as("write synod instead of bin/synod")
                .isEmpty();
    }

    @Test
    void testsDoNotSleep() {
        assertThat(offending((path, lines) ->
                        isTest(path) ? first(lines, line -> SLEEP.matcher(line).find()) : null))
                .isEmpty();
    }

    @Test
    void testsWaitWithTheKit() {
        // The examples are applications, which do not have the kit.
        assertThat(offending((path, lines) -> isTest(path) && !path.startsWith(ROOT.resolve("examples"))
                        ? first(lines, OWN_WAIT.asPredicate())
                        : null))
                .as("use synod.testkit.Await, which has a deadline and does not spin")
                .isEmpty();
    }

    @Test
    void testsTakePortsFromTheKit() {
        assertThat(offending((path, lines) -> isTest(path) ? first(lines, OWN_PORT.asPredicate()) : null))
                .as("use synod.testkit.Ports, because the system gives its ports to others too")
                .isEmpty();
    }

    @Test
    void importsFollowThePartTable() {
        assertThat(offending((path, lines) -> {
                    String from = packageName(path);
                    return isTest(path) || path.startsWith(ROOT.resolve("examples"))
                            ? null
                            : first(lines, line -> {
                                Matcher used = IMPORT.matcher(line);
                                return used.matches() && !Part.mayUse(from, used.group(1));
                            });
                }))
                .as("imports that synod.rules.Part does not allow")
                .isEmpty();
    }

    @Test
    void typesAreNotNamedManagerHelperOrUtil() {
        assertThat(offending((path, lines) -> isTest(path)
                        ? null
                        : first(lines, line -> {
                            Matcher type = TYPE.matcher(line);
                            return type.matches()
                                    && FORBIDDEN_NAME.matcher(type.group(1)).matches();
                        })))
                .isEmpty();
    }

    /** The first sentence is a noun phrase for a type, and starts with a verb for a method. */
    @Test
    void firstJavadocSentenceIsNoQuestion() {
        List<String> found = new ArrayList<>();
        for (Path source : SOURCES) {
            String text = text(source);
            VAGUE_JAVADOC.matcher(text).results().forEach(comment -> found.add(place(source, text, comment)));
        }
        assertThat(found)
                .as("Javadoc that starts with What, Who, Whether, How, Where or Why")
                .isEmpty();
    }

    @Test
    void exceptionsAreNamedExceptionOrError() {
        TreeMap<String, String> places = new TreeMap<>();
        TreeMap<String, String> parents = new TreeMap<>();
        for (Path source : SOURCES) {
            String text = text(source);
            SUBCLASS.matcher(text).results().forEach(type -> {
                places.put(type.group(1), place(source, text, type));
                parents.put(type.group(1), type.group(2));
            });
        }
        List<String> found = new ArrayList<>();
        places.forEach((name, place) -> {
            String ancestor = name;
            while (parents.containsKey(ancestor)
                    && !EXCEPTION_NAME.matcher(ancestor).matches()) {
                ancestor = parents.get(ancestor);
            }
            if (!ancestor.equals(name) && EXCEPTION_NAME.matcher(ancestor).matches()) {
                found.add(place);
            }
        });
        assertThat(found).isEmpty();
    }

    /** A search for a class name must find one class in a module. */
    @Test
    void simpleNamesAreUnique() {
        TreeMap<String, Path> places = new TreeMap<>();
        List<String> found = new ArrayList<>();
        for (Path source : SOURCES) {
            String name = String.valueOf(source.getFileName()).replace(".java", "");
            if (!isTest(source) && !name.equals("package-info") && !SHARED_NAMES.contains(name)) {
                Path first = places.putIfAbsent(ROOT.relativize(source).subpath(0, 2) + " " + name, source);
                if (first != null) {
                    found.add(ROOT.relativize(source) + ": also " + ROOT.relativize(first));
                }
            }
        }
        assertThat(found).isEmpty();
    }

    /** The compiler does not check full class names in Javadoc and in the arguments of new processes. */
    @Test
    void fullClassNamesExist() {
        TreeSet<String> known = new TreeSet<>();
        for (Path source : SOURCES) {
            String file = String.valueOf(source.getFileName());
            known.add(packageName(source) + "." + file.substring(0, file.length() - ".java".length()));
        }
        assertThat(offendingLines(line -> line.contains("synod.")
                        && FULL_NAME
                                .matcher(line)
                                .results()
                                .map(MatchResult::group)
                                .anyMatch(name -> !known.contains(name) && !name.startsWith(GENERATED))))
                .isEmpty();
    }

    /** Production code must name each rule of the log at its assertion. */
    @Test
    void everyRuleOfTheLogIsAsserted() {
        StringBuilder main = new StringBuilder();
        TreeMap<String, String> rules = new TreeMap<>();
        for (Path source : SOURCES) {
            String text = text(source);
            if (parent(source).endsWith("synod/multipaxos") && source.toString().endsWith("Rule.java")) {
                LOG_RULE.matcher(text).results().forEach(rule -> rules.put(rule.group(2), rule.group(1)));
            } else if (!isTest(source) && !source.endsWith("package-info.java")) {
                main.append(text);
            }
        }
        String code = main.toString();
        assertThat(rules)
                .isNotEmpty()
                .allSatisfy((id, name) ->
                        assertThat(code).as("%s %s", id, name).containsAnyOf("Rule." + name, id + " " + name));
    }

    @Test
    void everyPackageHasADescription() {
        TreeSet<Path> packages = new TreeSet<>();
        for (Path source : SOURCES) {
            if (source.toString().contains("src/main/java")) {
                packages.add(parent(source));
            }
        }
        assertThat(packages).isNotEmpty().allSatisfy(folder -> {
            Path info = folder.resolve("package-info.java");
            assertThat(info).exists();
            assertThat(Files.readString(info)).startsWith("/**").contains("@NullMarked");
        });
    }

    private interface Rule {
        /** Returns the violation in a file, or null. */
        @Nullable
        String wrong(Path path, List<String> lines);
    }

    private static List<String> offending(Rule rule) {
        List<String> found = new ArrayList<>();
        for (Path source : SOURCES) {
            String wrong = rule.wrong(source, lines(source));
            if (wrong != null) {
                found.add(ROOT.relativize(source) + ": " + wrong);
            }
        }
        return found;
    }

    private static List<String> offendingLines(Predicate<String> isWrong) {
        List<String> found = new ArrayList<>();
        for (Path source : SOURCES) {
            List<String> lines = lines(source);
            for (int i = 0; i < lines.size(); i++) {
                if (isWrong.test(lines.get(i))) {
                    found.add(ROOT.relativize(source) + ":" + (i + 1) + ": "
                            + lines.get(i).strip());
                }
            }
        }
        return found;
    }

    private static boolean isTest(Path path) {
        return path.toString().contains("src/test/");
    }

    private static String packageName(Path path) {
        String text = parent(path).toString();
        return text.substring(text.indexOf("/java/") + "/java/".length()).replace('/', '.');
    }

    private static @Nullable String first(List<String> lines, Predicate<String> isWrong) {
        return lines.stream().filter(isWrong).findFirst().map(String::strip).orElse(null);
    }

    /** Returns the file, the line and the start of a match in the text of a file. */
    private static String place(Path source, String text, MatchResult match) {
        long line = 1
                + text.substring(0, match.start())
                        .chars()
                        .filter(c -> c == '\n')
                        .count();
        return ROOT.relativize(source) + ":" + line + ": " + match.group().replaceAll("\\s+", " ");
    }

    private static String text(Path source) {
        return TEXTS.computeIfAbsent(source, SourceRulesTest::read);
    }

    private static List<String> lines(Path source) {
        return LINES.computeIfAbsent(source, path -> text(path).lines().toList());
    }

    private static String read(Path source) {
        try {
            return Files.readString(source);
        } catch (IOException e) {
            throw new UncheckedIOException(source.toString(), e);
        }
    }

    private static Path parent(Path path) {
        Path parent = path.getParent();
        if (parent == null) {
            throw new IllegalStateException(path + " has no parent folder");
        }
        return parent;
    }

    private static Path root() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve("core/consensus/pom.xml"))) {
            folder = parent(folder);
        }
        return folder;
    }

    private static List<Path> sources() {
        List<Path> found = new ArrayList<>();
        try {
            Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                    String name = String.valueOf(folder.getFileName());
                    return name.equals("target") || name.startsWith(".")
                            ? FileVisitResult.SKIP_SUBTREE
                            : FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    if (file.toString().endsWith(".java")) {
                        found.add(file);
                    }
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(ROOT.toString(), e);
        }
        return found;
    }
}
