package synod.it.promises;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Entries with their details, such as verbs with their options. A record has each detail indented below its entry. */
final class Promises {
    private static final String INDENT = "  ";

    private final SortedMap<String, SortedSet<String>> entries = new TreeMap<>();

    /** Reads the record with this name. */
    static Promises recorded(String name) throws IOException {
        Promises recorded = new Promises();
        String entry = "";
        for (String line : Files.readAllLines(file(name))) {
            if (line.startsWith(INDENT)) {
                recorded.add(entry).add(line.strip());
            } else {
                entry = line;
                recorded.add(entry);
            }
        }
        return recorded;
    }

    private static Path file(String name) {
        return Path.of("promises", name + ".txt");
    }

    /** Adds an entry if it is new, and returns its details for changes. */
    Set<String> add(String entry) {
        return entries.computeIfAbsent(entry, absent -> new TreeSet<>());
    }

    Set<String> entries() {
        return entries.keySet();
    }

    /** Returns the entries and details that {@code present} lacks. */
    List<String> missingIn(Promises present) {
        List<String> missing = new ArrayList<>();
        entries.forEach((entry, details) -> {
            Set<String> found = present.entries.get(entry);
            if (found == null) {
                missing.add(entry);
            } else {
                details.stream()
                        .filter(detail -> !found.contains(detail))
                        .forEach(detail -> missing.add(entry + ": " + detail));
            }
        });
        return missing;
    }

    /**
     * Fails unless these entries include the record with this name. After that, {@code -Dsynod.rewrite=true} records them. So a
     * rewrite can only add lines.
     */
    void assertIncludes(String name) throws IOException {
        assertThat(recorded(name).missingIn(this))
                .as("lines of %s that are gone or changed. Users rely on them: keep them, or add an alias", file(name))
                .isEmpty();
        if (Boolean.getBoolean("synod.rewrite")) {
            List<String> lines = new ArrayList<>();
            entries.forEach((entry, details) -> {
                lines.add(entry);
                details.forEach(detail -> lines.add(INDENT + detail));
            });
            Files.write(file(name), lines);
        }
        assertThat(recorded(name).entries()).as("entries of %s", file(name)).isNotEmpty();
    }
}
