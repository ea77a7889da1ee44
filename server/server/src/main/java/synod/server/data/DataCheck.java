package synod.server.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.JournalExtent;
import synod.journal.JournalScan;
import synod.replica.migration.files.ProtocolFiles;
import synod.server.disk.UnchangedDisk;
import synod.server.disk.WrongData;
import synod.server.files.Directories;
import synod.server.files.ShellWord;
import synod.snapshot.SnapshotFile;
import synod.snapshot.WrongStateMark;

/**
 * Finds parts of a server's data that are missing, foreign or older than the rest. It only reads, and the server may be running. Damage
 * inside a file is left to the start, which repairs it with the help of other servers.
 */
public final class DataCheck {
    private static final String MOVE = "\"synod journal move\" with the path of zoo.cfg";

    private final DataPaths paths;
    private final @Nullable Binding binding;

    private DataCheck(DataPaths paths, @Nullable Binding binding) {
        this.paths = paths;
        this.binding = binding;
    }

    /** Returns the first problem; null if the data is whole, or if this is a new server. */
    public static @Nullable DataProblem of(DataPaths paths) throws IOException {
        if (DataFolder.isBeingReplaced(paths.root())) {
            return null;
        }
        // A running server renames files. Only a problem that stays is real.
        return new DataCheck(paths, Binding.read(paths)).run() == null
                ? null
                : new DataCheck(paths, Binding.read(paths)).run();
    }

    private @Nullable DataProblem run() throws IOException {
        List<String> names = Directories.names(paths.journal());
        boolean isSwitching = ProtocolFiles.isSwitching(names);
        if (!isSwitching && !paths.hasJournal()) {
            return withoutJournal();
        }
        if (binding == null && !Files.exists(paths.root().resolve("format"))) {
            return withoutDataDirectory();
        }
        DataProblem problem = binding == null ? unboundParts() : boundParts(binding);
        return problem != null || isSwitching ? problem : journalFiles(names);
    }

    private DataProblem problem(String cause, String advice) {
        return new DataProblem(
                cause,
                advice + ". If that data is lost for good, run \"" + paths.setAsideCommand()
                        + "\": a member then copies the data from the other servers, and a standalone server needs a backup (synod seed)."
                        + " But if most voters refuse their data, move nothing, and use \"synod recover\"",
                true);
    }

    private @Nullable DataProblem withoutJournal() throws IOException {
        String cause = "the journal is missing in " + paths.journal();
        DataPaths last = lastPaths(paths);
        boolean hasFormat = Files.exists(paths.root().resolve("format"));
        if (hasFormat && last.hasJournal()) {
            Path owner = last.otherOwnerOfJournal();
            return new DataProblem(
                    cause,
                    "It is in " + last.journal()
                            + (owner == null
                                    ? ". Take the change of dataLogDir back, or stop the server and run " + MOVE
                                    : ", and has run with dataDir " + owner + ". If " + paths.dataDirectory()
                                            + " is a copy of that, copy the journal too. If it was moved, take the change of dataLogDir back"));
        }
        if (Files.isDirectory(last.leavingJournal())) {
            return new DataProblem(cause, "Its move was interrupted. Set the new dataLogDir, and run " + MOVE);
        }
        List<String> snapshots = Inventory.snapshotsIn(paths);
        // Before its first start, a server has at most a seed.
        boolean hasRun = binding != null
                || Files.exists(paths.root().resolve("members"))
                || Stamp.in(paths.snapshots()) != null
                || Stamp.in(paths.journal()) != null
                || (hasFormat && !Files.isDirectory(paths.journal()))
                || snapshots.stream().anyMatch(name -> SnapshotFile.positionOf(name) > 1);
        if (hasRun) {
            return problem(
                    cause,
                    (binding == null || last.equals(paths) ? "" : "The last run had it in " + last.journal() + ". ")
                            + "Mount its volume, put it back, or correct dataLogDir");
        }
        if (snapshots.isEmpty() && Files.exists(paths.lossMark())) {
            return new DataProblem(
                    "the data in " + paths.root() + " disappeared while the server ran",
                    "Put it back, or restore a backup with synod seed. To start without it, run \"rm "
                            + ShellWord.of(paths.lossMark())
                            + "\": a member then copies the data from the other servers",
                    true);
        }
        return misplacedPart();
    }

