package synod.feature.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import synod.replica.identity.Startup;
import synod.replica.identity.data.Quarantine;
import synod.server.data.ApacheLeftovers;
import synod.server.data.DataPaths;
import synod.server.files.Directories;
import synod.server.files.ShellWord;

/** Checks of the files that are still in the data folders, although the server no longer uses them. */
record LeftoverChecks(ServerSetup setup, List<DoctorFinding> findings) {
    void run() {
        DataPaths paths = new DataPaths(setup.storage().data(), setup.storage().journal());
        try {
            checkBackup(paths);
            for (Path directory : Stream.of(paths.dataDirectory(), paths.journalDirectory())
                    .distinct()
                    .toList()) {
                checkCopies(directory.resolve(Quarantine.NAME));
            }
        } catch (IOException e) {
            LoggerFactory.getLogger("disk").debug("the check of the folders reports missing rights", e);
        }
    }

    /** Only a server that has come from ZooKeeper can have a job for its files. With ZAB, Synod takes no backups. */
    private void checkBackup(DataPaths paths) throws IOException {
        ApacheLeftovers leftovers = new ApacheLeftovers(paths);
        boolean isRetired = Files.exists(leftovers.retired());
        if (setup.text("synod.backup.dir").isEmpty()
                && Files.exists(paths.root().resolve("format"))
                && (isRetired || (!setup.hasZooKeeperPeers() && leftovers.lookAlive()))) {
            findings.add(FindingKind.NO_BACKUP.of(
                    "This server has replaced ZooKeeper, and has no scheduled backups.",
                    "Set one up, and remove the jobs that read version-2. If a job runs synod backup save, delete "
                            + (isRetired ? leftovers.retired() : "the snapshots and logs in " + leftovers.usual())
                            + " instead.",
                    Fix.set("synod.backup.dir", "/BACKUP-DISK/synod")));
        }
    }

    private void checkCopies(Path directory) throws IOException {
        List<Path> copies = Directories.names(directory).stream()
                .map(directory::resolve)
                .filter(copy -> Files.isDirectory(copy.resolve("synod")))
                .toList();
        if (!copies.isEmpty()) {
            findings.add(FindingKind.DATA_SET_ASIDE.of(
                    directory + " has " + copies.size() + (copies.size() == 1 ? " copy" : " copies")
                            + " of quarantined data. Copies may take half the volume.",
                    "The log names the cause. " + Startup.READ_ADVICE + ". Or archive the copies on another disk.",
                    Fix.run("sudo mv " + ShellWord.of(directory) + " /ARCHIVE-DIRECTORY")));
        }
    }
}
