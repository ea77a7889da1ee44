package synod.cli.container;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import synod.cli.client.CreateFlags;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.tree.Stat;

/** The commands of {@code zkCli.sh} for znodes and their access lists. */
record ZkCliZnodes(Client client, PrintStream out, PrintStream err) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("EEE MMM dd HH:mm:ss zzz yyyy", Locale.US);

    /** Receives the paths of a subtree. */
    interface Visitor {
        void visit(String path) throws InterruptedException;
    }

    void create(ZkCliArguments arguments) throws InterruptedException {
        String path = arguments.value(0);
        // The server appends a number to a sequential path, so it may end with a slash.
        ZkCliArguments.checkedPath(arguments.has("s") ? path + "0" : path);
        byte[] data = arguments.count() > 1 ? arguments.value(1).getBytes(StandardCharsets.UTF_8) : null;
        List<AccessRule> acl = arguments.count() > 2 ? rules(arguments.value(2)) : AccessRule.OPEN;
        err.println("Created "
                + client.call(Call.create(path, data, acl, mode(arguments))).path());
    }

    private static CreateOptions mode(ZkCliArguments arguments) {
        String ttl = arguments.option("t");
        if (ttl != null && !ttl.matches("0*[1-9][0-9]{0,17}")) {
            throw new ZkCliException("-t needs a positive number of milliseconds");
        }
        try {
            return CreateFlags.options(
                    arguments.has("e"), arguments.has("s"), arguments.has("c"), ttl == null ? 0 : Long.parseLong(ttl));
        } catch (IllegalArgumentException e) {
            throw new ZkCliException(String.valueOf(e.getMessage()));
        }
    }

    /** Reports and leaves out wrong entries and letters, and uses the others, as ZooKeeper's client does. */
    private List<AccessRule> rules(String text) {
        List<AccessRule> rules = new ArrayList<>();
        for (String entry : text.replaceFirst(",+$", "").split(",", -1)) {
            int first = entry.indexOf(':');
            int last = entry.lastIndexOf(':');
            if (first == last) {
                err.println(entry + " does not have the form scheme:id:perm");
                continue;
            }
            int permissions = 0;
            for (int i = last + 1; i < entry.length(); i++) {
                int bit = "rwcda".indexOf(entry.charAt(i));
                if (bit < 0) {
                    err.println("Unknown perm type: " + entry.charAt(i));
                } else {
                    permissions |= 1 << bit;
                }
            }
            rules.add(new AccessRule(permissions, entry.substring(0, first), entry.substring(first + 1, last)));
        }
        return rules;
    }

    /** Old scripts ask for a watch with a word after the path. */
    private boolean isWatching(ZkCliArguments arguments) {
        if (arguments.count() > 1) {
            err.println("A word after the path is deprecated. Use -w for a watch.");
        }
        return arguments.has("w") || arguments.count() > 1;
    }

    void get(ZkCliArguments arguments) throws InterruptedException {
        Call.Data reply = client.call(Call.data(arguments.path(), isWatching(arguments)));
        byte[] data = reply.data() == null ? "null".getBytes(StandardCharsets.UTF_8) : reply.data();
        if (arguments.has("x")) {
            out.println(ByteBufUtil.prettyHexDump(Unpooled.wrappedBuffer(data)));
        } else {
            out.println(arguments.has("b") ? Base64.getEncoder().encodeToString(data) : ScriptSession.text(reply));
        }
        printIfAsked(arguments, reply.stat());
    }

    void set(ZkCliArguments arguments) throws InterruptedException {
        String text = arguments.value(1);
        byte[] data = arguments.has("b") ? Base64.getDecoder().decode(text) : text.getBytes(StandardCharsets.UTF_8);
        printIfAsked(arguments, client.call(Call.set(arguments.path(), data, arguments.version())));
    }

    void stat(ZkCliArguments arguments) throws InterruptedException {
        Call<Stat> read = Call.exists(arguments.path());
        print(client.call(isWatching(arguments) ? read.watched() : read));
    }

    void ls(ZkCliArguments arguments) throws InterruptedException {
        boolean isWatching = isWatching(arguments);
        if (arguments.has("R")) {
            walk(arguments.path(), isWatching, out::println);
        } else {
            Call.Children children = list(arguments.path(), isWatching);
            out.println(new TreeSet<>(children.names()));
            printIfAsked(arguments, children.stat());
        }
    }

    /** Visits a subtree in the order of {@code ls -R}: all children of a znode come before their own children. */
    void walk(String root, boolean isWatching, Visitor visitor) throws InterruptedException {
        client.call(Call.data(root, isWatching));
        visitor.visit(root);
        Deque<String> waiting = new ArrayDeque<>(List.of(root));
        while (!waiting.isEmpty()) {
            TreeSet<String> children = children(waiting.pop(), isWatching);
            for (String child : children) {
                visitor.visit(child);
            }
            children.descendingSet().forEach(waiting::push);
        }
    }

    private Call.Children list(String path, boolean isWatching) throws InterruptedException {
        return isWatching ? client.watchChildren(path) : client.children(path);
    }

    /** Returns the paths of the children; none if the znode does not exist. */
    TreeSet<String> children(String path, boolean isWatching) throws InterruptedException {
        TreeSet<String> paths = new TreeSet<>();
        try {
            for (String name : list(path, isWatching).names()) {
                paths.add((path.equals("/") ? "" : path) + "/" + name);
            }
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.NO_NODE) {
                throw e;
            }
        }
        return paths;
    }

    void delete(ZkCliArguments arguments) throws InterruptedException {
        if (arguments.count() > 1) {
            err.println("A version after the path has no effect. Use -v.");
        }
        client.call(Call.delete(arguments.path(), arguments.version()));
    }

    /** Deletes in batches, each all or nothing. So {@code deleteall /} leaves a small tree whole: it cannot delete the root. */
    void deleteAll(ZkCliArguments arguments) throws InterruptedException {
        String option = arguments.option("b");
        if (option != null && !option.matches("-?[0-9]{1,9}")) {
            throw new ZkCliException("-b needs a number of znodes");
        }
        int size = option == null ? 1_000 : Integer.parseInt(option);
        List<String> paths = new ArrayList<>(List.of(arguments.path()));
        client.call(Call.exists(arguments.path()));
        for (int i = 0; i < paths.size(); i++) {
            paths.addAll(children(paths.get(i), false));
        }
        List<Call<?>> batch = new ArrayList<>();
        for (int i = paths.size() - 1; i >= 0; i--) {
            batch.add(Call.delete(paths.get(i), -1));
            if (size <= 0) {
                client.call(batch.remove(0));
            } else if (batch.size() == size || i == 0) {
                try {
                    client.call(Call.multi(batch));
                } catch (ServerErrorException e) {
                    if (e.operationIndex().isEmpty()) {
                        throw e;
                    }
                    err.println("Failed to delete some node(s) in the subtree!");
                    return;
                }
                batch.clear();
            }
        }
    }

    void acl(ZkCliArguments arguments) throws InterruptedException {
        Call.AccessList list = client.call(Call.acl(arguments.path()));
        list.acl().forEach(rule -> out.println("'" + rule.scheme() + ",'" + rule.id() + "\n: " + rule.letters()));
        printIfAsked(arguments, list.stat());
    }

    void setAcl(ZkCliArguments arguments) throws InterruptedException {
        List<AccessRule> rules = rules(arguments.value(1));
        if (!arguments.has("R")) {
            printIfAsked(arguments, client.call(Call.setAcl(arguments.path(), rules, arguments.version())));
            return;
        }
        walk(arguments.path(), false, path -> {
            try {
                client.call(Call.setAcl(path, rules, arguments.version()));
            } catch (ServerErrorException e) {
                out.println("KeeperErrorCode = " + e.code().apiName() + " for " + path);
            }
        });
    }

    void printIfAsked(ZkCliArguments arguments, Stat stat) {
        if (arguments.has("s")) {
            print(stat);
        }
    }

    private void print(Stat stat) {
        out.println(String.join(
                "\n",
                "cZxid = 0x" + Long.toHexString(stat.czxid()),
                "ctime = " + time(stat.ctime()),
                "mZxid = 0x" + Long.toHexString(stat.mzxid()),
                "mtime = " + time(stat.mtime()),
                "pZxid = 0x" + Long.toHexString(stat.pzxid()),
                "cversion = " + stat.cversion(),
                "dataVersion = " + stat.version(),
                "aclVersion = " + stat.aversion(),
                "ephemeralOwner = 0x" + Long.toHexString(stat.ephemeralOwner()),
                "dataLength = " + stat.dataLength(),
                "numChildren = " + stat.numChildren()));
    }

    private static String time(long millis) {
        return TIME.format(Instant.ofEpochMilli(millis).atZone(ZoneId.systemDefault()));
    }
}
