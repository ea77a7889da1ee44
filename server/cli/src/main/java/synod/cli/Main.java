package synod.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;
import synod.cli.client.Durations;
import synod.cli.client.LocaleText;
import synod.cli.client.UsageException;
import synod.cli.output.HumanText;
import synod.cli.output.OutputException;
import synod.cli.output.StandardOutput;
import synod.cli.output.TerminalStream;
import synod.cli.shell.ClientCommands;
import synod.cli.shell.UnknownVerb;
import synod.server.Logs;
import synod.server.state.Release;

/** Command line of Synod. Exit codes: 0 success, 1 failure, 2 invalid command line, or not enough memory. A server has more exit codes. */
@Command(
        name = "synod",
        description = "A coordination service: ZooKeeper's client protocol on a Multi-Paxos log.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        footer = {
            "",
            "Examples:",
            "  synod server                         a standalone server on port 2181",
            "  synod server zoo.cfg                 a server with this configuration",
            "  synod ensemble                       three servers on this machine",
            "  synod status                         state of each server",
            "  synod seed --from FILE --data-dir D  restore a backup on a new server",
            "  synod shell                          run client commands interactively",
            "  synod get /app/config                one command; also set, create, ls, watch",
            "  synod lock backup -- ./backup.sh     run a command under a distributed lock",
            "  synod sim multipaxos --seeds 100     simulate ensembles with faults",
            "  synod lab                            draw protocol runs",
            "  synod tx demo --crash list           transactions with a killed process",
            "",
            "Environment: SYNOD_SERVER, SYNOD_ADMIN, SYNOD_AUTH_FILE, SYNOD_TLS_TRUST,",
            "SYNOD_TLS_KEY, SYNOD_REPLY_TIMEOUT and so on are the defaults of the connection",
            "options with these names. SYNOD_TIMEOUT is that of the session's --timeout, and",
            "SYNOD_CONNECT_TIMEOUT that of --connect-timeout in the lock commands.",
            "SYNOD_OPTS adds JVM options, and JAVA_HOME selects the Java installation."
        })
