package synod.server.data;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.server.files.DurableFile;

/**
 * Moves the data of a stopped server to {@code synod-aside/N/synod}, in {@code dataDir} and in {@code dataLogDir}. Commands read such a
 * copy as a data directory. Nothing is deleted, so the number of copies is limited.
 *
 * <p>Each directory moves with one rename, that of {@code dataDir} first. A crash between the two leaves a journal without the rest of
 * its data, on which no server starts.
 *
 * @param freeBytes returns the free space at an existing path
 */
public record SetAside(DataPaths paths, ToLongFunction<Path> freeBytes) {
    /** The name of the directory with the copies. */
    public static final String NAME = "synod-aside";

    public static final int MAX_COPIES = 10;

    /** The steps to read a copy, without a last full stop. */
    public static final String ADVICE =
            "Before you delete a copy, extract it with \"synod seed --from synod-aside/N --data-dir NEW-DIRECTORY\" and compare it with"
                    + " a backup: see \"Read quarantined data\" in docs/operate/data.md";

    public SetAside(DataPaths paths) {
        this(paths, path -> path.toFile().getUsableSpace());
    }

    /**
     * Returns the reason why the data may be in use elsewhere, or null. Each part must be from a run of this server with these paths:
     * otherwise the mistake is an edit or a mix of volumes, which the operator can take back.
     */
    public @Nullable String doubtAboutOwner(NodeId self) throws IOException {
        if (DataFolder.otherWriter(paths, self) != null) {
            return "another server has written it";
        }
        for (Path part : List.of(paths.root(), paths.snapshots(), paths.journal())) {
            Stamp stamp = Stamp.in(part);
            if (stamp != null && (stamp.server() != self.value() || !areSame(stamp.paths(), paths))) {
                return "the last run of " + part + " had another myid, dataDir or dataLogDir";
            }
        }
        return null;
    }

    private static boolean areSame(DataPaths one, DataPaths other) {
        return one.root().normalize().equals(other.root().normalize())
                && one.journalRoot().normalize().equals(other.journalRoot().normalize());
    }

    /** Returns the reason why the data cannot be moved, or why new data would not fit next to it; otherwise null. */
    public @Nullable String obstacle() throws IOException {
        for (Path part : List.of(paths.root(), paths.snapshots(), paths.journalRoot(), paths.journal())) {
            if (Files.isSymbolicLink(part) || (Files.exists(part) && !isOneVolume(part, part.resolveSibling(".")))) {
                return part + " is a link or a volume of its own, so the new data would be on another disk";
            }
        }
        if (!roots().isEmpty() && nextNumber() == 0) {
            return paths.dataDirectory().resolve(NAME) + " has " + MAX_COPIES
                    + " copies already, with those in dataLogDir. Delete some of them";
        }
        boolean isShared = isOneVolume(paths.dataDirectory(), paths.journalDirectory());
        String shortage = shortage(paths.dataDirectory(), isShared, true);
        return shortage != null || isShared ? shortage : shortage(paths.journalDirectory(), true, false);
    }

    private static boolean isOneVolume(Path one, Path other) throws IOException {
        return Volume.storeOf(one).equals(Volume.storeOf(other));
    }

    private @Nullable String shortage(Path directory, boolean hasJournal, boolean hasSnapshots) throws IOException {
        FileStore store = Volume.storeOf(directory);
        long free = Files.exists(directory) ? freeBytes.applyAsLong(directory) : store.getUsableSpace();
        Volume volume = new Volume(store.getTotalSpace(), free, 0, hasJournal, hasSnapshots);
        long needed = volume.neededBytes(DiskSpace.largestFile(paths.snapshots()));
        return volume.isKnown() && free < needed
                ? directory + " has " + (free >> 20) + " MiB free, and the new data needs " + ((needed >> 20) + 1)
                        + " MiB. Free some space"
                : null;
    }

    /** Returns the existing directories {@code synod}, in the order of their moves. */
    private List<Path> roots() throws IOException {
        List<Path> roots = new ArrayList<>();
        for (Path root : List.of(paths.root(), paths.journalRoot())) {
            if (Files.exists(root) && (roots.isEmpty() || !Files.isSameFile(roots.get(0), root))) {
                roots.add(root);
            }
        }
        return roots;
    }

    /** Returns the number of the next copy, which is the same in both directories; 0 if none is free. */
    private int nextNumber() {
        int free = 0;
        for (int number = MAX_COPIES; number >= 1; number--) {
            Path journal = place(paths.journalRoot(), number);
            if (Files.exists(journal, LinkOption.NOFOLLOW_LINKS)) {
                continue;
            }
            if (!Files.exists(place(paths.root(), number), LinkOption.NOFOLLOW_LINKS)) {
                free = number;
            } else if (Files.notExists(paths.root()) && Files.isDirectory(journal.resolveSibling("."))) {
                // A crash between the two renames has left this place prepared.
                return number;
            }
        }
        return free;
    }

    /** Returns the number of copies that one of the two directories has. */
    public long copies() {
        return IntStream.rangeClosed(1, MAX_COPIES)
                .filter(number ->
                        Files.exists(place(paths.root(), number)) || Files.exists(place(paths.journalRoot(), number)))
                .count();
    }

    private static Path place(Path root, int number) {
        return root.resolveSibling(NAME).resolve(Integer.toString(number)).resolve("synod");
    }

    /**
     * Returns a lock that stays in its place while the directories with the usual locks move.
     *
     * @throws DataFolderException if another process has it
     */
    public Closeable lock() throws IOException {
        return DataFolder.acquire(Files.createDirectories(paths.dataDirectory().resolve(NAME)));
    }

    /**
     * Moves the data durably, and returns its new places.
     *
     * @throws DataFolderException if a server runs on the data
     */
    public List<Path> run() throws IOException {
        List<Path> roots = roots();
        int number = nextNumber();
        List<Path> places = new ArrayList<>();
        List<FileChannel> locks = new ArrayList<>();
        try {
            // The steps that need space or rights come before the first rename.
            for (Path root : roots) {
                locks.add(DataFolder.acquire(root));
                Path place = place(root, number);
                if (number == 0) {
                    throw new IOException("cannot add a copy to " + root.resolveSibling(NAME));
                }
                Files.createDirectories(place.getParent());
                DurableFile.sync(root.resolveSibling(NAME));
                DurableFile.sync(root.resolveSibling("."));
                places.add(place);
            }
            for (int i = 0; i < roots.size(); i++) {
                Files.move(roots.get(i), places.get(i), StandardCopyOption.ATOMIC_MOVE);
                DurableFile.sync(places.get(i).resolveSibling("."));
                DurableFile.sync(roots.get(i).resolveSibling("."));
            }
            Files.deleteIfExists(paths.lossMark());
            return places;
        } finally {
            DataFolder.closeAll(locks);
        }
    }
}
