package synod.cli.shell;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.FailureHandler;
import synod.cli.client.SingleCommand;
import synod.cli.client.VerbContext;
import synod.cli.output.TerminalStream;

/** Creates the command lines of the verbs that work in a session: as single commands, and in a shell. */
public final class ClientCommands implements AutoCloseable {
    private static final Map<String, String> EXIT_CODES = exitCodes();

    private final Map<String, Function<VerbContext, Object>> inShell;
    private final List<SingleCommand> contexts = new ArrayList<>();

    /** @param inShell the verbs of a shell by their names, in the order of its help */
    public ClientCommands(Map<String, Function<VerbContext, Object>> inShell) {
        this.inShell = inShell;
    }

    private static Map<String, String> exitCodes() {
        Map<String, String> codes = new LinkedHashMap<>();
        codes.put("0", "success");
        codes.put("1", "the server refused the request");
        codes.put("2", "invalid command line, or an input that is unreadable or too large");
        codes.put("3", "no connection, or it broke before the reply");
        return codes;
    }

    /** Creates a command that uses its own session and the standard streams. */
    public CommandLine single(Function<VerbContext, Object> verb) {
        ConnectionOptions options = new ConnectionOptions();
        SingleCommand context = new SingleCommand(
                options,
                System.in,
                TerminalStream.of(new FileOutputStream(FileDescriptor.out), TerminalStream.isTerminal('o')),
                TerminalStream.of(new FileOutputStream(FileDescriptor.err), TerminalStream.isTerminal('e')),
                TerminalStream.isTerminal('o'));
        return single(verb, options, context);
    }

    /** Returns the class of a verb, which has its annotations. */
    public static Class<?> typeOf(Function<VerbContext, Object> verb) {
        OutputStream nowhere = OutputStream.nullOutputStream();
        return verb.apply(new SingleCommand(
                        new ConnectionOptions(), InputStream.nullInputStream(), nowhere, nowhere, false))
                .getClass();
    }

    /** Creates the command that opens a shell. */
    public CommandLine shell() {
        CommandLine shell =
                withHelp(new ShellVerb(inShell, TerminalStream.isTerminal('i'), TerminalStream.isTerminal('o')));
        shell.getCommandSpec().usageMessage().abbreviateSynopsis(true);
        describeExitCodes(shell);
        return shell;
    }

    /** Ends the sessions of the commands, and flushes their output. */
    @Override
    public void close() {
        contexts.forEach(SingleCommand::close);
    }

    /** Creates a command that uses its own session. */
    public CommandLine single(Function<VerbContext, Object> verb, ConnectionOptions options, SingleCommand context) {
        contexts.add(context);
        CommandLine command = withHelp(verb.apply(context));
        List<OptionSpec> own = command.getCommandSpec().options().stream()
                .filter(option -> !option.hidden())
                .toList();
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
    static CommandLine shellLine(Map<String, Function<VerbContext, Object>> verbs, VerbContext context) {
        CommandLine root = new CommandLine(new Root());
        verbs.forEach((name, verb) -> root.addSubcommand(name, withHelp(verb.apply(context))));
        // A word such as @body.json is data.
        root.setExpandAtFiles(false);
        root.setExecutionExceptionHandler(new FailureHandler(context));
        root.setParameterExceptionHandler((failure, words) -> {
            String verb = failure.getCommandLine().getCommandName();
            context.err().line(failure.getMessage() + "; see help " + verb);
            return CommandLine.ExitCode.USAGE;
        });
        return root;
    }

    /** Creates a command with the option {@code --help}. Picocli's own mixin would also add {@code --version}, which has another meaning here. */
    private static CommandLine withHelp(Object verb) {
        CommandLine command = new CommandLine(verb);
        command.getCommandSpec()
                .addOption(CommandLine.Model.OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Prints this help.")
                        .build());
        return command;
    }

    @CommandLine.Command(name = "")
    private static final class Root implements Runnable {
        @Override
        public void run() {
            // An empty line does nothing.
        }
    }
}
