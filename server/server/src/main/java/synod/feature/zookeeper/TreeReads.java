package synod.feature.zookeeper;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.client.AccessRule;
import synod.kernel.Bytes;
import synod.server.api.ApiCall;
import synod.server.api.ApiCaller;
import synod.server.api.JsonObject;
import synod.server.api.SlicedWork;
import synod.server.api.TextSearch;
import synod.server.api.VisibleWalk;
import synod.server.state.LargestSubtrees;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Paths;

/** Answers {@code GET /api/v1/tree/PATH} from the applied state of this server. For the event loop only. */
final class TreeReads {
    private static final int MAX_CHILDREN = 5_000;
    private static final int MAX_HITS = 1_000;
    private static final int MAX_SUBTREES = 500;

    /** A search returns after this many znodes, so that a page can show its progress, or stop. */
    private static final int MAX_SEARCHED = 200_000;

    private static final int EXCERPT_BYTES = 80;

    /** A page of children, of hits or of an export ends after this many bytes. */
    private static final int PAGE_BYTES = SlicedWork.PAGE_BYTES;

    private final SlicedWork work;

    TreeReads(SlicedWork work) {
        this.work = work;
    }

    void answer(ApiCall call) {
        switch (call.arguments().word("op", "read", "children", "search", "count", "usage", "export", "recipes")) {
            case "children" -> {
                if (call.arguments().word("order", "name", "storage").equals("name")) {
                    children(call);
                } else {
                    storedChildren(call);
                }
            }
            case "search" -> search(call);
            case "count" -> count(call);
            case "usage" -> usage(call);
            case "recipes" -> RecipeSearch.answer(work, call);
            case "export" -> export(call);
            default -> call.answer(znode(work.node().tree(), call.path(), call.caller()));
        }
    }

    private static JsonObject znode(Tree tree, Bytes path, ApiCaller caller) {
        ZnodeRow row = caller.read(tree, path);
        Znode znode = new Znode();
        tree.find(path, znode);
        int allowed = 0;
        for (int permission = 1; permission <= Acl.ALL; permission <<= 1) {
            allowed |= caller.may(permission, row.acl()) ? permission : 0;
        }
        return JsonObject.of("path", Paths.text(path))
                .with("value", ZnodeFields.value(row.data()))
                .with("stat", ZnodeFields.stat(znode.stat()))
                .with("kind", ZnodeFields.kind(row))
                .with(
                        "ttlMillis",
                        Lifetime.hasTtl(row.lifetime()) ? Long.valueOf(Lifetime.ttlMillis(row.lifetime())) : null)
                .with("acl", ZnodeFields.acl(row.acl(), caller))
                .with("may", new AccessRule(allowed, "", "").letters())
                .with("descendants", znode.descendants())
                .with("quota", quota(tree, path, caller));
    }

    /** Returns the quota of a znode or of its nearest ancestor that has one; null if there is none. */
    private static @Nullable JsonObject quota(Tree tree, Bytes path, ApiCaller caller) {
        for (Bytes at = path; at.length() > 1; at = Paths.parent(at)) {
            String folder = Paths.text(Paths.QUOTA) + Paths.text(at);
            String limits = text(tree, folder + "/zookeeper_limits", caller);
            if (limits != null) {
                return JsonObject.of("path", Paths.text(at))
                        .with("limits", limits)
                        .with("usage", text(tree, folder + "/zookeeper_stats", caller));
            }
        }
        return null;
    }

    private static @Nullable String text(Tree tree, String path, ApiCaller caller) {
        ZnodeRow row = tree.rows().find(Paths.of(path));
        Bytes data = row != null && caller.may(Acl.READ, row.acl()) ? row.data() : null;
        return data == null ? null : Paths.text(data);
    }

