package synod.cli.backup;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.output.JsonOption;
import synod.cli.output.JsonText;
import synod.cli.output.SizeTable;
import synod.feature.migration.LossPolicy;
import synod.feature.migration.RunningZooKeeper;
import synod.feature.migration.SavedState;
import synod.feature.migration.SavedZnodes;
import synod.kernel.Bytes;
import synod.server.api.JsonObject;
import synod.server.data.DataPaths;
import synod.server.files.TransferException;
import synod.server.json.Json;
import synod.server.state.LargestSubtrees;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.StoredZnode;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Paths;

/** Implements {@code synod snapshot}, which works on the files of stopped servers. */
@Command(
        name = "snapshot",
        description = "Imports and exports ZooKeeper data, and inspects snapshots offline.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "FILE is a backup, a ZooKeeper snapshot (also .gz or .snappy), or a stopped",
            "ZooKeeper server's dataDir. A directory with the backups of one ensemble",
            "selects the newest. Input files are never modified.",
            "",
            "Exit codes: 0 success, 1 a file cannot be used or lacks writes, or diff found a",
            "            difference, 2 invalid command line.",
            "",
            "Examples:",
            "  synod snapshot import --from /var/lib/zookeeper -o zk.backup",
            "  synod seed --from zk.backup --data-dir /var/lib/synod",
            "  synod snapshot export --from zk.backup -o /var/lib/zookeeper-new",
            "  synod snapshot dump zk.backup --path /app",
            "  synod snapshot diff monday.backup tuesday.backup"
        })
public final class SnapshotVerb {
    private static final int FAILED = 1;
    private static final int SHOWN_SUBTREES = 10;

