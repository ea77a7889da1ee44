package synod.cli.shell;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Table of the commands for znodes. Adds them to command lines. */
public final class Verbs implements AutoCloseable {
    /**
     * System property with the standard streams that are terminals: some of the letters i, o and e. The script {@code
     * bin/synod} sets it.
     */
    static final String TERMINALS = "synod.terminals";

    private static final Map<String, Function<VerbContext, Object>> ALL = all();
    private static final List<String> SHELL_ONLY = List.of("addauth");
    private static final Map<String, String> EXIT_CODES = exitCodes();

    private final List<SingleCommand> contexts = new ArrayList<>();

    private static Map<String, Function<VerbContext, Object>> all() {
        Map<String, Function<VerbContext, Object>> all = new LinkedHashMap<>();
        all.put("get", GetVerb::new);
        all.put("set", SetVerb::new);
        all.put("create", CreateVerb::new);
        all.put("delete", DeleteVerb::new);
        all.put("ls", LsVerb::new);
        all.put("tree", TreeVerb::new);
        all.put("stat", StatVerb::new);
        all.put("count", CountVerb::new);
        all.put("acl", AclVerb::new);
        all.put("guard", GuardVerb::new);
        all.put("watch", WatchVerb::new);
        all.put("multi", MultiVerb::new);
        all.put("restore", RestoreVerb::new);
        all.put("export", ExportVerb::new);
        all.put("import", ImportVerb::new);
        all.put("sync", SyncVerb::new);
        all.put("whoami", WhoAmIVerb::new);
        all.put("addauth", AddAuthVerb::new);
        all.put("session", SessionVerb::new);
        all.put("ephemerals", EphemeralsVerb::new);
        all.put("status", StatusVerb::new);
        return all;
    }

    private static Map<String, String> exitCodes() {
        Map<String, String> codes = new LinkedHashMap<>();
        codes.put("0", "success");
        codes.put("1", "the server refused the request");
        codes.put("2", "invalid command line, or an input that is unreadable or too large");
        codes.put("3", "no connection, or it broke before the reply");
        return codes;
    }

    /** Returns the names of all commands, including {@code shell}. */
    public static List<String> names() {
        List<String> names = new ArrayList<>(ALL.keySet());
        names.add("shell");
        return names;
    }

    /** Returns true if {@code synod WORD} runs one of these commands, including {@code shell}. */
    public static boolean isVerb(String word) {
        return word.equals("shell") || (ALL.containsKey(word) && !SHELL_ONLY.contains(word));
    }

    /**
     * Adds the commands to a command line. Each uses its own session and the standard streams.
     *
     * @param isWanted selects the commands; a command line with only one command starts faster
     */
    public void addTo(CommandLine root, Predicate<String> isWanted) {
        String terminals = System.getProperty(TERMINALS, "");
        for (Map.Entry<String, Function<VerbContext, Object>> verb : ALL.entrySet()) {
            if (isVerb(verb.getKey()) && isWanted.test(verb.getKey())) {
                ConnectionOptions options = new ConnectionOptions();
                SingleCommand context = new SingleCommand(
                        options,
                        System.in,
                        new FileOutputStream(FileDescriptor.out),
                        new FileOutputStream(FileDescriptor.err),
                        terminals.contains("o"));
                root.addSubcommand(verb.getKey(), singleCommand(verb.getKey(), options, context));
            }
        }
        if (isWanted.test("shell")) {
            CommandLine shell =
                    withHelp(new CommandLine(new ShellVerb(terminals.contains("i"), terminals.contains("o"))));
            shell.getCommandSpec().usageMessage().abbreviateSynopsis(true);
            describeExitCodes(shell);
            root.addSubcommand("shell", shell);
        }
    }

    /** Ends the sessions of the commands, and flushes their output. */
    @Override
    public void close() {
        contexts.forEach(SingleCommand::close);
    }

    /** Creates a command that uses its own session. */
    CommandLine singleCommand(String name, ConnectionOptions options, SingleCommand context) {
        contexts.add(context);
        CommandLine command = of(name, context);
        List<OptionSpec> own = List.copyOf(command.getCommandSpec().options());
        command.addMixin("connection", options);
        describeOnly(own, command);
        describeExitCodes(command);
        command.setExecutionExceptionHandler(new FailureHandler(context));
        return command;
    }

    /** Makes the help describe only the command's own options, and mention the connection options in one line. */
    private static void describeOnly(List<OptionSpec> own, CommandLine command) {
        command.getCommandSpec().usageMessage().abbreviateSynopsis(true);
        command.getHelpSectionMap()
                .put(
                        UsageMessageSpec.SECTION_KEY_OPTION_LIST,
                        help -> help.optionListExcludingGroups(own)
                                + String.format("%nFor --server, --auth, --tls and others, see synod shell --help%n"));
    }

    private static void describeExitCodes(CommandLine command) {
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        if (usage.exitCodeList().isEmpty()) {
            usage.exitCodeListHeading("%nExit codes:%n").exitCodeList(EXIT_CODES);
        }
    }

    /** Creates the command line of a shell. Its commands share the session of the shell. */
    static CommandLine shellLine(VerbContext context) {
        CommandLine root = new CommandLine(new Root());
        for (String verb : ALL.keySet()) {
            root.addSubcommand(verb, of(verb, context));
        }
        root.setExecutionExceptionHandler(new FailureHandler(context));
        root.setParameterExceptionHandler((failure, words) -> {
            String verb = failure.getCommandLine().getCommandName();
            context.err().line(failure.getMessage() + "; see help " + verb);
            return CommandLine.ExitCode.USAGE;
        });
        return root;
    }

    /** Adds the option {@code --help}. Picocli's own mixin would also add {@code --version}, which has another meaning here. */
    private static CommandLine withHelp(CommandLine command) {
        command.getCommandSpec()
                .addOption(CommandLine.Model.OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Prints this help.")
                        .build());
        return command;
    }

    private static CommandLine of(String name, VerbContext context) {
        Function<VerbContext, Object> verb = ALL.get(name);
        if (verb == null) {
            throw new IllegalArgumentException("unknown command " + name);
        }
        return withHelp(new CommandLine(verb.apply(context)));
    }

    @CommandLine.Command(name = "")
    private static final class Root implements Runnable {
        @Override
        public void run() {
            // An empty line does nothing.
        }
    }
}
