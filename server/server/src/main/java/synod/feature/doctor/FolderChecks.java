package synod.feature.doctor;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import synod.feature.doctor.CheckedMachine.FolderState;
import synod.replica.identity.data.DataProblem;
import synod.server.data.ApachePlaces;
import synod.server.data.PrivateTmp;
import synod.server.files.ShellWord;

/** Checks of the data folders and of their disks. */
record FolderChecks(ServerSetup setup, CheckedMachine machine, List<DoctorFinding> findings) {
    private static final long SLOW_NANOS = 20_000_000;
    private static final long DOUBTFUL_NANOS = 30_000;
    private static final List<String> IN_MEMORY = List.of("tmpfs", "ramfs");
    private static final List<String> ON_NETWORK = List.of("nfs", "nfs4", "cifs", "smb3", "smbfs", "fuse.sshfs");
    private static final List<String> UNIT_FILES = List.of(
            "/lib/systemd/system/synod.service",
            "/etc/systemd/system/synod.service",
            "/etc/systemd/system/synod.service.d/override.conf");
    private static final String OTHER_DISK = "/LOCAL-DISK/synod";

    /** A server that finds an empty folder has lost its data. */
    private static final String MOVE = " If the server has data, stop it and move the content of the directory first.";

    /** Returns true if the disk was measured. */
    boolean run(boolean testsDisk) {
        ServerSetup.Storage storage = setup.storage();
        boolean isSeparate = !storage.journal().equals(storage.data());
        FolderState data = check("dataDir", storage.data());
        FolderState journal = isSeparate ? check("dataLogDir", storage.journal()) : data;
        if (storage.hasZooKeeperData()) {
            String problem = storage.data().resolve("version-2") + " has data of Apache ZooKeeper.";
            findings.add(
                    setup.own() == null
                            ? FindingKind.ZOOKEEPER_DATA.of(
                                    problem, "Import it at the first start.", Fix.set("synod.import", "auto"))
                            : FindingKind.ZOOKEEPER_DATA.of(
                                    problem,
                                    "Continue with this data. \"synod migrate --help\" has all steps.",
                                    Fix.set("synod.protocol", "zab")));
        }
        checkBackups();
        checkBorrowed();
        new LeftoverChecks(setup, findings).run();
        if (storage.problem() != null) {
            findings.add(finding(FindingKind.DATA_NOT_WHOLE, storage.problem()));
        }
        if (!testsDisk || journal == null || !journal.isWritable()) {
            return false;
        }
        String key = isSeparate ? "dataLogDir" : "dataDir";
        try {
            checkDisk(key, journal, data != null && data.device().equals(journal.device()));
            return true;
        } catch (IOException e) {
            findings.add(FindingKind.FOLDER_NOT_WRITABLE.of(
                    "A test file in " + journal.existing() + " cannot be written: " + e.getMessage() + ".",
                    "Repair the disk, or use another one." + MOVE,
                    Fix.set(key, OTHER_DISK)));
            return false;
        }
    }

    static DoctorFinding finding(FindingKind kind, DataProblem problem, Fix... fix) {
        String cause = problem.cause();
        return kind.of(Character.toUpperCase(cause.charAt(0)) + cause.substring(1) + ".", problem.advice() + ".", fix);
    }

    /** Returns true if the unit of the package is installed, and no edit of it has turned {@code PrivateTmp} off. */
    private boolean hasPrivateTmp() {
        return !unitSetting("PrivateTmp=").matches("|no|false|off|0");
    }

    /** Returns the last value of a setting of the package's unit; empty if there is none. */
    private String unitSetting(String start) {
        return UNIT_FILES.stream()
                .flatMap(file -> machine.systemFile(file).lines())
                .map(String::strip)
                .filter(line -> line.startsWith(start))
                .reduce((earlier, later) -> later)
                .map(line -> line.substring(start.length()))
                .orElse("");
    }

    /** Only the leader takes backups, so a follower would notice this only after a failover. */
    private void checkBackups() {
        String key = "synod.backup.dir";
        if (setup.text(key).isEmpty()) {
            return;
        }
        Path path = Path.of(setup.text(key)).toAbsolutePath();
        try {
            if (!machine.folder(path).isWritable()) {
                String user = machine.user();
                findings.add(FindingKind.BACKUP_FAILS.of(
                        "The user " + user + " cannot write to " + path + " (" + key + ").",
                        "If the server runs as another user, run this check as that user instead.",
                        Fix.run("sudo install -d -o " + ShellWord.of(user) + " " + ShellWord.of(path))));
            }
        } catch (IOException e) {
            findings.add(FindingKind.BACKUP_FAILS.of(
                    key + " " + path + " cannot be examined: " + e.getMessage() + ".",
                    "Check that its volume is mounted."));
        }
    }

    /** Names what a server would lose with Debian's package of ZooKeeper. During a move, that is still intended. */
    private void checkBorrowed() {
        if (machine.systemFile(ApachePlaces.PURGE_SCRIPT).isEmpty() || setup.hasZooKeeperPeers()) {
            return;
        }
        List<String> texts = new ArrayList<>(setup.settings().values());
        texts.add(machine.realPath(setup.storage().data().resolve("myid")).toString());
        texts.add(machine.realPath(setup.storage().journal()).toString());
        texts.add(machine.systemFile("/etc/default/synod").replaceAll("(?m)^#.*", ""));
        texts.add(machine.systemFile("/etc/synod/java-options"));
        List<String> borrowed = ApachePlaces.pathsIn(String.join("\n", texts)).stream()
                .filter(path -> ApachePlaces.placeOf(path) != null)
                .map(Path::toString)
                .sorted()
                .toList();
        if (!borrowed.isEmpty()) {
            findings.add(FindingKind.BORROWED_FILES.of(
                    "These belong to the package of ZooKeeper: " + String.join(", ", borrowed) + ".",
                    "Move them to Synod's own directories.",
                    Fix.run("sudo synod migrate adopt")));
        }
    }