    /** The tree keeps children in the order of their hashes, so each page looks at all of them and keeps the first names. */
    private void children(ApiCall call) {
        int limit = call.arguments().number("limit", 500, 1, MAX_CHILDREN);
        String after = call.arguments().text("after", "");
        TextSearch match = new TextSearch(call.arguments().text("match", ""));
        int rootLength = call.path().length();
        TreeMap<String, ZnodeRow> first = new TreeMap<>();
        long[] bytes = {0};
        // The first name for which the page had no room.
        @Nullable String[] beyond = {null};
        VisibleWalk.Visitor collect = row -> {
            Bytes name = ZnodeFields.name(row.path());
            String text = Paths.text(name);
            String end = beyond[0];
            boolean isInPage = text.compareTo(after) > 0 && (end == null || text.compareTo(end) < 0);
            if (isInPage && row.path().length() > rootLength && match.indexIn(name) >= 0) {
                bytes[0] += first.put(text, row) == null ? row.path().length() : 0;
                while (first.size() > limit || (bytes[0] > PAGE_BYTES && first.size() > 1)) {
                    Map.Entry<String, ZnodeRow> last = Objects.requireNonNull(first.pollLastEntry());
                    bytes[0] -= last.getValue().path().length();
                    beyond[0] = last.getKey();
                }
            }
            return true;
        };
        new VisibleWalk(call)
                .flat()
                .run(
                        work,
                        collect,
                        () -> answerChildren(call, first.values(), beyond[0] == null ? null : first.lastKey()));
    }

    /** Lists children in the order of the tree, where a page costs only its own size. */
    private void storedChildren(ApiCall call) {
        int limit = call.arguments().number("limit", 500, 1, MAX_CHILDREN);
        String after = call.arguments().text("after", "");
        TextSearch match = new TextSearch(call.arguments().text("match", ""));
        List<ZnodeRow> page = new ArrayList<>();
        int[] searched = {0};
        long[] bytes = {0};
        VisibleWalk.Visitor collect = row -> {
            if (page.size() == limit || searched[0] == MAX_SEARCHED || bytes[0] >= PAGE_BYTES) {
                return false;
            }
            searched[0]++;
            if (!row.path().equals(call.path()) && match.indexIn(ZnodeFields.name(row.path())) >= 0) {
                page.add(row);
                bytes[0] += row.path().length();
            }
            return true;
        };
        VisibleWalk walk = after.isEmpty() ? new VisibleWalk(call).flat() : new VisibleWalk(call).flatAfter(after);
        walk.run(work, collect, () -> {
            String last = walk.next();
            answerChildren(call, page, last == null ? null : last.substring(last.lastIndexOf('/') + 1));
        });
    }

    private void answerChildren(ApiCall call, Collection<ZnodeRow> page, @Nullable String next) {
        Supplier<List<JsonObject>> children =
                () -> page.stream().map(TreeReads::child).toList();
        call.answer(JsonObject.of("children", children)
                .with(
                        "numChildren",
                        call.caller().read(work.node().tree(), call.path()).children())
                .with("next", next));
    }

    private static JsonObject child(ZnodeRow row) {
        return JsonObject.of("name", Paths.text(ZnodeFields.name(row.path())))
                .with("numChildren", row.children())
                .with("dataLength", ZnodeFields.length(row.data()))
                .with("kind", ZnodeFields.kind(row))
                .with("mtime", row.mtime());
    }

    private void search(ApiCall call) {
        String text = call.arguments().text("text");
        if (text.isEmpty()) {
            throw new IllegalArgumentException("text must not be empty");
        }
        String places = call.arguments().word("in", "both", "names", "data");
        int limit = call.arguments().number("limit", 100, 1, MAX_HITS);
        TextSearch search = new TextSearch(text);
        List<JsonObject> hits = new ArrayList<>();
        int[] searched = {0};
        int[] bytes = {0};
        VisibleWalk.Visitor look = row -> {
            if (hits.size() == limit || searched[0] == MAX_SEARCHED || bytes[0] >= PAGE_BYTES) {
                return false;
            }
            searched[0]++;
            Bytes data = places.equals("names") ? Bytes.EMPTY : Objects.requireNonNullElse(row.data(), Bytes.EMPTY);
            boolean isInName = !places.equals("data") && search.indexIn(ZnodeFields.name(row.path())) >= 0;
            int index = search.indexIn(data);
            if (isInName || index >= 0) {
                int from = Math.max(0, index - EXCERPT_BYTES / 4);
                String excerpt =
                        index < 0 ? null : Paths.text(data.slice(from, Math.min(EXCERPT_BYTES, data.length() - from)));
                bytes[0] += row.path().length();
                hits.add(JsonObject.of("path", Paths.text(row.path()))
                        .with("inName", isInName)
                        .with("inData", index >= 0)
                        .with("excerpt", excerpt));
            }
            return true;
        };
        VisibleWalk walk = new VisibleWalk(call).resumed();
        walk.run(
                work,
                look,
                () -> call.answer(JsonObject.of("hits", hits)
                        .with("searched", searched[0])
                        .with("next", walk.next())));
    }

