package synod.cli.backup;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminOptions;
import synod.feature.backup.BackupName;
import synod.feature.backup.BackupWriter;
import synod.feature.migration.LossPolicy;
import synod.feature.migration.SavedState;
import synod.feature.migration.SavedZnodes;
import synod.kernel.Bytes;
import synod.server.api.JsonObject;
import synod.server.files.TransferException;
import synod.server.json.Json;
import synod.service.zookeeper.commands.ZnodeScan;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.storage.TreeMemory;
import synod.tree.Lifetime;
import synod.tree.Paths;

/** Implements {@code synod backup}, which saves and checks backups. */
@Command(
        name = "backup",
        description = "Saves, verifies and lists backups.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "A backup is a single file with all znodes, ACLs and sessions. Restore a whole",
            "ensemble with synod seed, or a subtree with synod restore. For scheduled",
            "backups, see synod.backup.dir in docs/operate/backup.md.",
            "",
            "Exit codes: 0 success, 1 the backup failed or is damaged, 2 invalid command",
            "            line or too small a heap, 3 no answer from the server.",
            "",
            "Examples:",
            "  synod token issue backup --role operator --auth-file admin.auth > auth",
            "  synod backup save /backups --auth-file auth",
            "  synod backup save today.backup --server db1 --auth-file auth",
            "  synod backup verify /backups",
            "  synod backup list /backups"
        })
public final class BackupVerb {
    /** The heap of the command itself. */
    private static final int SPARE_MIB = 64;