public final class Main implements Runnable {
    private static final List<String> VERSION = List.of("-V", "--version");
    private static final String HELP = "help";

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
        boolean isServer = args.length > 0 && List.of("server", "ensemble").contains(args[0]);
        if (!isServer) {
            OutOfMemory.watchThreads();
        }
        StandardOutput output = new StandardOutput();
        installStreams(output);
        int code = run(args);
        System.out.flush();
        // The exit code of a server tells why it has stopped, not whether its log is complete.
        String error = isServer ? null : output.error();
        if (error != null) {
            System.err.println("synod: " + error);
        }
        System.exit(error != null && code == 0 ? CommandLine.ExitCode.SOFTWARE : code);
    }

    private static void installStreams(StandardOutput output) {
        System.setOut(new PrintStream(
                TerminalStream.of(output, TerminalStream.isTerminal('o')), true, StandardCharsets.UTF_8));
        if (TerminalStream.isTerminal('e')) {
            System.setErr(new PrintStream(
                    TerminalStream.of(new FileOutputStream(FileDescriptor.err), true), true, StandardCharsets.UTF_8));
        }
        // The colours of the help would be escaped too.
        System.setProperty("picocli.ansi", "false");
    }

    static int run(String... args) {
        Verb named = args.length == 0 ? null : find(Verbs.ALL, args[0]);
        // A znode or a file would get another text than the user has typed. The command of a lock gets the original
        // bytes.
        if (named != null && !named.name().equals("lock") && LocaleText.isDamaged(String.join("", args))) {
            System.err.println("synod: " + LocaleText.refusal("an argument")
                    + (isClient(named) ? ". Other data can come from --file or the standard input" : ""));
            return CommandLine.ExitCode.USAGE;
        }
        try (ClientCommands commands = new ClientCommands(Verbs.ofShell(Verbs.ALL))) {
            // In the encoding of the locale, a name could lose characters.
            return execute(
                    line(Verbs.ALL, needed(named, List.of(args)), commands)
                            .setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8))
                            .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8)),
                    args);
        } catch (OutputException e) {
            System.err.println("synod: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        } catch (OutOfMemoryError e) {
            return OutOfMemory.report();
        }
    }

    /** Returns the verbs to create. Picocli needs some milliseconds for each one, and the list in the help needs none. */
    static List<Verb> needed(@Nullable Verb named, List<String> args) {
        if (named != null && !named.name().equals(HELP)) {
            return named.kind() == Verb.Kind.ABOUT_OTHERS ? Verbs.ALL : List.of(named);
        }
        return Verbs.ALL.stream()
                .filter(verb -> verb.name().equals(HELP) || args.contains(verb.name()))
                .toList();
    }

    /**
     * Runs a command. Each one prints the release if {@code --version} is its only argument. It is no option of the commands for
     * znodes, where it means the version of a znode: {@code create /a --version 3} must not report success.
     */
    static int execute(CommandLine line, String... args) {
        CommandLine command = line;
        for (int i = 0; i < args.length - 1 && command != null; i++) {
            if (i < args.length - 2 || !isAction(command, args[i])) {
                command = command.getSubcommands().get(args[i]);
            }
        }
        boolean asksForRelease = command != null && args.length > 0 && VERSION.contains(args[args.length - 1]);
        return asksForRelease ? line.execute("--version") : line.execute(args);
    }

    /** Returns true for the second word of a command such as {@code quota set}, which picocli knows as a parameter. */
    private static boolean isAction(CommandLine command, String word) {
        return word.matches("[a-z]+")
                && command.getCommandSpec().positionalParameters().stream()
                        .anyMatch(parameter -> parameter.paramLabel().equals("ACTION"));
    }

    /** Runs the parsed command. For a script, help in place of the job of {@code synod lock} must not look like success. */
    private static int executeParsed(List<Verb> verbs, ParseResult parsed) {
        ParseResult verb = parsed.subcommand();
        if (verb != null
                && verb.commandSpec().name().equals("lock")
                && !verb.matchedPositionals().isEmpty()
                && (verb.isUsageHelpRequested() || verb.isVersionHelpRequested())) {
            PrintWriter err = parsed.commandSpec().commandLine().getErr();
            err.println("synod: no command was run, because -h, --help, -V and --version do not go with the name of a"
                    + " lock. Write synod lock NAME -- COMMAND ARGUMENTS, or synod lock --help");
            return CommandLine.ExitCode.USAGE;
        }
        String refusal =
                verb == null || isClient(find(verbs, verb.commandSpec().name())) ? null : ChrootRule.refusal(verb);
        if (refusal != null) {
            parsed.commandSpec().commandLine().getErr().println("synod: " + refusal);
            return CommandLine.ExitCode.USAGE;
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    /** Gives the release to the commands that have the option for it. Picocli does not pass it down. */
    private static void shareVersion(CommandLine command) {
        command.getCommandSpec().versionProvider(new Version());
        command.getSubcommands().values().forEach(Main::shareVersion);
    }

    /** Returns the verb that {@code synod NAME} runs, or null. */
    private static @Nullable Verb find(List<Verb> verbs, String name) {
        for (Verb verb : verbs) {
            if (verb.name().equals(name) && verb.command() != null) {
                return verb;
            }
        }
        return null;
    }

    private static boolean isClient(@Nullable Verb verb) {
        return verb != null && verb.kind() == Verb.Kind.CLIENT;
    }

    /** Returns a command line with these verbs. Sessions that they open end with the process. */
    public static CommandLine line(List<Verb> verbs) {
        return line(verbs, verbs, new ClientCommands(Verbs.ofShell(verbs)));
    }

    /** @param verbs those of {@code listed} that can be run */
    static CommandLine line(List<Verb> listed, List<Verb> verbs, ClientCommands commands) {
        CommandLine line = new CommandLine(new Main());
        // Picocli passes the next settings to the commands that exist. Clients are added later, and keep their own
        // handlers.
        add(line, verbs, commands, false);
        line.setExecutionExceptionHandler((failure, command, result) -> {
            if (OutOfMemory.isCauseOf(failure)) {
                return OutOfMemory.report();
            }
            if (failure instanceof InvalidPathException invalid) {
                String name = "the file name " + HumanText.inline(invalid.getInput());
                command.getErr()
                        .println("synod: "
                                + (LocaleText.isDamaged(name)
                                        ? LocaleText.refusal(name)
                                        : name + " is invalid: " + invalid.getReason()));
                return CommandLine.ExitCode.USAGE;
            }
            // A command of a group can have the name of a shell command, as in "token create".
            if (line.equals(command.getParent()) && isClient(find(verbs, command.getCommandName()))) {
                return command.getExecutionExceptionHandler().handleExecutionException(failure, command, result);
            }
            PrintWriter err = command.getErr();
            if (failure instanceof OutputException) {
                err.println("synod: " + failure.getMessage());
                return CommandLine.ExitCode.SOFTWARE;
            }
            if (failure instanceof UserErrorException || failure instanceof UsageException) {
                err.println("synod: " + failure.getMessage());
                return CommandLine.ExitCode.USAGE;
            }
            // An unexpected error: the developers need the stack trace.
            failure.printStackTrace(err);
            return CommandLine.ExitCode.SOFTWARE;
        });
        line.setParameterExceptionHandler(new UnknownVerbs(listed, line.getParameterExceptionHandler()));
        // An argument such as @body.json is data, or it belongs to the command of "synod lock".
        line.setExpandAtFiles(false);
        add(line, verbs, commands, true);
        shareVersion(line);
        line.setExecutionStrategy(parsed -> executeParsed(verbs, parsed));
        line.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, new CommandList(listed));
        return line;
    }

    private static void add(CommandLine line, List<Verb> verbs, ClientCommands commands, boolean areClients) {
        for (Verb verb : verbs) {
            Function<ClientCommands, CommandLine> command = verb.command();
            if (command != null && isClient(verb) == areClients) {
                line.addSubcommand(verb.name(), command.apply(commands));
            }
        }
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    /** Reports unknown commands. Passes other errors of the command line to {@code others}. */
    private record UnknownVerbs(List<Verb> verbs, IParameterExceptionHandler others)
            implements IParameterExceptionHandler {
        @Override
        public int handleParseException(ParameterException failure, String[] args) throws Exception {
            CommandLine line = failure.getCommandLine();
            if (!line.getSubcommands().isEmpty()
                    && failure instanceof UnmatchedArgumentException unmatched
                    && !unmatched.getUnmatched().get(0).startsWith("-")) {
                String word = unmatched.getUnmatched().get(0);
                List<String> names = verbs.stream()
                        .filter(verb -> verb.command() != null)
                        .map(Verb::name)
                        .toList();
                line.getErr()
                        .println("synod: "
                                + (line.getParent() == null
                                        ? UnknownVerb.atCommandLine(word, names)
                                        : UnknownVerb.inGroup(
                                                line.getCommandSpec().qualifiedName(),
                                                word,
                                                line.getSubcommands().keySet())));
                return CommandLine.ExitCode.USAGE;
            }
            List<String> durations = line.getCommandSpec().options().stream()
                    .filter(option -> option.paramLabel().equals(Durations.LABEL))
                    .map(OptionSpec::longestName)
                    .sorted()
                    .toList();
            if (!durations.isEmpty()
                    && failure instanceof UnmatchedArgumentException unknown
                    && unknown.getUnmatched().stream().anyMatch(word -> word.matches("--timeout(=.*)?"))) {
                line.getErr().println("synod: this command has no --timeout; use " + String.join(" or ", durations));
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
                "synod " + release.build() + ", client protocol of ZooKeeper " + Release.PROTOCOL,
                "Java " + Runtime.version() + " on " + System.getProperty("os.name")
            };
        }
    }
}
