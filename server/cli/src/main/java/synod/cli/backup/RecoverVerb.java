package synod.cli.backup;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.admin.LossConsent;
import synod.cli.output.JsonOption;
import synod.feature.migration.SavedState;
import synod.feature.migration.StoppedFolder;
import synod.kernel.Bytes;
import synod.multipaxos.Entry;
import synod.replica.StoppedServer;
import synod.replica.log.UnusableStateException;
import synod.replica.paxos.RecoveryPlan;
import synod.replica.paxos.RecoveryPlan.UnsuitableDisksException;
import synod.server.files.TransferException;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Paths;

/** Implements {@code synod recover}, which saves the data of an ensemble that has lost most of its disks. */
@Command(
        name = "recover",
        description = "Recovers from the loss of a quorum.",
        subcommands = RecoverQuorumVerb.class,
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "If a server with data still runs, use synod recover quorum. Otherwise recover",
            "offline from the disks, which stay as they are:",
            "",
            "1. Stop all servers. Run inspect on every disk that can still be read.",
            "2. Run plan with all these files. It says what is kept and what is lost.",
            "3. Run apply on the machine that the plan names, with the code of the plan. It",
            "   writes a backup, with which synod seed starts a new ensemble.",
            "4. If a lost disk is found later, diff lists the changes that only it has.",
            "",
            "Exit codes: 0 success, 1 the files cannot be used, 2 invalid command line.",
            "",
            "Examples:",
            "  synod recover quorum --server db3:2181",
            "  synod recover inspect /var/lib/synod -o 2.json",
            "  synod recover plan 2.json 5.json -o plan.json",
            "  synod recover apply plan.json --data-dir /var/lib/synod -o saved.backup \\",
            "      --apply 5f0c91ab"
        })
public final class RecoverVerb {
    private static final int FAILED = 1;
    private static final int SHOWN = 100;
    private static final String NOTHING_LOST = "this disk has no changes that the recovery has lost";