    /** The sums of a subtree. */
    private static final class Sums {
        long znodes;
        long ephemerals;
        long bytes;

        /** Changes with each write to the subtree, except to the data or the ACL of an ephemeral znode. */
        long fingerprint;

        private static long mix(long sum, long value) {
            return new SplittableRandom(sum + value).nextLong();
        }

        boolean add(ZnodeRow row) {
            if (!row.isEphemeral()) {
                fingerprint = mix(mix(mix(mix(fingerprint, row.czxid()), row.mzxid()), row.pzxid()), row.aversion());
            }
            znodes++;
            ephemerals += row.isEphemeral() ? 1 : 0;
            bytes += ZnodeFields.length(row.data());
            return true;
        }
    }

    private void count(ApiCall call) {
        Sums sums = new Sums();
        VisibleWalk walk = new VisibleWalk(call);
        walk.run(
                work,
                sums::add,
                () -> call.answer(JsonObject.of("znodes", sums.znodes + walk.hidden())
                        .with("hidden", walk.hidden())
                        .with("ephemerals", sums.ephemerals)
                        .with("bytes", sums.bytes)
                        .with("fingerprint", JsonObject.hex(sums.fingerprint))));
    }

    private void usage(ApiCall call) {
        LargestSubtrees sizes = new LargestSubtrees(
                call.arguments().number("limit", 20, 1, MAX_SUBTREES),
                call.arguments().number("depth", Integer.MAX_VALUE, 0, Integer.MAX_VALUE));
        VisibleWalk walk = new VisibleWalk(call);
        VisibleWalk.Visitor sum = row -> {
            sizes.add(row);
            return true;
        };
        walk.run(work, sum, () -> {
            List<JsonObject> subtrees = sizes.finish().stream()
                    .map(size -> JsonObject.of("path", Paths.text(size.path()))
                            .with("znodes", size.znodes())
                            .with("dataBytes", size.dataBytes())
                            .with("memoryBytes", size.memoryBytes()))
                    .toList();
            call.answer(JsonObject.of("subtrees", subtrees).with("hidden", walk.hidden()));
        });
    }

    /** Returns the fields of a line of {@code synod export}. */
    private static JsonObject exported(ZnodeRow row, List<String> acl) {
        JsonObject znode = ZnodeFields.withData(JsonObject.of("path", Paths.text(row.path())), row.data())
                .with("acl", acl)
                .with("sequence", row.creates());
        JsonObject withKind = Lifetime.isLapsing(row.lifetime()) ? znode.with("kind", ZnodeFields.kind(row)) : znode;
        return Lifetime.hasTtl(row.lifetime())
                ? withKind.with("ttlMillis", Lifetime.ttlMillis(row.lifetime()))
                : withKind;
    }

    private void export(ApiCall call) {
        List<Supplier<JsonObject>> znodes = new ArrayList<>();
        int[] bytes = {0};
        VisibleWalk.Visitor collect = row -> {
            if (bytes[0] >= PAGE_BYTES) {
                return false;
            }
            if (!row.isEphemeral()) {
                List<Acl> acl = ZnodeFields.completeAcl(row, call.caller());
                bytes[0] += row.bytes();
                znodes.add(() -> exported(row, ZnodeFields.acl(acl, call.caller())));
            }
            return true;
        };
        VisibleWalk walk = new VisibleWalk(call).resumed();
        walk.run(
                work,
                collect,
                () -> call.answer(JsonObject.of("znodes", znodes)
                        .with("hidden", walk.hidden())
                        .with("next", walk.next())));
    }
}
