package synod.cli.znodes;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.cli.client.ShellPaths;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Quota;

/** Reads and writes quotas in ZooKeeper's layout: two znodes for each subtree, below {@code /zookeeper/quota}. */
record QuotaZnodes(Client client) {
    private static final String ROOT = "/zookeeper/quota";
    private static final String LIMITS = "zookeeper_limits";
    private static final String STATS = "zookeeper_stats";

    record Entry(String path, Quota limits, Quota used) {}

    /** Returns the quotas above, at and below a path, ordered by their paths. */
    List<Entry> around(String path) throws InterruptedException {
        List<Entry> found = new ArrayList<>();
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            add(path.substring(0, end), found);
        }
        Deque<String> open = new ArrayDeque<>(List.of(path.equals("/") ? "" : path));
        while (!open.isEmpty()) {
            String subtree = open.pop();
            Call.Children children = unless(ServerError.NO_NODE, Call.children(ROOT + subtree));
            for (String name : children == null ? List.<String>of() : children.names()) {
                if (name.equals(LIMITS)) {
                    add(subtree, found);
                } else if (!name.equals(STATS)) {
                    open.push(subtree + "/" + name);
                }
            }
        }
        found.sort(Comparator.comparing(Entry::path));
        return found;
    }

    private void add(String subtree, List<Entry> found) throws InterruptedException {
        Call.Data limits = read(subtree, LIMITS);
        if (limits != null) {
            found.add(new Entry(subtree, parse(limits), parse(read(subtree, STATS))));
        }
    }

    /** Creates or changes a quota. A second call completes an interrupted one. */
    void set(String subtree, UnaryOperator<Quota> change) throws InterruptedException {
        String names = subtree + "/";
        for (int end = names.indexOf('/', 1); end > 0; end = names.indexOf('/', end + 1)) {
            unless(ServerError.NODE_EXISTS, create(ROOT + names.substring(0, end), new byte[0]));
        }
        Call.Data old = read(subtree, LIMITS);
        byte[] limits = change.apply(parse(old)).text().toArray();
        if (old == null) {
            client.call(create(znode(subtree, LIMITS), limits));
        } else {
            client.call(Call.set(znode(subtree, LIMITS), limits, old.stat().version()));
        }
        // The server counts the subtree when this znode appears.
        unless(
                ServerError.NODE_EXISTS,
                create(znode(subtree, STATS), new Quota(0, 0, -1, -1).text().toArray()));
    }

    /** Removes a quota, and the znodes above it that no other quota needs. Returns false if there was none. */
    boolean remove(String subtree) throws InterruptedException {
        boolean isFound = deleteUnless(ServerError.NO_NODE, znode(subtree, LIMITS));
        deleteUnless(ServerError.NO_NODE, znode(subtree, STATS));
        String unused = ROOT + subtree;
        while (isFound && !unused.equals(ROOT) && deleteUnless(ServerError.NOT_EMPTY, unused)) {
            unused = ShellPaths.parent(unused);
        }
        return isFound;
    }

    private static String znode(String subtree, String name) {
        return ROOT + subtree + "/" + name;
    }

    private static Call<?> create(String znode, byte[] data) {
        return Call.create(znode, data, AccessRule.OPEN, CreateOptions.PERSISTENT);
    }

    private Call.@Nullable Data read(String subtree, String name) throws InterruptedException {
        return unless(ServerError.NO_NODE, Call.data(znode(subtree, name), false));
    }

    private static Quota parse(Call.@Nullable Data znode) {
        byte[] text = znode == null ? null : znode.data();
        return Quota.parse(text == null ? null : Bytes.wrap(text));
    }

    /** Returns false after the expected error. */
    private boolean deleteUnless(ServerError expected, String znode) throws InterruptedException {
        try {
            client.call(Call.delete(znode));
            return true;
        } catch (ServerErrorException e) {
            if (e.code() != expected) {
                throw e;
            }
            return false;
        }
    }

    /** Returns the result of a call, or null after the expected error. */
    private <R> @Nullable R unless(ServerError expected, Call<R> call) throws InterruptedException {
        try {
            return client.call(call);
        } catch (ServerErrorException e) {
            if (e.code() != expected) {
                throw e;
            }
            return null;
        }
    }
}
