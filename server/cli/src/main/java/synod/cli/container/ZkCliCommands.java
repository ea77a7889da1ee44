package synod.cli.container;

import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.client.Auth;
import synod.client.Call;
import synod.client.Client;

/** The list of the commands of {@code zkCli.sh} that send requests, and those of them that concern the session or the ensemble. */
final class ZkCliCommands {
    private static final Pattern VERSION = Pattern.compile("(?m)^version=(.*)$");
    private static final Pattern CLIENT_ADDRESS = Pattern.compile("(?m)^server\\.[^;\n]*;([^;\n]+)");

    private final Client client;
    private final PrintStream out;
    private final ZkCliZnodes znodes;
    private final Map<String, Command> commands = new TreeMap<>();

    private interface Action {
        void run(ZkCliArguments arguments) throws InterruptedException;
    }

    /** @param options see {@link ZkCliArguments} */
    private record Command(String usage, String options, Action action) {}

    ZkCliCommands(Client client, PrintStream out, PrintStream err) {
        this.client = client;
        this.out = out;
        this.znodes = new ZkCliZnodes(client, out, err);
        ZkCliQuotas quotas = new ZkCliQuotas(znodes);
        add("create [-s] [-e] [-c] [-t ttl] path [data] [acl]", "s e c t:", znodes::create);
        add("get [-s] [-w] [-b] [-x] path", "s w b x", znodes::get);
        add("set [-s] [-v version] [-b] path data", "s v: b", znodes::set);
        add("stat [-w] path", "w", znodes::stat);
        add("ls [-s] [-w] [-R] path", "s w R", znodes::ls);
        add("delete [-v version] path", "v:", znodes::delete);
        add("deleteall path [-b batch size]", "b:", znodes::deleteAll);
        add("getAcl [-s] path", "s", znodes::acl);
        add("setAcl [-s] [-v version] [-R] path acl", "s v: R", znodes::setAcl);
        add("setquota -n|-b|-N|-B val path", "n: b: N: B:", quotas::set);
        add("listquota path", "", quotas::list);
        add("delquota [-n|-b|-N|-B] path", "n b N B", quotas::delete);
        add("getAllChildrenNumber path", "", arguments -> out.println(client.call(Call.count(arguments.path()))));
        add("getEphemerals [path]", "", this::ephemerals);
        add("sync path", "", this::sync);
        add("addWatch [-m PERSISTENT|PERSISTENT_RECURSIVE] path", "m:", this::addWatch);
        add("removewatches path [-a] [-l]", "a l", arguments -> client.removeWatches(arguments.path()));
        add("addauth scheme auth", "", this::addAuth);
        add("whoami", "", arguments -> whoAmI());
        add("config [-c] [-w] [-s]", "c w s", this::config);
        add(
                "reconfig [-s] [-add server.ID=HOST:PORT:PORT;PORT,...] [-remove ID,...]",
                "s add: remove:",
                this::reconfig);
    }

    private void add(String usage, String options, Action action) {
        commands.put(usage.split(" ", -1)[0], new Command(usage, options, action));
    }

    boolean has(String name) {
        return commands.containsKey(name);
    }

    List<String> usages() {
        return commands.values().stream().map(Command::usage).toList();
    }

    /** Runs a command that exists. */
    void run(String name, List<String> words) throws InterruptedException {
        Command command = Objects.requireNonNull(commands.get(name));
        command.action.run(new ZkCliArguments(command.usage, command.options, words));
    }

    private void ephemerals(ZkCliArguments arguments) throws InterruptedException {
        out.println(client.call(Call.ephemerals(arguments.count() == 0 ? "/" : arguments.path())));
    }

    private void sync(ZkCliArguments arguments) throws InterruptedException {
        client.call(Call.sync(arguments.path()));
        out.println("Sync is OK");
    }

    private void addWatch(ZkCliArguments arguments) throws InterruptedException {
        String mode = arguments.option("m");
        boolean isRecursive = mode == null || mode.equalsIgnoreCase("PERSISTENT_RECURSIVE");
        if (arguments.count() != 1 || !(isRecursive || "PERSISTENT".equalsIgnoreCase(mode))) {
            throw arguments.wrongUse();
        }
        client.call(isRecursive ? Call.watchSubtree(arguments.path()) : Call.watch(arguments.path()));
    }

    private void addAuth(ZkCliArguments arguments) throws InterruptedException {
        client.authenticate(new Auth(arguments.value(0), arguments.count() > 1 ? arguments.value(1) : ""));
    }

    private void whoAmI() throws InterruptedException {
        out.println("Auth scheme: User");
        client.call(Call.whoAmI()).forEach(identity -> out.println(identity.scheme() + ": " + identity.user()));
    }

    private void config(ZkCliArguments arguments) throws InterruptedException {
        client.call(Call.sync(ScriptSession.MEMBERS));
        Call.Data reply = client.call(Call.data(ScriptSession.MEMBERS, arguments.has("w")));
        String text = ScriptSession.text(reply);
        out.println(arguments.has("c") ? found(VERSION, text) + " " + found(CLIENT_ADDRESS, text) : text);
        znodes.printIfAsked(arguments, reply.stat());
    }

    private static String found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).collect(Collectors.joining(","));
    }

    private void reconfig(ZkCliArguments arguments) throws InterruptedException {
        if (!arguments.has("add") && !arguments.has("remove")) {
            throw arguments.wrongUse();
        }
        Call.Data reply = client.call(Call.reconfig(serverLines(arguments.option("add")), arguments.option("remove")));
        out.println("Committed new configuration:\n" + ScriptSession.text(reply));
        znodes.printIfAsked(arguments, reply.stat());
    }

    /** Some scripts write a backslash and an n before the line. ZooKeeper ignores them. */
    private static @Nullable String serverLines(@Nullable String lines) {
        return lines == null ? null : lines.replace("\\n", "").strip().toLowerCase(Locale.ROOT);
    }
}
