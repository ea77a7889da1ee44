package synod.cli.znodes;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.cli.client.ShellPaths;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.tree.Stat;

/** Writes that make a subtree of the ensemble equal to saved znodes. */
final class SubtreeUpdate {
    /** Change of one znode. Its request has a copy of the data, so it is created when it is sent. */
    private record Change(String what, String path, long bytes, Supplier<Call<?>> call) {}

    private final VerbContext context;

    SubtreeUpdate(VerbContext context) {
        this.context = context;
    }

    /** Returns the path if clients can replace its subtree. */
    static String checkedRoot(String path) {
        String root = ShellPaths.checked(path);
        if (root.equals("/") || root.equals("/zookeeper") || root.startsWith("/zookeeper/")) {
            throw new UsageException(root + " cannot be restored into a running ensemble: name a znode below the root");
        }
        return root;
    }

    /**
     * Prints the changes. Returns false if there are none.
     *
     * @param saved the znodes by path, each parent before its children
     * @param deletes true to delete the persistent znodes that were not saved
     * @param isApplied true to make the changes
     */
    boolean run(String root, Map<String, SavedTree.Znode> saved, boolean deletes, boolean isApplied)
            throws InterruptedException {
        Client client = context.client();
        List<Change> changes = changes(client, root, saved, deletes);
        if (changes.isEmpty()) {
            return false;
        }
        for (Change change : changes) {
            context.out().line(change.what + " " + HumanText.inline(change.path));
        }
        if (isApplied) {
            apply(client, changes);
        } else {
            context.err().line("synod: nothing was changed; add --apply to do this");
        }
        return true;
    }

    private List<Change> changes(Client client, String root, Map<String, SavedTree.Znode> saved, boolean deletes)
            throws InterruptedException {
        Map<String, Stat> present = new TreeMap<>();
        try {
            collect(new TreeWalk(client, new Progress(context, "znodes found")).read(root, Integer.MAX_VALUE), present);
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.NO_NODE) {
                throw e;
            }
        }
        List<Change> changes = new ArrayList<>();
        List<String> later = new ArrayList<>(present.keySet());
        // Children go first.
        Collections.reverse(later);
        for (String each : later) {
            Stat stat = present.get(each);
            if (deletes && !saved.containsKey(each) && stat != null && stat.ephemeralOwner() == 0) {
                changes.add(new Change("delete", each, 0, () -> Call.delete(each, -1)));
            }
        }
        for (Map.Entry<String, SavedTree.Znode> entry : saved.entrySet()) {
            SavedTree.Znode znode = entry.getValue();
            String each = entry.getKey();
            if (!present.containsKey(each)) {
                changes.add(new Change(
                        "create",
                        each,
                        znode.length(),
                        () -> Call.create(each, znode.data(), znode.acl(), znode.options())));
            }
        }
        addChanged(client, present, saved, changes);
        return changes;
    }

    /** Adds the znodes of a walk. */
    static void collect(TreeWalk.Znode znode, Map<String, Stat> present) {
        ServerError refusal = znode.refusal();
        if (refusal != null && refusal != ServerError.NO_NODE) {
            throw new UsageException(
                    "cannot read " + znode.path() + " (" + refusal.apiName() + "): log in with --auth");
        }
        Stat stat = znode.stat();
        if (stat != null) {
            present.put(znode.path(), stat);
        }
        znode.children().forEach(child -> collect(child, present));
    }

    private static void addChanged(
            Client client, Map<String, Stat> present, Map<String, SavedTree.Znode> saved, List<Change> changes)
            throws InterruptedException {
        Pipeline<String, Call.Data> data = new Pipeline<>(client, (each, reply, refused) -> {
            SavedTree.Znode znode = saved.get(each);
            if (refused != null) {
                throw refused;
            }
            if (reply != null && znode != null && !Arrays.equals(reply.data(), znode.data())) {
                changes.add(new Change("set", each, znode.length(), () -> Call.set(each, znode.data(), -1)));
            }
        });
        Pipeline<String, Call.AccessList> lists = new Pipeline<>(client, (each, reply, refused) -> {
            SavedTree.Znode znode = saved.get(each);
            if (refused != null) {
                throw refused;
            }
            if (reply != null && znode != null && !reply.acl().equals(znode.acl())) {
                changes.add(new Change("acl", each, 0, () -> Call.setAcl(each, znode.acl(), -1)));
            }
        });
        for (String each : saved.keySet()) {
            Stat stat = present.get(each);
            if (stat != null) {
                data.send(each, Call.data(each, false), stat.dataLength());
            }
        }
        data.finish();
        for (String each : saved.keySet()) {
            if (present.containsKey(each)) {
                lists.send(each, Call.acl(each));
            }
        }
        lists.finish();
    }

    private void apply(Client client, List<Change> changes) throws InterruptedException {
        @Nullable ServerErrorException[] first = {null};
        int[] done = {0};
        Pipeline<Change, Object> pipeline = new Pipeline<>(client, (change, reply, refused) -> {
            if (refused == null) {
                done[0]++;
            } else if (first[0] == null) {
                first[0] = refused;
            }
        });
        for (Change change : changes) {
            send(pipeline, change);
        }
        pipeline.finish();
        context.err().line("synod: " + done[0] + " of " + changes.size() + " changes were made");
        ServerErrorException refused = first[0];
        if (refused != null) {
            throw refused;
        }
    }

    @SuppressWarnings("unchecked") // Only the errors of the replies are used.
    private static void send(Pipeline<Change, Object> pipeline, Change change) throws InterruptedException {
        pipeline.send(change, (Call<Object>) change.call.get(), change.bytes);
    }
}
