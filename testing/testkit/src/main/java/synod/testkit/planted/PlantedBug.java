package synod.testkit.planted;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A bug that a test puts into the sources.
 *
 * <p>It is an edit of the source text, which the test compiles in memory. A flag would let production switch safety off, and a test
 * double would be a second implementation. The original text must occur exactly once, so a change of that code fails the test.
 *
 * @param name describes the wrong behaviour
 * @param rule the rule that must fail: its id, or words that only its failure contains. Another failure does not count
 * @param edits the changes of the sources
 * @param script the simulation that must find it in place of that of its list, or null
 */
public record PlantedBug(
        String name,
        String rule,
        List<Edit> edits,
        @Nullable String script) {
    /**
     * A change of a class.
     *
     * @param type the name of the class; with the end of its package if several classes have this name
     * @param healthy a text that must occur exactly once in its source
     * @param broken the text that replaces it
     */
    public record Edit(String type, String healthy, String broken) {}

    public static PlantedBug of(String name, String rule, String type, String healthy, String broken) {
        return new PlantedBug(name, rule, List.of(new Edit(type, healthy, broken)), null);
    }

    public PlantedBug and(String type, String healthy, String broken) {
        List<Edit> more = new java.util.ArrayList<>(edits);
        more.add(new Edit(type, healthy, broken));
        return new PlantedBug(name, rule, List.copyOf(more), script);
    }

    /**
     * Returns this bug with a script that builds its situation on purpose, because random runs rarely reach it.
     *
     * @param method the name of the script among the simulations of the {@link BugSearch}
     */
    public PlantedBug inScript(String method) {
        return new PlantedBug(name, rule, edits, method);
    }

    /** Returns the simulation that must find this bug. */
    String simulation(String ofList) {
        return script == null ? ofList : script;
    }

    /** Returns true if this result of a simulation is a failure of the rule. */
    boolean isShownBy(@Nullable Object failure) {
        return failure != null && failure.toString().contains(rule);
    }

    /**
     * Returns the changed source files.
     *
     * @throws AssertionError if the bug does not fit the sources any more
     */
    public Map<Path, String> editedSources() {
        Map<Path, String> texts = new LinkedHashMap<>();
        for (Edit edit : edits) {
            Path file = SimulatedSources.of(edit.type());
            String text = texts.computeIfAbsent(file, PlantedBug::read);
            int at = text.indexOf(edit.healthy());
            if (at < 0 || text.indexOf(edit.healthy(), at + 1) >= 0) {
                throw new AssertionError("'" + name + "' no longer fits " + edit.type()
                        + ": this must occur exactly once: " + edit.healthy());
            }
            texts.put(file, text.replace(edit.healthy(), edit.broken()));
        }
        return texts;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
