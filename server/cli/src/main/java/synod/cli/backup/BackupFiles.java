package synod.cli.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.feature.backup.BackupName;
import synod.feature.migration.SavedZnodes;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.replica.wire.peer.ClusterId;
import synod.server.disk.FileDisk;
import synod.server.files.ShellWord;
import synod.server.files.TransferException;
import synod.snapshot.SnapshotFile;
import synod.tree.Paths;

/** Finds the backups in a folder, whatever their names are, and the newest one of a cluster. */
public final class BackupFiles {
    private BackupFiles() {}

    /**
     * A backup in a folder.
     *
     * @param ensemble null if the file does not tell it
     * @param timeMillis the time in its name, or else that of the last write in it
     */
    record Entry(Path path, @Nullable Long ensemble, long zxid, long timeMillis) {}

    /** The newest changes in a backup, without those of the members. */
    static final class Content {
        final Path path;
        final @Nullable BackupName name;
        long zxid;
        long writeZxid;
        long writeMillis;

        /** The last write in this backup or in one from which it can descend. A delete can have removed it from this one. */
        long knownMillis;

        Content(Path path, @Nullable BackupName name) {
            this.path = path;
            this.name = name;
        }

        /** A recovery lets zxids leap, so a backup can have higher ones than another that was taken later. */
        boolean mayDescendFrom(Content earlier) {
            return earlier.zxid <= zxid
                    && earlier.writeZxid >= writeZxid
                    && (name == null || earlier.name == null || earlier.name.timeMillis() <= name.timeMillis());
        }

        Content read() throws TransferException {
            SavedZnodes.visit(path, znode -> {
                if (!Paths.contains(Paths.CONFIG, znode.path())) {
                    zxid = Math.max(zxid, Math.max(znode.mzxid(), znode.pzxid()));
                    writeZxid = Math.max(writeZxid, znode.mzxid());
                    writeMillis = Math.max(writeMillis, znode.mtime());
                }
            });
            return this;
        }
    }

    /**
     * Returns the newest backup of a folder, if all its backups are of one cluster. Returns any other path as it is, also the data folder
     * of ZooKeeper.
     *
     * @param messages receives a line with the choice
     */
    public static Path choose(Path given, Consumer<String> messages) throws TransferException {
        List<BackupOrigin> all = origins(given);
        if (all.isEmpty()) {
            // The reader of the path knows which other kinds of folders it takes.
            return given;
        }
        List<ClusterId> clusters = all.stream()
                .filter(BackupOrigin::isReadable)
                .map(BackupOrigin::cluster)
                .toList();
        if (clusters.stream().mapToLong(ClusterId::id).distinct().count() > 1) {
            throw undecided(given, "has backups of several ensembles");
        }
        if (clusters.size() > 1 && !clusters.getFirst().isKnown()) {
            throw undecided(given, "has several backups that name no ensemble");
        }
        return newestOf(given, all, "", messages);
    }

    /**
     * Like {@link #choose(Path, Consumer)}, but takes only the backups of a running ensemble.
     *
     * @param running its cluster; unknown if the server does not tell it
     */
    public static Path chooseFor(ClusterId running, Path given, Consumer<String> messages) throws TransferException {
        List<BackupOrigin> all = origins(given);
        if (all.isEmpty()) {
            ClusterId origin =
                    Files.isRegularFile(given) ? BackupOrigin.of(given).cluster() : ClusterId.UNKNOWN;
            if (running.isKnown() && origin.isKnown() && origin.id() != running.id()) {
                messages.accept("synod: warning: " + given + " is a backup of another ensemble");
            }
            return given;
        }
        if (!running.isKnown()) {
            throw undecided(given, "may have backups of other ensembles, and this server does not name its own");
        }
        Map<Boolean, List<BackupOrigin>> readable = all.stream()
                .filter(BackupOrigin::isReadable)
                .collect(Collectors.partitioningBy(each ->
                        each.cluster().id() == running.id() && each.cluster().timeline() <= running.timeline()));
        List<BackupOrigin> foreign = readable.getOrDefault(false, List.of());
        // A damaged file can be the newest own one, unless its name has the id of a foreign log.
        List<BackupOrigin> own = new ArrayList<>(all);
        own.removeIf(each -> foreign.stream()
                .anyMatch(other -> other.equals(each)
                        || (!each.isReadable()
                                && each.ensemble() != null
                                && each.ensemble().equals(other.ensemble()))));
        if (own.isEmpty()) {
            throw undecided(given, "has no backup of the running ensemble");
        }
        return newestOf(given, own, foreign.isEmpty() ? "" : " of this ensemble", messages);
    }

