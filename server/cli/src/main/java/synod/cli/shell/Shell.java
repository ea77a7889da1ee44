package synod.cli.shell;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.FailureHandler;
import synod.cli.client.Tokenizer;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.Printer;
import synod.client.Client;
import synod.client.Event;
import synod.client.NotConnectedException;
import synod.client.Servers;
import synod.client.Transport;

/** Runs the commands of a shell in one session. */
final class Shell implements VerbContext, Client.Listener {
    private final ConnectionOptions options;
    private final Printer out;
    private final Printer err;
    private final boolean isTerminal;
    private final CommandLine verbs;
    private volatile @Nullable LineSource lines;
    private @Nullable Client client;
    private volatile @Nullable String directory;
    private boolean isLeaving;

    /** @param isTerminal true if a person reads the output */
    Shell(
            Map<String, Function<VerbContext, Object>> verbs,
            ConnectionOptions options,
            Printer out,
            Printer err,
            boolean isTerminal) {
        this.options = options;
        this.out = out;
        this.err = err;
        this.isTerminal = isTerminal;
        this.verbs = ClientCommands.shellLine(verbs, this);
    }

    CommandLine verbs() {
        return verbs;
    }

    /**
     * Runs all lines. A script stops when its session has ended.
     *
     * @param keepsGoing true to continue after a line that failed
     * @return exit code of the last line that failed, or 0
     */
    int run(LineSource source, Client connected, boolean keepsGoing) throws IOException, InterruptedException {
        lines = source;
        client = connected;
        int lastFailure = 0;
        int number = 0;
        while (!isLeaving) {
            String line = source.next(prompt(connected));
            if (source instanceof PipedLines && !confirmSession(connected, line == null ? 0 : number + 1)) {
                lastFailure = FailureHandler.NOT_CONNECTED;
                break;
            }
            if (line == null) {
                break;
            }
            String place = source instanceof PipedLines ? "line " + (number + 1) + ": " : "";
            number++;
            int code = source.interruptibly(() -> execute(line, place));
            out.flush();
            err.flush();
            if (code != 0) {
                lastFailure = code;
                boolean hasExpired = source instanceof PipedLines && connected.state() == Client.State.EXPIRED;
                if (hasExpired || !keepsGoing) {
                    err.line("synod: stopped at line " + number
                            + (hasExpired
                                    ? ", because the session has expired"
                                    : "; use --keep-going to continue after errors"));
                    err.flush();
                    break;
                }
            }
        }
        lines = null;
        return lastFailure;
    }

    /**
     * Returns true if the session is alive, and otherwise says why the script stops. Without a connection that is unknown, and some commands
     * would not notice, because they use the admin port.
     *
     * @param line the number of the next line; 0 at the end of the script
     */
    private boolean confirmSession(Client connected, int line) throws InterruptedException {
        try {
            connected.awaitConnected();
            return true;
        } catch (NotConnectedException e) {
            String reason = e.reason() == NotConnectedException.Reason.NO_CONNECTION
                    ? "the session may have expired: no connection to " + connected.servers()
                    : e.getMessage();
            err.line("synod: " + (line == 0 ? "" : "stopped before line " + line + ": ") + reason);
            err.flush();
            return false;
        }
    }

    private String prompt(Client client) {
        return Prompt.of(
                client.state(), client.server() + (directory == null ? "" : " " + HumanText.escaped(directory)));
    }

    private int execute(String line, String place) {
        List<String> words;
        try {
            words = Tokenizer.of(line, warning -> err.line("warning: " + place + warning));
        } catch (UsageException e) {
            err.line(String.valueOf(e.getMessage()));
            return CommandLine.ExitCode.USAGE;
        }
        if (words.isEmpty()) {
            return 0;
        }
        return switch (words.get(0)) {
            case "exit", "quit" -> {
                isLeaving = true;
                yield 0;
            }
            case "help" -> help(words.subList(1, words.size()));
            default -> execute(words);
        };
    }

    private int execute(List<String> words) {
        if (!verbs.getSubcommands().containsKey(words.get(0))) {
            err.line(UnknownVerb.inShell(words.get(0), verbs.getSubcommands().keySet()));
            return CommandLine.ExitCode.USAGE;
        }
        StringWriter output = new StringWriter();
        StringWriter errors = new StringWriter();
        // Picocli resets the options of a command before each line. A command must have no other state.
        verbs.setOut(new PrintWriter(output, true));
        verbs.setErr(new PrintWriter(errors, true));
        int code = verbs.execute(words.toArray(new String[0]));
        out.text(output.toString());
        err.text(errors.toString());
        return code;
    }

    private int help(List<String> words) {
        if (words.isEmpty()) {
            verbs.getSubcommands().forEach((name, command) -> {
                String[] about = command.getCommandSpec().usageMessage().description();
                out.line(String.format(java.util.Locale.ROOT, "%-12s %s", name, String.join(" ", about)));
            });
            out.line("help COMMAND describes a command, with examples");
            out.line("exit         leaves the shell, as Ctrl-D does; Ctrl-C cancels a command");
            return 0;
        }
        CommandLine command = verbs.getSubcommands().get(words.get(0));
        if (command == null) {
            err.line(UnknownVerb.inShell(words.get(0), verbs.getSubcommands().keySet()));
            return CommandLine.ExitCode.USAGE;
        }
        out.text(command.getUsageMessage());
        return 0;
    }

    @Override
    public void onEvent(Event event) {
        print(HumanText.event(event));
    }

    @Override
    public void onState(Client.State state, String detail) {
        LineSource now = lines;
        // Before the first line, the prompt shows the connection.
        if (now != null) {
            print("-- " + detail);
        }
    }

    private void print(String text) {
        LineSource now = lines;
        if (now != null) {
            now.print(text);
        }
    }

    @Override
    public Client client() {
        Client known = client;
        if (known == null) {
            throw new IllegalStateException("the shell has no client yet");
        }
        return known;
    }

    @Override
    public Servers servers() {
        return client().servers();
    }

    @Override
    public ConnectionOptions options() {
        return options;
    }

    @Override
    public Transport transport() {
        return client().transport();
    }

    @Override
    public int replyTimeoutMillis() {
        return options.ensemble().replyMillis(ConnectionOptions.REPLY_TIMEOUT_MILLIS);
    }

    @Override
    public @Nullable String directory() {
        return directory;
    }

    void enter(String znode) {
        directory = znode;
    }

    @Override
    public Printer out() {
        return out;
    }

    @Override
    public Printer err() {
        return err;
    }

    @Override
    public boolean isTerminal() {
        return isTerminal;
    }

    @Override
    public boolean isShell() {
        return true;
    }

    @Override
    public byte[] standardInput() {
        throw new UsageException("the shell reads its commands from standard input; use --file");
    }

    @Override
    public Event awaitEvent() {
        throw new IllegalStateException("the shell prints events itself");
    }
}
