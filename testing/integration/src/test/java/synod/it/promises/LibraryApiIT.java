package synod.it.promises;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.filter.JavadocLikePackageFilter;
import japicmp.model.JApiClass;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.File;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the public API of the libraries with its record. japicmp compares only jars, and the repository has none. So it
 * describes each class as new, and the test compares these lines.
 */
@Tag("full")
class LibraryApiIT {
    private static final List<String> LIBRARIES =
            List.of("client", "jta", "lock-client", "lock-protocol", "lock-verifier", "resilience");

    /** Only those classes of this module are promised that the signatures of the libraries name. */
    private static final String SHARED = "protocol";

    private static final String GENERATED = "synod.locks.v1.";

    /** Members that protoc generates for every message. They belong to its API, and say nothing about the schema. */
    private static final Pattern OF_PROTOC = Pattern.compile(
            ".*(com\\.google\\.protobuf\\.(?!ByteString)| (parse\\w*From|mergeFrom"
                    + "|getDefaultInstance\\w*|newBuilder\\w*|toBuilder|build\\w*|clear|isInitialized|getSerializedSize)\\().*");

    private static final Pattern OWN_TYPE = Pattern.compile("synod\\.[\\w.$]+");

    @Test
    void recordedClassesAndMembersAreUnchanged() throws IOException {
        Map<String, JApiClass> known =
                classesOf(LIBRARIES.stream().map(LibraryApiIT::jar).toList());
        known.putAll(classesOf(List.of(embeddedJar())));
        Deque<String> open = new ArrayDeque<>(known.keySet());
        Set<String> seen = new TreeSet<>(open);
        known.putAll(classesOf(List.of(jar(SHARED))));
        Promises present = new Promises();
        while (!open.isEmpty()) {
            String name = open.pop();
            List<String> lines = known.containsKey(name) ? describe(known.get(name)) : List.of();
            if (lines.isEmpty()) {
                continue;
            }
            Set<String> details = present.add(name);
            details.add("KIND: " + lines.get(0).replace(" " + name, "").replace(":", ""));
            details.addAll(lines.subList(1, lines.size()));
            Stream.concat(
                            OWN_TYPE.matcher(String.join(" ", lines)).results().map(type -> type.group()),
                            known.keySet().stream().filter(nested -> nested.startsWith(name + "$")))
                    .filter(seen::add)
                    .forEach(open::add);
        }

        present.assertIncludes("libraries");
    }

    private static Map<String, JApiClass> classesOf(List<JApiCmpArchive> jars) {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setNoAnnotations(true);
        // The test does not need the optional dependencies of the libraries.
        options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
        // The jar of embedded contains the server and Netty, which are no API.
        for (String hidden : List.of("synod.server", "synod.feature", "synod.shaded")) {
            options.getFilters().getExcludes().add(new JavadocLikePackageFilter(hidden, false));
        }
        Map<String, JApiClass> classes = new TreeMap<>();
        new JarArchiveComparator(options)
                .compare(List.of(), jars)
                .forEach(type -> classes.put(type.getFullyQualifiedName(), type));
        return classes;
    }

    private static JApiCmpArchive embeddedJar() {
        File[] jars = new File("../../server/embedded/target")
                .listFiles((folder, name) -> name.matches("embedded-[\\d.]+(-SNAPSHOT)?\\.jar"));
        assertThat(jars).as("jars of embedded").hasSize(1);
        return new JApiCmpArchive(jars[0], "present");
    }

    private static JApiCmpArchive jar(String module) {
        List<File> jars = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(File::new)
                .filter(file -> file.getName().matches(module + "-\\d.*\\.jar"))
                .toList();
        assertThat(jars).as("jars of %s on the class path", module).hasSize(1);
        return new JApiCmpArchive(jars.get(0), "present");
    }

    /** Returns the declaration of a class and then its members, or nothing if users cannot see the class. */
    private static List<String> describe(JApiClass type) {
        String report = new StdoutOutputGenerator(Options.newDefault(), new ArrayList<>(List.of(type))).generate();
        List<String> lines = new ArrayList<>();
        for (String line : report.lines().filter(text -> text.contains("+++")).toList()) {
            String plain = line.replaceAll(
                            "\\+\\+\\+!? *(NEW )?|\\(\\+\\)|PUBLIC\\(\\+\\) |java\\.lang\\.|  \\(.*\\)$", "")
                    .strip();
            if (line.startsWith("\t\t")) {
                // An exception or a type parameter is a part of its method.
                lines.add(lines.remove(lines.size() - 1) + " " + plain);
            } else if (!plain.startsWith("CLASS FILE FORMAT") && !plain.equals("SUPERCLASS: Object")) {
                lines.add(plain);
            }
        }
        if (type.getFullyQualifiedName().startsWith(GENERATED)) {
            lines.removeIf(
                    line -> line.startsWith("METHOD") && OF_PROTOC.matcher(line).matches());
        } else if (!lines.isEmpty() && lines.get(0).contains("ABSTRACT") && !isSealed(type)) {
            // A new abstract method breaks the subclasses of users.
            lines.add("ABSTRACT METHODS: "
                    + lines.stream()
                            .filter(line -> line.matches("METHOD: .*ABSTRACT .*"))
                            .count());
        }
        return lines;
    }

    private static boolean isSealed(JApiClass type) {
        return type.getNewClass().get().getClassFile2().getAttribute("PermittedSubclasses") != null;
    }
}