    /** A new server has no data at any place that a mix of the two keys can lead to. */
    private @Nullable DataProblem misplacedPart() throws IOException {
        for (Path place : List.of(paths.journalRoot(), paths.root(), paths.dataDirectory(), paths.journalDirectory())) {
            boolean isRoot = Files.exists(place) && Files.exists(paths.root()) && Files.isSameFile(place, paths.root());
            Path journal = place.resolve("journal");
            Path part = has(journal, JournalScan::isSegment) ? journal : isRoot ? null : partOfRoot(place);
            if (part != null) {
                Stamp stamp = Stamp.in(part);
                return new DataProblem(
                        "there is data of an earlier run in " + part + ", where this server does not look for it",
                        "Perhaps the values of dataDir and dataLogDir were exchanged. "
                                + (stamp == null ? "Correct these keys" : whereItWas(stamp)));
            }
        }
        return null;
    }

    /** Returns the directory if it has a part of the data that belongs in {@code dataDir/synod}, or null. */
    private static @Nullable Path partOfRoot(Path place) throws IOException {
        return DataFolder.hasFormat(place) || has(place.resolve("snapshots"), name -> SnapshotFile.slotOf(name) >= 0)
                ? place
                : null;
    }

    /** A directory of another program can have the same name, and be closed. */
    private static boolean has(Path directory, Predicate<String> name) throws IOException {
        return Files.isReadable(directory)
                && Directories.names(directory).stream().anyMatch(name);
    }

    /** Returns the probable paths of the last run. A journal in {@code dataDir} has moved with it. */
    static DataPaths lastPaths(DataPaths paths) throws IOException {
        Stamp stamp = Stamp.in(paths.root());
        boolean wasSeparate = stamp != null
                && !stamp.paths().journalDirectory().equals(stamp.paths().dataDirectory());
        return new DataPaths(
                paths.dataDirectory(),
                stamp != null && wasSeparate ? stamp.paths().journalDirectory() : paths.dataDirectory());
    }

    private DataProblem withoutDataDirectory() throws IOException {
        Stamp stamp = Stamp.in(paths.journal());
        if (!Inventory.snapshotsIn(paths).isEmpty() && !paths.root().equals(paths.journalRoot())) {
            return new DataProblem(
                    paths.root() + " has the snapshot of a new server, but " + paths.journalRoot()
                            + " has the journal of an earlier one",
                    "Set dataLogDir to an empty directory, or run \"" + DataPaths.renaming(paths.journalRoot()) + "\"");
        }
        return problem(
                "there is a journal in " + paths.journal() + ", but the rest of its data is missing in " + paths.root(),
                (stamp == null ? "" : "It belongs to " + owner(stamp) + ". ")
                        + "Mount the volume of dataDir, put its files back, or correct dataDir and dataLogDir");
    }

    private static String owner(Stamp stamp) {
        return "server " + stamp.server() + " with dataDir " + stamp.paths().dataDirectory();
    }

    /** Without a binding, the two parts must have the same stamp, or none. */
    private @Nullable DataProblem unboundParts() throws IOException {
        Stamp journal = Stamp.in(paths.journal());
        Stamp snapshots = Stamp.in(paths.snapshots());
        return Objects.equals(journal, snapshots)
                ? null
                : problem(
                        paths.journal() + " and " + paths.snapshots() + " are not from the same run of a server",
                        "Put back the directories of the last run");
    }