    // Picocli sets it before a subcommand is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private interface Action {
        int run(PrintWriter out) throws TransferException;
    }

    private Path chosen(Path given) throws TransferException {
        return BackupFiles.choose(given, spec.commandLine().getErr()::println);
    }

    private SavedState read(Path given) throws TransferException {
        return SavedState.read(chosen(given), null);
    }

    /** Fails if writes are missing. A command that only inspects the data prints what is left first. */
    private SavedState checked(SavedState saved) throws TransferException {
        spec.commandLine().getOut().flush();
        return saved.checked(LossPolicy.REFUSE, this::warn);
    }

    private void warn(String warning) {
        spec.commandLine().getErr().println("synod: warning: " + warning);
    }

    private int run(Action action) {
        try {
            return action.run(spec.commandLine().getOut());
        } catch (TransferException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return FAILED;
        }
    }

    @Command(
            name = "import",
            mixinStandardHelpOptions = true,
            description = "Converts a stopped ZooKeeper server's data into a backup.",
            footer = {
                "",
                "The backup preserves data, ACLs, versions and sessions, so clients keep their",
                "sessions if they reconnect within the session timeout. Next, run synod seed on",
                "every voter of the new ensemble."
            })
    int importData(
            @Option(names = "--from", required = true, paramLabel = "DIR", description = "dataDir of the server.")
                    Path from,
            @Option(
                            names = "--data-log-dir",
                            paramLabel = "DIR",
                            description = "dataLogDir of the server, if it has one.")
                    @Nullable
                    Path logDirectory,
            @Option(names = "-o", required = true, paramLabel = "FILE", description = "Backup file to create.")
                    Path target,
            @Option(names = "--accept-loss", description = "Imports what is left of a truncated transaction log.")
                    boolean acceptsLoss) {
        return run(out -> {
            RunningZooKeeper.refuse(new DataPaths(from, logDirectory == null ? from : logDirectory));
            SavedState saved = SavedState.load(
                    from, logDirectory, LossPolicy.unless(acceptsLoss, "add --accept-loss"), this::warn);
            saved.writeBackup(target);
            out.println("read " + saved.source());
            out.println(target + " contains " + summary(saved));
            return 0;
        });
    }

    private static String summary(SavedState saved) {
        return saved.state().tree().nodeCount() + " znodes and "
                + saved.state().sessions().size() + " sessions at zxid 0x"
                + Long.toHexString(saved.state().zxid());
    }

    @Command(
            name = "export",
            mixinStandardHelpOptions = true,
            description = "Converts a backup into a dataDir for Apache ZooKeeper 3.9.",
            footer = {"", "For an ensemble, run it for each server, with its own --myid and the same FILE."})
    int exportData(
            @Option(names = "--from", required = true, paramLabel = "FILE", description = "Backup of the ensemble.")
                    Path from,
            @Option(names = "-o", required = true, paramLabel = "DIR", description = "dataDir to create.") Path target,
            @Option(names = "--myid", paramLabel = "N", description = "Server id, for the myid file.") @Nullable
                    Integer myid) {
        if (myid != null && myid < 0) {
            throw new ParameterException(spec.commandLine(), "--myid must not be negative");
        }
        return run(out -> {
            SavedState saved = SavedState.load(chosen(from), null, LossPolicy.REFUSE, this::warn);
            saved.writeZooKeeper(target, myid);
            out.println(target + " contains " + summary(saved));
            return 0;
        });
    }

    @Command(
            name = "stat",
            mixinStandardHelpOptions = true,
            description = "Prints znode and session counts, and the largest subtrees and znodes.")
    int stat(@Parameters(paramLabel = "FILE", description = "File or dataDir.") Path file, @Mixin JsonOption json) {
        return run(out -> {
            SavedState saved = read(file);
            Tree tree = saved.state().tree();
            List<LargestSubtrees.Size> subtrees = largestSubtrees(tree);
            LargestZnodes largest = new LargestZnodes(tree);
            List<String> lines = new ArrayList<>(List.of(saved.source(), summary(saved)));
            lines.add(tree.ephemeralCount() + " ephemeral znodes, " + tree.approximateDataSize()
                    + " bytes of paths and data");
            lines.addAll(List.of("", "The largest subtrees:"));
            lines.addAll(SizeTable.of(subtrees).lines());
            lines.addAll(List.of("", "The single znodes with the most data:"));
            lines.addAll(largest.lines());
            json.print(
                    totals(file, saved)
                            .with("ephemerals", tree.ephemeralCount())
                            .with("bytes", tree.approximateDataSize())
                            .with(
                                    "largestSubtrees",
                                    subtrees.stream().map(SizeTable::json).toList())
                            .with("largestZnodes", largest.json()),
                    lines);
            checked(saved);
            return 0;
        });
    }

    private static JsonObject totals(Path file, SavedState saved) {
        return JsonObject.of("file", file)
                .with("znodes", saved.state().tree().nodeCount())
                .with("sessions", saved.state().sessions().size())
                .with("zxid", JsonObject.hex(saved.state().zxid()));
    }

    private static List<LargestSubtrees.Size> largestSubtrees(Tree tree) {
        LargestSubtrees sizes = new LargestSubtrees(SHOWN_SUBTREES);
        for (Bytes path = Paths.ROOT; path != null; path = tree.rows().next(path, true)) {
            sizes.add(Objects.requireNonNull(tree.rows().find(path)));
        }
        return sizes.finish();
    }

    @Command(name = "verify", mixinStandardHelpOptions = true, description = "Verifies all checksums in the files.")
    int verify(
            @Parameters(paramLabel = "FILE", arity = "1..*", description = "Files or dataDirs.") List<Path> files,
            @Mixin JsonOption json) {
        int code = 0;
        for (Path file : files) {
            code = Math.max(code, run(out -> {
                try {
                    SavedState saved = checked(read(file));
                    json.print(totals(file, saved).with("good", true), file + ": good, " + summary(saved));
                    return 0;
                } catch (TransferException e) {
                    json.print(JsonObject.of("file", file).with("good", false).with("error", e.getMessage()));
                    throw e;
                }
            }));
        }
        return code;
    }

    @Command(name = "dump", mixinStandardHelpOptions = true, description = "Prints the znodes, one per line.")
    int dump(
            @Parameters(paramLabel = "FILE", description = "File or dataDir.") Path file,
            @Option(names = "--path", defaultValue = "/", paramLabel = "PATH", description = "Only this subtree.")
                    String path,
            @Option(names = "--json", description = "Prints one JSON object per line.") boolean isJson) {
        Bytes below = subtree(spec, path);
        return run(out -> {
            boolean[] isFound = {false};
            Consumer<StoredZnode> printer = node -> {
                Bytes visited = node.path();
                if (TreeDifference.isBelow(visited, below)) {
                    isFound[0] = true;
                    out.println(isJson ? json(visited, node) : name(visited) + "\t" + data(node));
                }
            };
            SavedZnodes.visit(chosen(file), printer, this::warn);
            if (!isFound[0]) {
                warn(file + " has no znode " + path);
            }
            return 0;
        });
    }

    /** Checks the value of {@code --path}. An invalid path would match nothing, and look like a result. */
    static Bytes subtree(CommandSpec command, String path) {
        Bytes bytes = Paths.of(path);
        if (!Paths.isValid(bytes)) {
            throw new ParameterException(
                    command.commandLine(),
                    "--path must start with a slash and must not end with one, for example /app");
        }
        return bytes;
    }

    private static String name(Bytes path) {
        return path.length() == 0 ? "/" : text(path);
    }

    private static String text(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.UTF_8);
    }

    private static String data(StoredZnode node) {
        Bytes data = node.data();
        return data == null ? "null" : JsonText.inline(data.toArray());
    }

    private static String json(Bytes path, StoredZnode node) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("path", name(path));
        Bytes data = node.data();
        JsonText.putData(object, data == null ? null : data.toArray());
        object.put("czxid", "0x" + Long.toHexString(node.czxid()));
        object.put("mzxid", "0x" + Long.toHexString(node.mzxid()));
        object.put("ctime", node.ctime());
        object.put("mtime", node.mtime());
        object.put("version", node.version());
        object.put("aversion", node.aversion());
        object.put(
                "acl",
                node.acl().stream()
                        .map(entry -> entry.perms() + ":"
                                + text(entry.scheme() == null ? Bytes.EMPTY : entry.scheme()) + ":"
                                + text(entry.id() == null ? Bytes.EMPTY : entry.id()))
                        .toList());
        return Json.compact(object);
    }

    @Command(
            name = "diff",
            mixinStandardHelpOptions = true,
            description = "Compares the znodes of two files.",
            footer = {"", "Exit codes: 0 equal, 1 different or unreadable, 2 invalid command line."})
    int diff(
            @Parameters(index = "0", paramLabel = "BEFORE", description = "File or dataDir.") Path before,
            @Parameters(index = "1", paramLabel = "AFTER", description = "File or dataDir.") Path after,
            @Option(names = "--path", defaultValue = "/", paramLabel = "PATH", description = "Only this subtree.")
                    String path,
            @Mixin JsonOption json) {
        Bytes below = subtree(spec, path);
        return run(out -> {
            SavedState one = read(before);
            SavedState other = read(after);
            int differences = printDifferences(one.state(), other.state(), below, json);
            checked(one);
            checked(other);
            return differences == 0 ? 0 : FAILED;
        });
    }

    /** Prints one line for each znode that differs, and returns their number. */
    private static int printDifferences(ZooKeeperState before, ZooKeeperState after, Bytes below, JsonOption json) {
        int[] count = new int[1];
        TreeDifference.between(before, after, below, found -> {
            count[0]++;
            print(found, json);
        });
        return count[0];
    }

    static void print(TreeDifference found, JsonOption json) {
        String fields = found.fields().isEmpty() ? "" : "  " + String.join(", ", found.fields());
        String change = JsonObject.word(found.change());
        json.print(
                JsonObject.of("path", name(found.path())).with("change", change).with("fields", found.fields()),
                "%-8s %s%s".formatted(change, name(found.path()), fields));
    }
}
