package synod.cli.container;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.client.Auth;
import synod.client.Client;
import synod.client.Event;
import synod.client.NotConnectedException;
import synod.client.ServerErrorException;
import synod.server.state.Release;

/**
 * Runs one command or a script as ZooKeeper's {@code zkCli.sh} does: with its syntax, results and exit codes, but without its
 * greeting, prompts and log. A script continues after a failed command, and the last command gives the exit code.
 */
final class ZkCli implements Client.Listener {
    private static final String USAGE = "zkCli.sh [-server HOST:PORT] [-timeout MILLIS] [COMMAND]";
    private static final int UNKNOWN_COMMAND = 127;

    private final PrintStream out;
    private final PrintStream err;
    private final List<Auth> logins;
    private String server;
    private int timeoutMillis = 30_000;
    private @Nullable Client client;
    private volatile boolean printsWatches = true;

    ZkCli(ImageVariables variables, PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
        this.logins = ScriptSession.logins(variables);
        this.server = "localhost:" + variables.number("ZOO_PORT_NUMBER", "2181");
    }

    /** Runs the command in the arguments, or else the lines of the input. Returns the exit code. */
    int run(List<String> arguments, BufferedReader input) throws IOException, InterruptedException {
        List<String> command = takeOptions(arguments);
        connect();
        try {
            if (!command.isEmpty()) {
                return command.get(0).equals("quit") ? 0 : attempt(command);
            }
            int code = 0;
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                List<String> words = ZkCliArguments.split(line);
                if (!words.isEmpty()) {
                    if (words.get(0).equals("quit")) {
                        break;
                    }
                    code = attempt(words);
                }
            }
            return code;
        } catch (IllegalArgumentException e) {
            // A wrong number or wrong Base64 also ends ZooKeeper's client, so the next lines must not run.
            err.println("The script ends at a wrong value: " + e.getMessage());
            return 1;
        } finally {
            close();
        }
    }

    /** Reads the options before the command, and returns the command. */
    private List<String> takeOptions(List<String> arguments) {
        Deque<String> words = new ArrayDeque<>(arguments);
        while (!words.isEmpty() && words.element().startsWith("-")) {
            String option = words.remove();
            if (option.equals("-server") && !words.isEmpty()) {
                server = words.remove();
            } else if (option.equals("-timeout")
                    && !words.isEmpty()
                    && words.element().matches("[1-9][0-9]{0,8}")) {
                timeoutMillis = Integer.parseInt(words.remove());
            } else if (!option.equals("-waitforconnection") && !option.equals("-r")) {
                throw new SetupException("cannot use " + option + " in " + USAGE + ". For TLS, see synod shell --help");
            }
        }
        return List.copyOf(words);
    }

    private void connect() throws InterruptedException {
        close();
        client = ScriptSession.builder(server, timeoutMillis, logins)
                .listener(this)
                .connect();
    }

    private void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    private int attempt(List<String> words) throws InterruptedException {
        try {
            return execute(words.get(0), words.subList(1, words.size()));
        } catch (ServerErrorException e) {
            err.println(ZkCliException.text(e));
        } catch (NotConnectedException e) {
            boolean hasExpired = e.reason() == NotConnectedException.Reason.SESSION_EXPIRED;
            err.println(
                    "KeeperErrorCode = " + (hasExpired ? "Session expired: " : "ConnectionLoss: ") + e.getMessage());
        } catch (ZkCliException e) {
            err.println(e.getMessage());
        }
        return 1;
    }

    private int execute(String name, List<String> words) throws InterruptedException {
        switch (name) {
            case "connect" -> {
                server = words.isEmpty() ? server : words.get(0);
                connect();
            }
            case "close" -> close();
            case "version" -> out.println("ZooKeeper CLI version: " + Release.PROTOCOL);
            case "printwatches" -> {
                if (words.isEmpty()) {
                    out.println("printwatches is " + (printsWatches ? "on" : "off"));
                } else {
                    printsWatches = words.get(0).equals("on");
                }
            }
            default -> {
                return send(name, words);
            }
        }
        return 0;
    }

    private int send(String name, List<String> words) throws InterruptedException {
        if (client == null) {
            out.println("Not connected");
            return 0;
        }
        ZkCliCommands commands = new ZkCliCommands(client, out, err);
        if (!commands.has(name)) {
            err.println(USAGE);
            commands.usages().forEach(usage -> err.println("\t" + usage));
            err.println("\tclose, connect [host:port], printwatches [on|off], quit, version");
            err.println("Command not found: " + name + ". For more, see synod --help");
            return UNKNOWN_COMMAND;
        }
        commands.run(name, words);
        return 0;
    }

    @Override
    public void onEvent(Event event) {
        if (printsWatches) {
            out.println("\nWATCHER::\n\nWatchedEvent state:SyncConnected type:"
                    + event.kind().apiName() + " path:" + event.path() + " zxid: " + event.zxid());
        }
    }

    @Override
    public void onState(Client.State state, String detail) {
        if (state == Client.State.EXPIRED) {
            err.println("The session has expired. The next commands fail, until \"connect\" opens a new one.");
        }
    }
}
