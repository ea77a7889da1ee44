package synod.cli.container;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.ServerErrorException;

/** The commands of {@code zkCli.sh} that start scripts and probes use, with ZooKeeper's output. */
final class ZkCli {
    private static final String USAGE =
            "zkCli.sh [-server HOST:PORT] [-timeout MILLIS] has these commands: ls PATH, get PATH,"
                    + " create PATH [DATA], set PATH DATA, delete PATH, config, reconfig [-add LINES] [-remove NUMBERS]."
                    + " For everything else, see synod --help";

    private final PrintStream out;

    ZkCli(PrintStream out) {
        this.out = out;
    }

    /** A request, and the output for its reply. */
    private interface Step {
        void run(Client client) throws InterruptedException;
    }

    /** Runs one command. Returns 1 if the server refuses it. */
    int run(List<String> arguments, ImageVariables variables, PrintStream err) throws InterruptedException {
        List<String> words = new ArrayList<>(arguments);
        words.remove("-waitforconnection");
        Map<String, String> options = takeOptions(words, List.of("-server", "-timeout"));
        String timeout = options.getOrDefault("-timeout", "30000");
        if (words.isEmpty() || !timeout.matches("[1-9][0-9]{0,8}")) {
            throw new SetupException(USAGE);
        }
        Step step = step(words.get(0), new ArrayList<>(words.subList(1, words.size())));
        String server = options.getOrDefault("-server", "localhost:" + variables.number("ZOO_PORT_NUMBER", "2181"));
        try (Client client = ScriptSession.open(server, Integer.parseInt(timeout), ScriptSession.logins(variables))) {
            step.run(client);
            return 0;
        } catch (ServerErrorException e) {
            err.println(
                    switch (e.code()) {
                        case NO_NODE -> "Node does not exist: " + e.path();
                        case NODE_EXISTS -> "Node already exists: " + e.path();
                        case NOT_EMPTY -> "Node not empty: " + e.path();
                        case NO_AUTH -> "Insufficient permission : " + e.path();
                        default -> e.getMessage();
                    });
            return 1;
        }
    }

    /** Removes the leading options with their values from the words. */
    private static Map<String, String> takeOptions(List<String> words, List<String> names) {
        Map<String, String> options = new TreeMap<>();
        while (words.size() >= 2 && names.contains(words.get(0))) {
            String name = words.remove(0);
            options.put(name, words.remove(0));
        }
        return options;
    }

    private Step step(String command, List<String> words) {
        if (command.equals("reconfig")) {
            return reconfig(words);
        }
        if (command.equals("config") && words.isEmpty()) {
            return client -> out.println(ScriptSession.latest(client, ScriptSession.MEMBERS));
        }
        if (words.isEmpty() || !words.get(0).startsWith("/")) {
            throw new SetupException(USAGE);
        }
        String path = words.get(0);
        byte[] data = words.size() == 2 ? words.get(1).getBytes(StandardCharsets.UTF_8) : null;
        return switch (command + " " + words.size()) {
            case "ls 1" ->
                client -> out.println(
                        new TreeSet<>(client.call(Call.children(path, false)).names()));
            case "get 1" -> client -> out.println(ScriptSession.text(client.call(Call.data(path, false))));
            case "create 1", "create 2" ->
                client -> out.println("Created "
                        + client.call(Call.create(path, data, AccessRule.OPEN, CreateOptions.PERSISTENT))
                                .path());
            case "set 2" -> client -> client.call(Call.set(path, data, -1));
            case "delete 1" -> client -> client.call(Call.delete(path, -1));
            default -> throw new SetupException(USAGE);
        };
    }

    private Step reconfig(List<String> words) {
        Map<String, String> options = takeOptions(words, List.of("-add", "-remove"));
        if (options.isEmpty() || !words.isEmpty()) {
            throw new SetupException(USAGE);
        }
        Call<Call.Data> call = Call.reconfig(withoutLineBreak(options.get("-add")), options.get("-remove"));
        return client -> out.println("Committed new configuration:\n" + ScriptSession.text(client.call(call)));
    }

    /** Some scripts write a backslash and an n before the line. ZooKeeper ignores them. */
    private static @Nullable String withoutLineBreak(@Nullable String lines) {
        return lines == null ? null : lines.replace("\\n", "").strip();
    }
}