    /** Returns the state of the folder; null if it is unknown. */
    private @Nullable FolderState check(String key, Path path) {
        FolderState folder;
        try {
            folder = machine.folder(path);
            // An earlier start as root leaves a folder that others cannot use.
            checkRights(key, path, folder, machine.folder(path.resolve("synod")));
        } catch (IOException e) {
            findings.add(FindingKind.FOLDER_NOT_WRITABLE.of(
                    key + " " + path + " cannot be examined: " + e.getMessage() + ".",
                    "Check that its volume is mounted."));
            return null;
        }
        String place = key + " " + path + " is on " + folder.type();
        if (machine.isTemporary(path) && hasPrivateTmp()) {
            findings.add(finding(FindingKind.PRIVATE_TMP, PrivateTmp.problem(path), Fix.set(key, OTHER_DISK)));
        } else if (ON_NETWORK.contains(folder.type())) {
            findings.add(FindingKind.NETWORK_FOLDER.of(
                    place + ", a network file system.",
                    "Use a local disk or a block device." + MOVE,
                    Fix.set(key, OTHER_DISK)));
        } else if (IN_MEMORY.contains(folder.type()) || folder.type().equals("overlay")) {
            findings.add(FindingKind.VOLATILE_FOLDER.of(
                    place + ", which is not durable.",
                    "Mount a volume there, or use another directory." + MOVE,
                    Fix.set(key, OTHER_DISK)));
        } else if (machine.isTemporary(path)) {
            findings.add(FindingKind.VOLATILE_FOLDER.of(
                    key + " " + path
                            + " is a temporary directory, which the system cleans, and which synod.service cannot see (PrivateTmp).",
                    "Use another directory." + MOVE,
                    Fix.set(key, OTHER_DISK)));
        }
        long low = setup.storage().lowBytes().applyAsLong(folder.sizeBytes());
        if (folder.sizeBytes() > 0 && folder.freeBytes() < low) {
            boolean isFull =
                    folder.freeBytes() < Math.max(1 << 20, setup.storage().reserveBytes());
            findings.add((isFull ? FindingKind.NO_SPACE : FindingKind.LOW_SPACE)
                    .of(
                            key + " " + path + " has " + (folder.freeBytes() >> 20) + " MiB free, and should have "
                                    + (low >> 20) + " MiB.",
                            "Free space, enlarge the disk, or use another one." + MOVE,
                            Fix.set(key, OTHER_DISK)));
        }
        return folder;
    }

    private void checkRights(String key, Path path, FolderState folder, FolderState inner) {
        String user = machine.user();
        boolean exists = folder.existing().equals(path);
        // Volumes of containers belong to root, and a group may write to them.
        boolean isOfService = user.equals("root") && unitSetting("User=").equals(folder.owner());
        if (exists && !folder.owner().equals(user) && !folder.owner().equals("root") && !isOfService) {
            // Do not propose chown: the server probably runs as the owner, and would lose its folder.
            findings.add((folder.isWritable() ? FindingKind.FOLDER_OF_OTHER_USER : FindingKind.FOLDER_NOT_WRITABLE)
                    .of(
                            key + " " + path + " belongs to " + folder.owner() + ", and this is the user " + user + ".",
                            "Start the server and this check as the owner.",
                            Fix.run("sudo -u " + ShellWord.of(folder.owner()) + " synod doctor ZOO.CFG")));
        } else if (!folder.isWritable() || !inner.isWritable()) {
            Path closed = folder.isWritable() ? inner.existing() : path;
            findings.add(FindingKind.FOLDER_NOT_WRITABLE.of(
                    "The user " + user + " cannot " + (exists ? "write to " : "create ") + closed + " (" + key + ").",
                    "If the server runs as another user, run this check as that user instead.",
                    Fix.run((exists ? "sudo chown -R " : "sudo install -d -o ") + ShellWord.of(user) + " "
                            + ShellWord.of(path))));
        }
    }

    private void checkDisk(String key, FolderState journal, boolean hasSnapshots) throws IOException {
        long[] nanos = machine.fsyncNanos(journal.existing());
        Arrays.sort(nanos);
        long median = nanos[nanos.length / 2];
        long p99 = nanos[(nanos.length * 99 + 99) / 100 - 1];
        if (p99 > SLOW_NANOS) {
            String problem = String.format(
                    Locale.ROOT,
                    "An fsync in %s takes %.1f ms (p99 of %d, median %.1f ms); the limit is 20 ms.",
                    journal.existing(),
                    p99 / 1e6,
                    nanos.length,
                    median / 1e6);
            findings.add((hasSnapshots ? FindingKind.SHARED_SLOW_DISK : FindingKind.SLOW_DISK)
                    .of(
                            problem + (hasSnapshots ? " The snapshots are on the same disk." : ""),
                            "Give the journal its own SSD. If the server has data, stop it and run synod journal move after the edit.",
                            Fix.set("dataLogDir", "/FAST-DISK/synod")));
        } else if (median < DOUBTFUL_NANOS && !IN_MEMORY.contains(journal.type())) {
            findings.add(FindingKind.DOUBTFUL_FSYNC.of(
                    "An fsync in " + journal.existing() + " takes only " + median / 1_000 + " microseconds.",
                    "This is fine if the cache of the device has a battery or capacitors. Otherwise remove mount options"
                            + " such as nobarrier, or use another disk." + MOVE,
                    Fix.set(key, OTHER_DISK)));
        }
    }
}