    // Picocli sets it before a subcommand is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private interface Action {
        void run(PrintWriter out) throws TransferException, InterruptedException;
    }

    private int run(Action action) throws InterruptedException {
        try {
            action.run(spec.commandLine().getOut());
            return 0;
        } catch (TransferException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return AdminException.FAILED;
        } catch (AdminException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return e.exitCode();
        }
    }

    @Command(
            name = "save",
            mixinStandardHelpOptions = true,
            description = "Takes an online backup and verifies it.",
            footer = {"", "Clients are not affected. The file appears only when it is complete."})
    int save(
            @Parameters(paramLabel = "FILE", description = "File to create, or a directory to create it in.")
                    Path target,
            @Option(names = "--stale", description = "Needs no quorum, so the backup can lack acknowledged writes.")
                    boolean mayBeStale,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(out -> {
            // The server writes a snapshot for each request, and then refuses the next one for minutes.
            BackupWriter.open(Files.isDirectory(target) ? target.resolve(UUID.randomUUID() + ".backup") : target)
                    .close();
            AdminClient client = server.client();
            Path file = client.download(target, mayBeStale);
            out.println(file + " contains " + summary(file, SavedZnodes.visitBackup(file, znode -> {})));
        });
    }

    /** Builds the tree, which also checks its shape and its digest. */
    private ZnodeScan.Totals load(Path file) throws TransferException {
        try {
            return build(file);
        } catch (OutOfMemoryError e) {
            if (!Files.isRegularFile(file)) {
                throw e;
            }
            // Nothing refers to the unfinished tree any more.
            throw new AdminException(
                    AdminException.USAGE,
                    file
                            + " is not verified: its checksums are correct, but the check of its tree needs more than the heap of "
                            + (Runtime.getRuntime().maxMemory() >> 20) + " MiB. Repeat with SYNOD_OPTS=-Xmx"
                            + heapMiB(file) + "m");
        }
    }

    /** Estimates the heap for the tree of a file, with room for the garbage collector. Fails if a checksum is wrong. */
    private static long heapMiB(Path file) throws TransferException {
        long[] bytes = {0};
        SavedZnodes.visit(file, znode -> {
            Bytes data = znode.data();
            Bytes path = znode.path().length() == 0 ? Paths.ROOT : znode.path();
            bytes[0] += TreeMemory.ofZnode(
                    path, data == null ? 0 : data.length(), znode.lifetime() != Lifetime.STAYS, znode.creates() > 0);
        });
        // The estimate omits sessions, ACLs and locks, so it alone could repeat the heap that has just failed.
        return ((Math.max(bytes[0], Runtime.getRuntime().maxMemory()) * 3 / 2) >> 20) + SPARE_MIB;
    }

    private ZnodeScan.Totals build(Path file) throws TransferException {
        ZooKeeperState state = SavedState.read(file, null)
                .checked(
                        LossPolicy.REFUSE,
                        warning -> spec.commandLine().getErr().println("synod: warning: " + warning))
                .state();
        return new ZnodeScan.Totals(state.tree().nodeCount(), state.sessions().size(), state.zxid());
    }

    private static String summary(Path file, ZnodeScan.Totals totals) {
        BackupName name = BackupName.parse(file.getFileName().toString());
        return totals.znodes() + " znodes and " + totals.sessions() + " sessions at zxid 0x"
                + Long.toHexString(totals.zxid())
                + (name == null
                        ? ""
                        : ", of ensemble " + Long.toHexString(name.ensemble()) + " at "
                                + Instant.ofEpochMilli(name.timeMillis()));
    }

    @Command(name = "verify", mixinStandardHelpOptions = true, description = "Verifies the integrity of backups.")
    int verify(
            @Parameters(paramLabel = "FILE", arity = "1..*", description = "Backup files or directories.")
                    List<Path> files,
            @Option(names = "--json", description = "Prints one JSON object per file.") boolean isJson)
            throws InterruptedException {
        int code = 0;
        List<Path> all = new ArrayList<>();
        for (Path given : files) {
            code = Math.max(code, run(out -> {
                List<Path> inside = Files.isDirectory(given) ? BackupFiles.files(given) : List.of();
                all.addAll(inside.isEmpty() ? List.of(given) : inside);
            }));
        }
        for (Path file : all) {
            code = Math.max(
                    code,
                    isJson
                            ? verifyAsJson(file)
                            : run(out -> out.println(file + ": good, " + summary(file, load(file)))));
        }
        return code;
    }

    /** A damaged file has its object too, so that a script sees the result for each file. */
    private int verifyAsJson(Path file) {
        ZnodeScan.Totals totals = null;
        String error = null;
        try {
            totals = load(file);
        } catch (TransferException e) {
            error = e.getMessage();
        } catch (AdminException e) {
            // The file may be good, so it has no result.
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return e.exitCode();
        }
        BackupName name = BackupName.parse(String.valueOf(file.getFileName()));
        Long ensemble = BackupOrigin.of(file).ensemble();
        JsonObject json = JsonObject.of("file", file.toString())
                .with("good", totals != null)
                .with("error", error)
                .with("znodes", totals == null ? null : Long.valueOf(totals.znodes()))
                .with("sessions", totals == null ? null : Long.valueOf(totals.sessions()))
                .with("zxid", totals == null ? null : JsonObject.hex(totals.zxid()))
                .with("ensemble", ensemble == null ? null : String.format("%016x", ensemble))
                .with("timeMillis", name == null ? null : Long.valueOf(name.timeMillis()));
        spec.commandLine().getOut().println(Json.compact(json.get()));
        return totals == null ? AdminException.FAILED : 0;
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "Lists the backups in a directory, newest first.",
            footer = {
                "",
                "Commands that are given the directory use the newest backup of one ensemble.",
                "For a file with a custom name, TIME and ZXID come from its most recently",
                "modified znode."
            })
    int list(
            @Parameters(paramLabel = "DIR", description = "Backup directory.") Path folder,
            @Option(names = "--json", description = "Prints one JSON object per backup.") boolean isJson)
            throws InterruptedException {
        return run(out -> {
            if (!Files.isDirectory(folder)) {
                throw new AdminException(AdminException.USAGE, "there is no directory " + folder);
            }
            if (!isJson) {
                out.println("TIME                  ENSEMBLE          ZXID                BYTES  FILE");
            }
            List<String> damaged = new ArrayList<>();
            boolean hasCustomNames = false;
            for (BackupFiles.Entry entry :
                    BackupFiles.list(BackupFiles.files(folder), reason -> damaged.add(reason.getMessage()))) {
                out.println(isJson ? json(entry) : row(entry));
                hasCustomNames |= BackupName.parse(String.valueOf(entry.path().getFileName())) == null;
            }
            out.flush();
            if (hasCustomNames && !isJson) {
                spec.commandLine()
                        .getErr()
                        .println(
                                "synod: for a file with a custom name, TIME and ZXID are those of its last change to a znode. synod backup verify prints the backup's own zxid");
            }
            if (!damaged.isEmpty()) {
                throw new TransferException(String.join(System.lineSeparator() + "synod: ", damaged));
            }
        });
    }

    private static String row(BackupFiles.Entry entry) {
        return String.format(
                "%s  %-16s  0x%-12x %10d  %s",
                Instant.ofEpochSecond(entry.timeMillis() / 1_000),
                entry.ensemble() == null ? "-" : String.format("%016x", entry.ensemble()),
                entry.zxid(),
                entry.path().toFile().length(),
                entry.path().getFileName());
    }

    private static String json(BackupFiles.Entry entry) {
        return Json.compact(JsonObject.of("file", entry.path().toString())
                .with("bytes", entry.path().toFile().length())
                .with("zxid", JsonObject.hex(entry.zxid()))
                .with("ensemble", entry.ensemble() == null ? null : String.format("%016x", entry.ensemble()))
                .with("timeMillis", entry.timeMillis())
                .get());
    }
}