    private @Nullable DataProblem boundParts(Binding bound) throws IOException {
        Stamp own = bound.stamp();
        for (Path part : List.of(paths.journal(), paths.snapshots())) {
            if (!Files.isDirectory(part)) {
                return problem(part + " is missing", "Mount its volume, or put it back");
            }
            Stamp found = Stamp.in(part);
            if (found == null || bound.accepts(found)) {
                continue;
            }
            if (found.data() != own.data() || found.run() == own.run()) {
                return problem(
                        part + " does not belong to the data in " + paths.root() + ", but to "
                                + (found.data() == own.data() ? "a copy of it: " : "other data: ") + owner(found),
                        whereItWas(own));
            }
            return found.run() < own.run()
                    ? problem(
                            part + " is an old copy: it is from start " + found.run()
                                    + " of this server, and the last one was " + own.run(),
                            whereItWas(own))
                    : problem(
                            paths.root() + " is an old copy: it is from start " + own.run() + " of this server, and "
                                    + part + " from start " + found.run(),
                            whereItWas(found));
        }
        return null;
    }

    private static String whereItWas(Stamp last) {
        return "The last run had dataDir " + last.paths().dataDirectory() + " and dataLogDir "
                + last.paths().journalDirectory() + ". Correct these keys, or put the right directory back";
    }

    private @Nullable DataProblem journalFiles(List<String> names) throws IOException {
        if (!names.contains(JournalExtent.FILE)) {
            return missingFile(paths.journal().resolve(JournalExtent.FILE));
        }
        Disk disk = new UnchangedDisk(paths.journal());
        JournalExtent extent = JournalExtent.read(disk);
        if (extent == null) {
            return null;
        }
        Inventory known = binding == null ? null : binding.inventory();
        if (binding != null && binding.inventory().journal() != extent.identity()) {
            if (!ProtocolFiles.hasSwitched(names)) {
                return problem(
                        "the files in " + paths.journal() + " belong to another journal than that of this server",
                        whereItWas(binding.stamp()));
            }
            known = null;
        }
        List<String> needed = new ArrayList<>(known == null ? List.of() : known.segments());
        needed.add(JournalExtent.segmentAt(extent.newest()));
        for (String segment : needed) {
            if (extent.needs(segment) && !names.contains(segment) && !disk.exists(segment)) {
                return missingFile(paths.journal().resolve(segment));
            }
        }
        if (known != null && !extent.reaches(known.position(), disk)) {
            return problem(
                    paths.journal() + " is an old copy: it ends before record " + known.position()
                            + ", which this server has written",
                    "Put the newer files back");
        }
        return snapshotFiles(extent, known);
    }

    private DataProblem missingFile(Path file) {
        return problem("the file " + file + " is missing", "Put it back");
    }

    private @Nullable DataProblem snapshotFiles(JournalExtent extent, @Nullable Inventory known) throws IOException {
        String newest = lastOf(Inventory.snapshotsIn(paths));
        String expected = known == null ? "" : lastOf(known.snapshots());
        if (WrongStateMark.slotIn(Directories.names(paths.snapshots())) > 0
                || (!expected.isEmpty() && new WrongData(paths.root()).has(expected))) {
            // The server has taken its snapshots away by itself.
            return null;
        }
        // An older snapshot is enough if the journal reaches back to it.
        if (newest.compareTo(expected) < 0 && SnapshotFile.positionOf(newest) < extent.oldest()) {
            return missingFile(paths.snapshots().resolve(expected));
        }
        if (newest.isEmpty() && extent.oldest() > 1) {
            return problem(
                    "the snapshots are missing in " + paths.snapshots() + ", and the journal needs one",
                    "Put them back");
        }
        // If the journal has grown since the stop, an earlier release has run, and may have written snapshots.
        if (known != null
                && known.isFinal()
                && newest.compareTo(expected) > 0
                && !extent.reaches(known.position() + 1, new UnchangedDisk(paths.journal()))) {
            return new DataProblem(
                    "this server has not written " + paths.snapshots().resolve(newest),
                    "Take the file out of that directory. To start from a snapshot, use synod seed");
        }
        return null;
    }

    private static String lastOf(List<String> names) {
        return names.isEmpty() ? "" : names.get(names.size() - 1);
    }
}
