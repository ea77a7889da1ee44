package synod.cli.restore;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminException;
import synod.cli.client.AclAdvice;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.znodes.Pipeline;
import synod.cli.znodes.Progress;
import synod.cli.znodes.TreeWalk;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.kernel.Bytes;
import synod.service.zookeeper.restore.SavedZnode;
import synod.tree.Acl;
import synod.tree.Stat;

/** Reads a subtree of the ensemble, to compare it with saved znodes. */
final class PresentTree {
    private final Map<String, Stat> stats = new LinkedHashMap<>();
    private final List<String> unreadable = new ArrayList<>();
    private final Map<String, Long> lifetimes = new HashMap<>();
    private final Predicate<String> isLeftOut;

    /** Zeros and ones. Their slices stand for data that differs from the saved data, so that the command need not keep both. */
    private final byte[][] fillers = {new byte[0], new byte[0]};

    /** Reads the names and the Stats. A missing root gives an empty tree. */
    PresentTree(VerbContext context, String root) throws InterruptedException {
        isLeftOut = path -> SubtreeUpdate.isLeftOut(context, root, path);
        try {
            new TreeWalk(context.client(), new Progress(context, "znodes found"), TreeWalk.Order.BY_NAME)
                    .run(root, this::collect);
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.NO_AUTH && stats.isEmpty()) {
                unreadable.add(root);
            } else if (e.code() != ServerError.NO_NODE) {
                throw e;
            }
        }
    }

    private void collect(TreeWalk.Znode znode) {
        if (isLeftOut.test(znode.path())) {
            return;
        }
        Stat stat = znode.stat();
        if (stat != null) {
            stats.put(znode.path(), stat);
        } else {
            unreadable.add(znode.path());
        }
    }

    /** Returns the readable znodes, each parent before its children. */
    Map<String, Stat> stats() {
        return stats;
    }

    /** Returns the highest znodes that the session may not read. */
    List<String> unreadable() {
        return unreadable;
    }

    /** Returns the kinds that the server has reported to {@link #znodes}, in the format of {@link synod.tree.Lifetime}. */
    Map<String, Long> lifetimes() {
        return lifetimes;
    }

    static AdminException cannotRead(VerbContext context, String path) {
        return new AdminException(
                AdminException.FAILED, "cannot read " + HumanText.inline(path) + " (NoAuth): " + AclAdvice.of(context));
    }

    /** Returns the number in the next sequential name. Each create and each delete of a child counts in {@code cversion}. */
    static int sequence(Stat stat) {
        return (stat.cversion() + stat.numChildren()) >>> 1;
    }

    /** Returns the znodes. Their data is right only in its length, and in that it equals the saved data or differs from it. */
    Map<String, SavedZnode> znodes(Client client, Map<String, SavedZnode> saved) throws InterruptedException {
        Map<String, List<Acl>> lists = new HashMap<>();
        // Only a parent and a saved znode need their list.
        List<String> listed = stats.entrySet().stream()
                .filter(each -> each.getValue().numChildren() > 0 || saved.containsKey(each.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        read(client, listed, Call::attributes, (path, reply) -> {
            lists.put(path, SubtreeText.entries(reply.acl()));
            reply.lifetime().ifPresent(lifetime -> lifetimes.put(path, lifetime));
        });
        Set<String> equal = new HashSet<>();
        read(
                client,
                listed.stream().filter(saved::containsKey).toList(),
                path -> Call.data(path, false),
                (path, reply) -> {
                    byte[] data = reply.data();
                    if (Objects.equals(
                            data == null ? null : Bytes.wrap(data),
                            Objects.requireNonNull(saved.get(path)).data())) {
                        equal.add(path);
                    }
                });
        Map<String, SavedZnode> znodes = new LinkedHashMap<>();
        stats.forEach((path, stat) -> {
            SavedZnode old = saved.get(path);
            List<Acl> acl = lists.getOrDefault(path, Acl.OPEN);
            Bytes data = old == null ? null : old.data();
            if (!equal.contains(path)) {
                data = other(data, stat.dataLength());
            }
            // A reader without the permission admin sees no hashes.
            boolean isAsSaved = old != null && !acl.equals(old.acl()) && acl.equals(SessionRights.masked(old.acl()));
            znodes.put(
                    path,
                    new SavedZnode(
                            data, old != null && isAsSaved ? old.acl() : acl, stat.ephemeralOwner(), sequence(stat)));
        });
        return znodes;
    }

    private @Nullable Bytes other(@Nullable Bytes saved, int length) {
        if (length == 0) {
            return saved != null && saved.length() == 0 ? null : Bytes.EMPTY;
        }
        int first = saved != null && saved.length() > 0 && saved.at(0) == 0 ? 1 : 0;
        if (fillers[first].length < length) {
            fillers[first] = new byte[Math.max(length, 2 * fillers[first].length)];
            fillers[first][0] = (byte) first;
        }
        return Bytes.wrap(fillers[first], 0, length);
    }

    /** Reads znodes in order, without those that were deleted meanwhile. */
    private <T> void read(
            Client client, Collection<String> paths, Function<String, Call<T>> request, BiConsumer<String, T> replies)
            throws InterruptedException {
        Pipeline<String, T> pipeline = new Pipeline<>(client, (each, reply, refused) -> {
            if (reply != null) {
                replies.accept(each, reply);
            } else if (refused != null && refused.code() != ServerError.NO_NODE) {
                throw refused;
            }
        });
        for (String each : paths) {
            pipeline.send(
                    each,
                    request.apply(each),
                    Objects.requireNonNull(stats.get(each)).dataLength());
        }
        pipeline.finish();
    }
}
