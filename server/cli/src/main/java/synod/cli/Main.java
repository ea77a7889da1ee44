package synod.cli;

import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;
import synod.cli.admin.BackupVerb;
import synod.cli.admin.DoctorVerb;
import synod.cli.admin.LadderVerb;
import synod.cli.admin.LimitsVerb;
import synod.cli.admin.LoginVerb;
import synod.cli.admin.MemberVerb;
import synod.cli.admin.MigrateVerb;
import synod.cli.admin.MirrorVerb;
import synod.cli.admin.TokenVerb;
import synod.cli.admin.TopVerb;
import synod.cli.admin.UpgradeVerb;
import synod.cli.locks.LockVerb;
import synod.cli.locks.LocksVerb;
import synod.cli.shell.UnknownVerb;
import synod.cli.shell.Verbs;
import synod.cli.transfer.RecoverVerb;
import synod.cli.transfer.SnapshotVerb;
import synod.cli.tx.TxVerb;
import synod.server.Logs;
import synod.server.Release;

/** Command line of Synod. Exit codes: 0 success, 1 failure, 2 invalid command line, or not enough memory. A server has more exit codes. */
@Command(
        name = "synod",
        description = "A coordination service: ZooKeeper's client protocol on a Multi-Paxos log.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        subcommands = {
            ServerVerb.class,
            EnsembleVerb.class,
            DoctorVerb.class,
            LoginVerb.class,
            SeedVerb.class,
            DetachVerb.class,
            MemberVerb.class,
            MigrateVerb.class,
            MirrorVerb.class,
            UpgradeVerb.class,
            LimitsVerb.class,
            LadderVerb.class,
            TopVerb.class,
            TokenVerb.class,
            BackupVerb.class,
            SnapshotVerb.class,
            LockVerb.class,
            LocksVerb.class,
            RecoverVerb.class,
            SimVerb.class,
            LabVerb.class,
            TxVerb.class,
            BenchVerb.class,
            CompletionVerb.class,
            CommandLine.HelpCommand.class
        },
        footer = {
            "",
            "Examples:",
            "  synod server                         a single server on port 2181",
            "  synod server zoo.cfg                 a server with this configuration",
            "  synod ensemble                       three servers on this machine",
            "  synod status                         state of each server",
            "  synod seed --from FILE --data-dir D  restore a backup on a new server",
            "  synod shell                          run client commands interactively",
            "  synod get /app/config                one command; also set, create, ls, watch",
            "  synod lock backup -- ./backup.sh     run a command while it holds a lock",
            "  synod sim multipaxos --seeds 100     simulate ensembles with faults",
            "  synod lab                            draw protocol runs",
            "  synod tx demo --crash list           transactions with a killed process",
            "",
            "SYNOD_OPTS contains options for Java. JAVA_HOME selects the Java installation."
        })
public final class Main implements Runnable {
    /** Commands that need neither the shell nor its libraries. */
    private static final List<String> OTHERS = List.of(
            "server",
            "ensemble",
            "doctor",
            "login",
            "seed",
            "detach",
            "member",
            "migrate",
            "mirror",
            "upgrade",
            "limits",
            "ladder",
            "top",
            "token",
            "backup",
            "snapshot",
            "lock",
            "locks",
            "recover",
            "sim",
            "lab",
            "bench",
            "tx");

    // Picocli sets it before run() is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private Main() {}

    /** Runs one command and exits with its exit code. */
    public static void main(String[] args) {
        if (System.getProperty("logback.configurationFile") == null) {
            Logs.installForCommand();
        }
        // A server has its own exit codes.
        if (args.length == 0 || !List.of("server", "ensemble").contains(args[0])) {
            OutOfMemory.watchThreads();
        }
        System.exit(run(args));
    }

    static int run(String... args) {
        // Java has replaced the bytes that the locale cannot decode, so a znode would get other data than the user
        // typed.
        if (args.length > 0 && Verbs.isVerb(args[0]) && String.join("", args).indexOf('\ufffd') >= 0) {
            System.err.println("synod: an argument is not text in the encoding of the locale, "
                    + System.getProperty("native.encoding")
                    + ". For UTF-8, set LC_ALL=C.UTF-8. Other data can come from --file or the standard input");
            return CommandLine.ExitCode.USAGE;
        }
        // A single command starts faster if the other commands are not created.
        boolean isSingle = args.length > 0 && (Verbs.isVerb(args[0]) || OTHERS.contains(args[0]));
        try (Verbs verbs = new Verbs()) {
            return line(verbs, isSingle ? args[0]::equals : verb -> true).execute(args);
        } catch (UncheckedIOException e) {
            // The reader has closed the pipe, for example "| head".
            System.err.println("synod: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        } catch (OutOfMemoryError e) {
            return OutOfMemory.report();
        }
    }

    static CommandLine line() {
        return line(new Verbs(), verb -> true);
    }

    private static CommandLine line(Verbs verbs, Predicate<String> isWanted) {
        CommandLine line = new CommandLine(new Main());
        line.setExecutionExceptionHandler((failure, command, result) -> {
            if (OutOfMemory.isCauseOf(failure)) {
                return OutOfMemory.report();
            }
            // A command of a group can have the name of a shell command, as in "token create".
            if (line.equals(command.getParent()) && Verbs.isVerb(command.getCommandName())) {
                return command.getExecutionExceptionHandler().handleExecutionException(failure, command, result);
            }
            PrintWriter err = command.getErr();
            if (failure instanceof UserErrorException) {
                err.println("synod: " + failure.getMessage());
                return CommandLine.ExitCode.USAGE;
            }
            // An unexpected error: the developers need the stack trace.
            failure.printStackTrace(err);
            return CommandLine.ExitCode.SOFTWARE;
        });
        line.setParameterExceptionHandler(new UnknownVerbs(line.getParameterExceptionHandler()));
        // An argument such as @body.json is data, or it belongs to the command of "synod lock".
        line.setExpandAtFiles(false);
        verbs.addTo(line, isWanted);
        line.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, new CommandList());
        return line;
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    /** Reports unknown commands. Passes other errors of the command line to {@code others}. */
    private record UnknownVerbs(IParameterExceptionHandler others) implements IParameterExceptionHandler {
        @Override
        public int handleParseException(ParameterException failure, String[] args) throws Exception {
            CommandLine line = failure.getCommandLine();
            if (line.getParent() == null
                    && failure instanceof UnmatchedArgumentException unmatched
                    && !unmatched.getUnmatched().get(0).startsWith("-")) {
                String word = unmatched.getUnmatched().get(0);
                line.getErr()
                        .println("synod: "
                                + UnknownVerb.atCommandLine(
                                        word, line.getSubcommands().keySet()));
                return CommandLine.ExitCode.USAGE;
            }
            return others.handleParseException(failure, args);
        }
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            Release release = Release.current();
            return new String[] {
                "synod " + release.version() + ", client protocol of ZooKeeper " + Release.PROTOCOL,
                "Java " + Runtime.version() + " on " + System.getProperty("os.name")
            };
        }
    }
}
