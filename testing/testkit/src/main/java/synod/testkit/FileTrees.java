package synod.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Copies and deletes directories with all their contents. */
public final class FileTrees {
    private FileTrees() {}

    /** Returns the files and directories in a tree that give any right to "others". */
    public static List<Path> openToOthers(Path root) throws IOException {
        List<Path> open = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) {
                if (!PosixFilePermissions.toString(Files.getPosixFilePermissions(file))
                        .endsWith("---")) {
                    open.add(file);
                }
            }
        }
        return open;
    }

    /** Deletes a directory, which must exist. */
    public static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Deletes a directory, if it exists. */
    public static void deleteIfExists(Path tree) throws IOException {
        if (Files.exists(tree)) {
            delete(tree);
        }
    }

    /** Copies a directory, and replaces an earlier copy. */
    static void copy(Path from, Path to) {
        try (Stream<Path> files = Files.walk(from)) {
            deleteIfExists(to);
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
