package synod.cli.shell;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.Explanation;
import synod.cli.client.FailureHandler;
import synod.cli.client.StateFolder;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.OutputException;
import synod.cli.output.Printer;
import synod.cli.output.TerminalStream;
import synod.client.Client;
import synod.client.LoginFailedException;
import synod.client.NotConnectedException;
import synod.client.ServerErrorException;
import synod.client.internal.text.UnreadableTextException;

/** Implements {@code shell}, which runs all commands in one session. */
@Command(
        name = "shell",
        description = "Runs commands in one session, interactively or from a pipe.",
        footer = {
            "",
            "Tab completes commands, options and paths. help lists the commands, and help",
            "COMMAND shows examples. Ctrl-C cancels a line or a command, and Ctrl-D exits. #",
            "starts a comment. The history omits addauth and lines that start with a space.",
            "Piped commands stop with exit code 3 if the session expires.",
            "",
            "Examples:",
            "  synod shell",
            "  synod shell --server a:2181,b:2181 --auth digest:bob:secret",
            "  printf 'create /a\\nset /a 1\\n' | synod shell"
        })
public final class ShellVerb implements Callable<Integer> {
    private final Map<String, Function<VerbContext, Object>> verbs;
    private final boolean isInteractive;
    private final boolean isTerminal;

    @Mixin
    private ConnectionOptions connection = new ConnectionOptions();

    @Option(
            names = "--keep-going",
            description = "Continues piped commands after an error, and exits with the last error's code.")
    private boolean keepsGoing;

    @Option(
            names = "--history",
            paramLabel = "FILE",
            description = "History file; default: synod/history in XDG_STATE_HOME or ~/.local/state.")
    private @Nullable Path history;

    @Option(names = "--no-history", description = "Does not store the history.")
    private boolean hasNoHistory;

    ShellVerb(Map<String, Function<VerbContext, Object>> verbs, boolean isInteractive, boolean isTerminal) {
        this.verbs = verbs;
        this.isInteractive = isInteractive;
        this.isTerminal = isTerminal && isInteractive;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Printer out = new Printer(
                TerminalStream.of(new FileOutputStream(FileDescriptor.out), TerminalStream.isTerminal('o')));
        Printer err = new Printer(
                TerminalStream.of(new FileOutputStream(FileDescriptor.err), TerminalStream.isTerminal('e')));
        Shell shell = new Shell(verbs, connection, out, err, isTerminal);
        try (Client client = connect(shell);
                LineSource lines = lines(shell, client, out)) {
            int code = shell.run(lines, client, isInteractive || keepsGoing);
            // A user who leaves the shell has seen the errors.
            return isInteractive ? 0 : code;
        } catch (NotConnectedException e) {
            return report(err, FailureHandler.NOT_CONNECTED, String.valueOf(e.getMessage()));
        } catch (ServerErrorException e) {
            // Before the first command, the server can only refuse credentials.
            String reason = Explanation.ofCredentials(e);
            return report(err, FailureHandler.REFUSED, reason == null ? String.valueOf(e.getMessage()) : reason);
        } catch (LoginFailedException | OutputException e) {
            return report(err, FailureHandler.REFUSED, String.valueOf(e.getMessage()));
        } catch (UsageException | UnreadableTextException e) {
            return report(err, CommandLine.ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
    }

    /** A person sees that the session has expired. A script would continue without its ephemeral znodes, such as a lock. */
    private Client connect(Shell shell) throws IOException, InterruptedException {
        Client.Builder builder = connection.builder(connection.servers()).listener(shell);
        return (isInteractive ? builder.renewExpiredSessions() : builder).connect();
    }

    private static int report(Printer err, int code, String message) {
        err.line("synod: " + message);
        err.flush();
        return code;
    }

    private LineSource lines(Shell shell, Client client, Printer out) throws IOException {
        if (!isInteractive) {
            return new PipedLines(new FileInputStream(FileDescriptor.in), out);
        }
        Completion completion = new Completion(shell.verbs(), shell::directory, new ServerTree(client));
        return TerminalLines.open(completion, hasNoHistory ? null : historyFile());
    }

    private Path historyFile() {
        Path chosen = history;
        return chosen == null ? StateFolder.path().resolve("history") : chosen;
    }
}