    private static List<BackupOrigin> origins(Path given) throws TransferException {
        return isFolder(given) ? files(given).stream().map(BackupOrigin::of).toList() : List.of();
    }

    private static TransferException undecided(Path folder, String reason) {
        return new TransferException(
                folder + " " + reason + ". Name one file; synod backup list " + ShellWord.of(folder) + " shows them");
    }

    /** An earlier timeline can have later writes, if its servers have outlived the recovery that replaced them. */
    private static Path newestOf(Path folder, List<BackupOrigin> ofCluster, String scope, Consumer<String> messages)
            throws TransferException {
        int timeline = ofCluster.stream()
                .mapToInt(each -> each.cluster().timeline())
                .max()
                .orElseThrow();
        List<Path> files = ofCluster.stream()
                .filter(each -> !each.isReadable() || each.cluster().timeline() == timeline)
                .map(BackupOrigin::file)
                .toList();
        Path newest = list(files, damaged -> {
                    throw new TransferException(
                            damaged.getMessage() + ". To use another backup of " + folder + ", name its file");
                })
                .getFirst()
                .path;
        messages.accept("synod: using " + newest + ", the newest backup" + scope + " in " + folder);
        return newest;
    }

    private static boolean isFolder(Path path) {
        return Files.isDirectory(path) && !Files.isDirectory(path.resolve("version-2")) && !path.endsWith("version-2");
    }

    /** Returns the files that begin as a backup or have the name of one, by name. The files of a server are no backups. */
    static List<Path> files(Path folder) throws TransferException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String name = String.valueOf(file.getFileName());
                boolean isOther =
                        name.endsWith(".unfinished") || name.matches("snapshot-(retired|writing|\\p{XDigit}{16}-.*)");
                if (name.endsWith(".backup") || (!isOther && Files.isReadable(file) && beginsAsBackup(file))) {
                    found.add(file);
                }
            }
        } catch (IOException | UncheckedIOException | DiskFailureException e) {
            throw new TransferException("cannot read the directory " + folder + ": " + e);
        }
        return found;
    }

    private static boolean beginsAsBackup(Path path) {
        try (DiskFile file = FileDisk.readOnly(path)) {
            return SnapshotFile.isSnapshot(file);
        }
    }

    /** Receives the reason why a backup cannot be read. */
    interface Damage {
        void report(TransferException reason) throws TransferException;
    }

    /** Returns the backups, newest first, and leaves out the damaged ones among those that it reads. */
    static List<Entry> list(List<Path> files, Damage damage) throws TransferException {
        Map<Path, BackupName> names = new HashMap<>();
        for (Path file : files) {
            names.compute(file, (key, none) -> BackupName.parse(String.valueOf(file.getFileName())));
        }
        List<Entry> entries = new ArrayList<>();
        List<Content> candidates = new ArrayList<>();
        for (Path file : files) {
            BackupName name = names.get(file);
            try {
                Content content =
                        name != null && isOvertaken(name, names.values()) ? null : new Content(file, name).read();
                if (content != null) {
                    candidates.add(content);
                }
                if (name != null) {
                    entries.add(new Entry(file, BackupOrigin.of(file).ensemble(), name.zxid(), name.timeMillis()));
                } else if (content != null) {
                    entries.add(new Entry(file, BackupOrigin.of(file).ensemble(), content.zxid, content.writeMillis));
                }
            } catch (TransferException e) {
                damage.report(e);
            }
        }
        Path newest = newest(candidates);
        entries.sort(Comparator.comparing((Entry entry) -> entry.path.equals(newest))
                .thenComparingLong(Entry::timeMillis)
                .thenComparingLong(Entry::zxid)
                .reversed());
        return entries;
    }

    /** A folder can have many large backups of a schedule. Their names show that most of them need not be read. */
    private static boolean isOvertaken(BackupName name, Collection<BackupName> all) {
        return all.stream()
                .anyMatch(other -> other.ensemble() == name.ensemble()
                        && other.zxid() >= name.zxid()
                        && other.timeMillis() > name.timeMillis());
    }

    /** The zxids alone cannot decide: an ensemble that was seeded with an old backup uses them again. */
    static @Nullable Path newest(List<Content> candidates) {
        for (Content later : candidates) {
            later.knownMillis = candidates.stream()
                    .filter(later::mayDescendFrom)
                    .mapToLong(earlier -> earlier.writeMillis)
                    .max()
                    .orElseThrow();
        }
        return candidates.stream()
                .max(Comparator.comparingLong((Content content) -> content.knownMillis)
                        .thenComparingLong(content -> content.zxid)
                        .thenComparingLong(content -> content.path.toFile().lastModified()))
                .map(content -> content.path)
                .orElse(null);
    }
}