    // Picocli sets it before a subcommand is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private interface Action {
        void run(PrintWriter out) throws TransferException, UnsuitableDisksException;
    }

    private int run(Action action) {
        try {
            action.run(spec.commandLine().getOut());
            return 0;
        } catch (TransferException | UnsuitableDisksException | UnusableStateException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return FAILED;
        }
    }

    @Command(
            name = "inspect",
            mixinStandardHelpOptions = true,
            description = "Writes down what the disk of a stopped server knows.",
            footer = {"", "The data directory is only read."})
    int inspect(
            @Parameters(paramLabel = "DIR", description = "dataDir of the server.") Path folder,
            @Option(names = "--data-log-dir", paramLabel = "DIR", description = "dataLogDir, if it has one.") @Nullable
                    Path logDirectory,
            @Option(names = "-o", required = true, paramLabel = "FILE", description = "File for synod recover plan.")
                    Path target) {
        return run(out -> {
            RecoveryPlan.Disk disk = StoppedFolder.read(folder, logDirectory).facts();
            RecoveryFiles.write(target, disk);
            out.printf(
                    "server %d of ensemble %x: chosen up to slot %d, %d later values, last write at %s%n",
                    disk.server(),
                    disk.ensemble(),
                    disk.chosen(),
                    disk.undecided().size(),
                    time(disk.lastMillis()));
            if (!disk.isVoting()) {
                out.println("this disk is damaged, or the server did not vote: it does not count for a quorum");
            }
        });
    }

    private static String time(long millis) {
        return millis == 0 ? "an unknown time" : Instant.ofEpochMilli(millis).toString();
    }

    @Command(
            name = "plan",
            mixinStandardHelpOptions = true,
            description = "Decides how to continue, and prints what is lost. Changes nothing.")
    int plan(
            @Parameters(paramLabel = "FILE", arity = "1..*", description = "Files of synod recover inspect.")
                    List<Path> files,
            @Option(names = "-o", required = true, paramLabel = "FILE", description = "File for synod recover apply.")
                    Path target) {
        return run(out -> {
            List<RecoveryPlan.Disk> disks = new ArrayList<>();
            for (Path each : files) {
                disks.add(RecoveryFiles.readDisk(each));
            }
            RecoveryPlan plan = RecoveryPlan.of(disks);
            RecoveryFiles.Plan saved = new RecoveryFiles.Plan(
                    plan.base().server(), plan.base().ensemble(), plan.base().chosen(), plan.decided());
            RecoveryFiles.write(target, saved);
            String missing = plan.missing().stream().map(String::valueOf).collect(Collectors.joining(", "));
            out.printf(
                    "Kept:         everything up to slot %d, from the disk of server %d%n",
                    saved.chosen(), saved.server());
            out.printf(
                    "Decided now:  %d later values that these disks have accepted. They are kept, because clients may%n"
                            + "              have got a success reply%s%n",
                    saved.decided().size() - plan.holes().size(), times(saved));
            out.printf(
                    "Lost:         every write after %s that only the servers %s have. Nobody here can%n"
                            + "              know how many there are. If one of these disks can be read, inspect it first%n",
                    time(plan.lossBeginsMillis(disks)), missing);
            printHoles(plan.holes(), out);
            out.printf("%nTo accept this, run on the machine of server %d:%n", saved.server());
            out.printf(
                    "  synod recover apply %s --data-dir DIR -o saved.backup --apply %2$s  # or --accept-loss %2$s%n",
                    target, saved.code());
        });
    }

    private static void printHoles(List<Long> holes, PrintWriter out) {
        if (!holes.isEmpty()) {
            out.printf(
                    "Missing:      %d slots before that time, which no disk has: %s%s%n"
                            + "              Their writes are lost. Later writes through the same servers can be lost too%n",
                    holes.size(),
                    holes.stream().limit(SHOWN).map(String::valueOf).collect(Collectors.joining(", ")),
                    holes.size() > SHOWN ? ", ..." : "");
        }
    }

    private static String times(RecoveryFiles.Plan plan) {
        List<Long> times = new ArrayList<>();
        plan.decided().values().forEach(entry -> {
            long millis = StoppedServer.timeOf(entry.value());
            if (millis > 0) {
                times.add(millis);
            }
        });
        return times.isEmpty() ? "" : " (" + time(Collections.min(times)) + " to " + time(Collections.max(times)) + ")";
    }

    @Command(
            name = "apply",
            mixinStandardHelpOptions = true,
            description = "Writes a backup with the data of the plan.",
            footer = {"", "The old data directory is only read. Move it away before synod seed."})
    int apply(
            @Parameters(paramLabel = "PLAN", description = "File of synod recover plan.") Path file,
            @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "dataDir of the server.")
                    Path folder,
            @Option(names = "--data-log-dir", paramLabel = "DIR", description = "dataLogDir, if it has one.") @Nullable
                    Path logDirectory,
            @Option(names = "-o", required = true, paramLabel = "FILE", description = "Name of the backup.")
                    Path target,
            @Mixin LossConsent consent) {
        return run(out -> {
            RecoveryFiles.Plan plan = RecoveryFiles.readPlan(file);
            if (!plan.code().equals(consent.code())) {
                throw new TransferException("nothing was written: --apply must have the code that synod recover plan"
                        + " has printed for this plan");
            }
            StoppedFolder stopped = StoppedFolder.read(folder, logDirectory);
            if (stopped.server() != plan.server() || stopped.content().ensembleId() != plan.ensemble()) {
                throw new TransferException("nothing was written: the plan needs the disk of server " + plan.server()
                        + " of ensemble " + Long.toHexString(plan.ensemble()) + ", and this is server "
                        + stopped.server()
                        + " of ensemble " + Long.toHexString(stopped.content().ensembleId()));
            }
            if (stopped.content().chosenUpTo() != plan.chosen()) {
                throw new TransferException("nothing was written: " + folder + " has changed since the plan was made."
                        + " Run synod recover inspect and plan again");
            }
            stopped.content().apply(Collections.emptySortedMap());
            Tree tree = stopped.content().zookeeper().tree();
            DecidedChanges changes = new DecidedChanges(tree);
            SavedState.writeRecovered(stopped, plan.decided(), target);
            out.printf("%s contains %d znodes%n", target, tree.nodeCount());
            printDecided(changes.all(), out);
            out.println("Move the old data directories away. Then run synod seed with this file on every voter.");
        });
    }

    private static void printDecided(SortedMap<Bytes, TreeDifference.Change> changes, PrintWriter out) {
        changes.entrySet().stream()
                .limit(SHOWN)
                .forEach(change -> out.println("decided now: "
                        + change.getValue().name().toLowerCase(Locale.ROOT) + " " + Paths.text(change.getKey())));
        if (changes.size() > SHOWN) {
            out.println("decided now: " + (changes.size() - SHOWN) + " more znodes");
        }
    }

    @Command(
            name = "diff",
            mixinStandardHelpOptions = true,
            description = "Lists the changes on an old disk that the recovery has lost.",
            footer = {"", "The data directory is only read. With -o, synod restore can bring znodes back."})
    int diff(
            @Parameters(paramLabel = "PLAN", description = "File of synod recover plan.") Path file,
            @Option(
                            names = "--from",
                            required = true,
                            paramLabel = "FILE",
                            description = "Backup of synod recover apply.")
                    Path backup,
            @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "dataDir on the old disk.")
                    Path folder,
            @Option(names = "--data-log-dir", paramLabel = "DIR", description = "dataLogDir, if it has one.") @Nullable
                    Path logDirectory,
            @Option(
                            names = "-o",
                            paramLabel = "FILE",
                            description = "Saves the disk as a backup, if it has lost changes.")
                    @Nullable
                    Path target,
            @Mixin JsonOption json) {
        return run(out -> {
            RecoveryFiles.Plan plan = RecoveryFiles.readPlan(file);
            Path saved = BackupFiles.choose(backup, spec.commandLine().getErr()::println);
            Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
            // No variable keeps the recovered tree, because the heap has room for only one.
            try (TreeSummary recovered =
                    TreeSummary.of(SavedState.read(saved, null).state().tree(), temporary)) {
                printLost(plan, recovered, StoppedFolder.read(folder, logDirectory), folder, target, json);
            } catch (IOException e) {
                throw new TransferException("the comparison needs a temporary file in " + temporary + " (" + e
                        + "). To use another directory, set SYNOD_OPTS=-Djava.io.tmpdir=DIR");
            }
        });
    }

    private static void printLost(
            RecoveryFiles.Plan plan,
            TreeSummary recovered,
            StoppedFolder old,
            Path folder,
            @Nullable Path target,
            JsonOption json)
            throws TransferException, IOException {
        StoppedServer disk = old.content();
        if (disk.ensembleId() != plan.ensemble()) {
            throw new TransferException(folder + " belongs to ensemble " + Long.toHexString(disk.ensembleId())
                    + ": name a directory of the old ensemble " + Long.toHexString(plan.ensemble()));
        }
        if (disk.lastAccepted() <= plan.chosen()) {
            json.text().println(NOTHING_LOST);
            return;
        }
        SortedMap<Long, Entry> later = laterValues(disk, plan);
        disk.apply(later);
        int[] count = new int[1];
        recovered.compare(disk.zookeeper().tree(), found -> {
            count[0]++;
            SnapshotVerb.print(found, json);
        });
        if (count[0] == 0) {
            json.text().println(NOTHING_LOST);
        } else if (target != null) {
            SavedState.writeRecovered(old, later, target);
        }
    }

    /** Returns the values after the chosen slots of a disk: for each slot the one with the highest ballot. */
    private static SortedMap<Long, Entry> laterValues(StoppedServer disk, RecoveryFiles.Plan plan) {
        SortedMap<Long, Entry> later = new TreeMap<>(disk.undecided());
        plan.decided()
                .tailMap(disk.chosenUpTo() + 1)
                .forEach((slot, decided) ->
                        later.merge(slot, decided, (own, other) -> own.ballot().isBelow(other.ballot()) ? other : own));
        return later;
    }
}
