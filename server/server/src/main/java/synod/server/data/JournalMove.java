package synod.server.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalScan;
import synod.kernel.NodeId;
import synod.server.files.Directories;
import synod.server.files.DurableFile;

/**
 * Moves the journal of a stopped server to its new {@code dataLogDir}, with the files that belong next to it. The old files go only when
 * the copy is durable, so an interrupted move can be repeated.
 */
public final class JournalMove {
    private static final List<String> COMPANIONS =
            List.of("starts", "starts-of-peers", "starts-of-old-copy", "changes", "relay");

    private JournalMove() {}

    /**
     * Moves the journal.
     *
     * @param to the paths of the edited configuration
     * @param former the former {@code dataLogDir}; null for that of the last run
     * @return a sentence about the result
     * @throws DataFolderException if the server runs, if its data is not whole, or if the new place has other data
     */
    @SuppressWarnings("try") // The folder is open only for its locks.
    public static String run(DataPaths to, @Nullable Path former) throws IOException {
        DataPaths from = former == null ? DataCheck.lastPaths(to) : new DataPaths(to.dataDirectory(), former);
        if (to.hasJournal()) {
            DataProblem.refuse(DataCheck.of(to));
            return "the journal is in " + to.journal() + " already";
        }
        if (!from.hasJournal()) {
            throw new DataFolderException(
                    "there is no journal in " + from.journal() + ": name the former dataLogDir with --from");
        }
        Stamp stamp = Stamp.in(from.journal());
        if (former == null
                && stamp != null
                && !from.root().equals(from.journalRoot())
                && !stamp.paths().root().normalize().equals(to.root().normalize())) {
            throw new DataFolderException(
                    from.journal() + " belongs to " + stamp.paths().dataDirectory() + ". If " + to.dataDirectory()
                            + " is a copy of that, copy the journal too. If it was moved, name the former dataLogDir with --from");
        }
        if (!Files.isDirectory(to.journalDirectory())) {
            throw new DataFolderException("there is no directory " + to.journalDirectory()
                    + ": mount its volume, and create it for the user of the server");
        }
        try (DataFolder locked = DataFolder.openBesideApache(from.dataDirectory(), from.journalDirectory(), null)) {
            move(from, to);
        }
        return "moved the journal from " + from.journal() + " to " + to.journal();
    }

    private static void move(DataPaths from, DataPaths to) throws IOException {
        Path source = from.journalRoot();
        Path target = to.journalRoot();
        List<Path> companions = companions(source);
        createLike(source, target);
        for (Path name : companions) {
            for (int depth = 1; depth < name.getNameCount(); depth++) {
                createLike(source, target.resolve(name.subpath(0, depth)));
            }
            Directories.delete(target.resolve(name));
            Directories.copy(source.resolve(name), target.resolve(name));
        }
        Path draft = target.resolve("journal.moving");
        Directories.delete(draft);
        Directories.copy(from.journal(), draft);
        Directories.delete(to.journal());
        DurableFile.sync(target);
        Files.move(draft, to.journal(), StandardCopyOption.ATOMIC_MOVE);
        DurableFile.sync(target);
        DurableFile.sync(to.journalDirectory());
        Binding bound = Binding.read(to);
        if (bound != null) {
            // From here on, the old journal is an old copy.
            Binding.next(to, NodeId.of((int) bound.stamp().server()), bound.inventory(), new SecureRandom())
                    .stampParts();
        }
        Directories.delete(from.journal());
        for (Path name : companions) {
            Directories.delete(source.resolve(name));
        }
    }

    /** Creates a directory with the owner and the mode of another one, so that root can run the command. */
    private static void createLike(Path model, Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.copy(model, directory, StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    /** Returns relative paths. Of the history, only the segments move: its snapshots stay in {@code dataDir}. */
    private static List<Path> companions(Path root) throws IOException {
        List<Path> found = new ArrayList<>();
        COMPANIONS.stream()
                .map(Path::of)
                .filter(name -> Files.exists(root.resolve(name)))
                .forEach(found::add);
        for (String journal : Directories.names(root.resolve("history"))) {
            Path kept = Path.of("history", journal);
            Directories.names(root.resolve(kept)).stream()
                    .filter(JournalScan::isSegment)
                    .map(kept::resolve)
                    .forEach(found::add);
        }
        return found;
    }
}
