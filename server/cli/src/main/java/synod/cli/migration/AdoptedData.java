package synod.cli.migration;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import synod.cli.migration.AdoptionPlan.Move;
import synod.cli.service.PackageLayout;
import synod.server.data.ApacheInstallation;
import synod.server.data.ApachePlaces;
import synod.server.data.PrivateTmp;
import synod.server.files.DurableFile;

/** Moves the directories of an {@link Adoption}. One that the operator has chosen, such as a disk of its own, stays where it is. */
final class AdoptedData {
    /** The service can neither see nor write these. */
    private static final List<String> CLOSED = List.of("/home", "/root", "/usr", "/etc");

    private static final Path JOURNAL = PackageLayout.DATA.resolve("log");

    /** A file in an old directory. No later run may copy such a directory over newer data. */
    private static final String COPIED = "moved-to-synod";

    private AdoptedData() {}

    /** Returns true if a file would disappear with Apache ZooKeeper, or if the service cannot see it. */
    static boolean mustLeave(Path real) {
        return ApachePlaces.placeOf(real) != null
                || PrivateTmp.covers(real)
                || real.startsWith("/home")
                || real.startsWith("/root");
    }

    static Move ofData(Path directory) throws IOException {
        return plan(directory, PackageLayout.DATA);
    }

    static Move ofJournal(Path directory, Move data) throws IOException {
        Path real = directory.toRealPath();
        if (real.startsWith(data.from()) && (data.stays() || isSameDisk(real, data.from()))) {
            return new Move(real, data.to().resolve(data.from().relativize(real)));
        }
        if (data.from().startsWith(real)) {
            throw new StoppedException("dataDir is inside dataLogDir. Give each a directory of its own first");
        }
        return plan(directory, JOURNAL);
    }

    private static Move plan(Path directory, Path own) throws IOException {
        Path real = directory.toRealPath();
        if (!mustLeave(real) && CLOSED.stream().noneMatch(real::startsWith)) {
            // Only a link to it may belong to ZooKeeper.
            return mustLeave(directory) ? new Move(directory, real) : new Move(directory, directory);
        }
        Path place = ApachePlaces.placeOf(real);
        if (place != null && !isSameDisk(real, place.resolveSibling("."))) {
            throw new StoppedException(
                    real + " is on a disk of its own, which a removal of ZooKeeper would empty. Mount that disk"
                            + " outside of " + place
                            + ", name the new place in zoo.cfg, start the server, and run this command again");
        }
        if (isCopied(real)) {
            throw new StoppedException(real + " has only old files: see " + real.resolve(COPIED));
        }
        if (hasContent(own)) {
            throw new StoppedException(own + " is not empty. Stop synod.service, and move that content away");
        }
        return new Move(real, own);
    }

    /** Fails if a stopped ZooKeeper has data besides that of the service. A success would invite the purge that deletes it. */
    static void refuseLeftBehind(Path own) throws IOException {
        for (ApacheInstallation apache : ApacheInstallation.besides(own, ApacheInstallation.USUAL_FILES)) {
            Path data = apache.dataDirectory();
            if (Files.exists(data.resolve("version-2")) && !isCopied(data)) {
                throw new StoppedException("Apache ZooKeeper does not run, and its data in " + data
                        + " was not moved. Keep its package, start it, and run this command again");
            }
        }
    }

    private static boolean hasContent(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.anyMatch(entry -> !entry.endsWith("lost+found"));
        }
    }

    private static boolean isSameDisk(Path one, Path other) throws IOException {
        return Files.getAttribute(one, "unix:dev").equals(Files.getAttribute(other, "unix:dev"));
    }

    /** Moves the data of a stopped server, and gives it to the user of the service. A second call continues the first one. */
    static void move(AdoptionPlan plan, int seconds, PrintWriter out) throws IOException, InterruptedException {
        for (Move move : List.of(plan.data(), plan.journal())) {
            boolean isThere =
                    Files.exists(move.to()) && Files.exists(move.from()) && Files.isSameFile(move.from(), move.to());
            if (!isThere && Files.exists(move.from()) && !isCopied(move.from())) {
                move(move, seconds, out);
            }
        }
        if (!plan.myId().isEmpty()) {
            Path myId = plan.data().to().resolve("myid");
            if (!Files.isRegularFile(myId, LinkOption.NOFOLLOW_LINKS)) {
                Files.deleteIfExists(myId);
                DurableFile.of(myId).orNewWith("rw-r--r--").replace(plan.myId());
            }
        }
        for (Path directory : List.of(plan.data().to(), plan.journal().to())) {
            ProgramRun.output(
                    seconds,
                    "chown",
                    "-R",
                    "-h",
                    PackageLayout.USER + ":",
                    directory.toRealPath().toString());
        }
    }

    private static void move(Move move, int seconds, PrintWriter out) throws IOException, InterruptedException {
        Path from = move.from();
        Path to = Files.createDirectories(move.to());
        if (!hasContent(to) && isSameDisk(to, to.resolveSibling(".")) && rename(from, to)) {
            DurableFile.sync(from.resolveSibling("."));
            DurableFile.sync(to.resolveSibling("."));
            out.println("Moved " + from + " to " + to + ".");
        } else {
            ProgramRun.output(seconds, "cp", "-a", from + "/.", to.toString());
            ProgramRun.output(seconds, "sync", "-f", to.toString());
            DurableFile.of(from.resolve(COPIED))
                    .replace("The data is in " + to + " now. Start no server on these old files.\n");
            out.println("Copied " + from + " to " + to + ". You can delete the old directory.");
        }
    }

    /** Returns false if only a copy can move the directory. */
    private static boolean rename(Path from, Path to) throws IOException {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (AtomicMoveNotSupportedException otherDisk) {
            return false;
        }
    }

    private static boolean isCopied(Path directory) {
        return Files.exists(directory.resolve(COPIED));
    }
}
