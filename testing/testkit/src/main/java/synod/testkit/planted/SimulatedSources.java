package synod.testkit.planted;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the source of a class by its name, so that planted bugs survive the move of a class. */
final class SimulatedSources {
    private static final Path ROOT = Path.of("../..");
    private static final List<Path> FILES = Stream.of(
                    "libraries/protocol", "core/consensus", "core/storage", "core/replica", "teaching/commit")
            .flatMap(module -> below(ROOT.resolve(module).resolve("src/main/java")).stream())
            .toList();

    private SimulatedSources() {}

    /**
     * Returns the source file of a class.
     *
     * @param type such as {@code Journal} or {@code multipaxos.Leader}
     */
    static Path of(String type) {
        String end = type.replace('.', '/') + ".java";
        List<Path> found = FILES.stream().filter(file -> file.endsWith(end)).toList();
        if (found.size() != 1) {
            throw new AssertionError(type + " must name one class, but names " + found);
        }
        return found.get(0);
    }

    private static List<Path> below(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
