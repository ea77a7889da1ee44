package synod.feature.zookeeper;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.api.ApiCall;
import synod.server.api.JsonObject;
import synod.server.api.SlicedWork;
import synod.server.api.VisibleWalk;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Lifetime;
import synod.tree.Paths;

/**
 * One answer of {@code GET /api/v1/tree/PATH?op=recipes}: the locks and elections of Curator and kazoo in a subtree. A walk finds their
 * znodes by the names of the ephemeral children. A second pass orders the children of each, also those that the caller may not read, so
 * that a waiter never appears as the holder. For the event loop only.
 */
final class RecipeSearch {
    private static final int MAX_RECIPES = 100;
    private static final int MAX_SHOWN = 20;
    private static final int MAX_SEARCHED = 200_000;
    private static final int LABEL_BYTES = 80;

    private static final Pattern NAME = Pattern.compile(
            "(?:_c_[-0-9a-f]{32,36}-(lock-|latch-|lease-|__READ__|__WRIT__)|[0-9a-f]{32}(__lock__|__rlock__))(-?\\d{9,10})");

    /** A child of a recipe. It has no data, because a page must not keep large values alive. */
    private record Contender(
            String name, String marker, long session, long sinceMillis, String label, boolean isVisible) {
        String mode() {
            return switch (marker) {
                case "__READ__", "__rlock__" -> "shared";
                case "lease-" -> "lease";
                default -> "exclusive";
            };
        }
    }

    private final SlicedWork work;
    private final ApiCall call;
    private final int limit;
    private final Set<Bytes> parents = new LinkedHashSet<>();
    private final List<JsonObject> recipes = new ArrayList<>();
    private int searched;
    private long bytes;

    /** The first contenders of the current recipe, by sequence number. */
    private final TreeMap<String, Contender> first = new TreeMap<>();

    private int contenders;

    /** The last child that the second pass has seen; null before the first one. */
    private @Nullable Bytes at;

    RecipeSearch(SlicedWork work, ApiCall call) {
        this.work = work;
        this.call = call;
        this.limit = call.arguments().number("limit", 50, 1, MAX_RECIPES);
    }

    void start() {
        VisibleWalk walk = new VisibleWalk(call).resumed();
        walk.run(work, this::look, () -> {
            ArrayDeque<Bytes> open = new ArrayDeque<>(parents);
            work.start(call, node -> {
                if (open.isEmpty()) {
                    call.answer(JsonObject.of("recipes", recipes)
                            .with("searched", searched)
                            .with("next", walk.next()));
                    return true;
                }
                if (step(node.tree(), open.getFirst())) {
                    open.removeFirst();
                }
                return false;
            });
        });
    }

    private static @Nullable Matcher nameOf(ZnodeRow row) {
        Matcher name = row.isEphemeral() ? NAME.matcher(Paths.text(ZnodeFields.name(row.path()))) : null;
        return name != null && name.matches() ? name : null;
    }

    private boolean look(ZnodeRow row) {
        // The parent of the root of the walk is outside the subtree.
        boolean isContender = nameOf(row) != null && !row.path().equals(call.path());
        boolean isNew = isContender && !parents.contains(Paths.parent(row.path()));
        if (searched == MAX_SEARCHED || (isNew && (parents.size() == limit || bytes >= SlicedWork.PAGE_BYTES))) {
            return false;
        }
        searched++;
        if (isNew) {
            parents.add(Paths.parent(row.path()));
            bytes += row.path().length();
        }
        return true;
    }

    /** Looks at the next child. Returns true after the last one. */
    private boolean step(Tree tree, Bytes parent) {
        Bytes path = at == null ? tree.rows().next(parent, true) : tree.rows().next(at, false);
        if (path != null && Paths.contains(parent, path)) {
            at = path;
            add(Objects.requireNonNull(tree.rows().find(path)));
            return false;
        }
        // The permissions may have changed since the walk.
        if (!first.isEmpty() && call.caller().firstHidden(tree, call.path(), parent) == null) {
            recipes.add(recipe(parent));
        }
        first.clear();
        contenders = 0;
        at = null;
        return true;
    }

    private void add(ZnodeRow row) {
        Matcher name = nameOf(row);
        if (name == null) {
            return;
        }
        contenders++;
        Bytes data = Objects.requireNonNullElse(row.data(), Bytes.EMPTY);
        // Both libraries compare the numbers as text.
        first.put(
                name.group(3) + name.group(),
                new Contender(
                        name.group(),
                        name.group(1) == null ? name.group(2) : name.group(1),
                        Lifetime.owner(row.lifetime()),
                        row.ctime(),
                        Paths.text(data.slice(0, Math.min(LABEL_BYTES, data.length()))),
                        call.caller().may(Acl.READ, row.acl())));
        if (first.size() > MAX_SHOWN) {
            first.pollLastEntry();
        }
    }

    private JsonObject recipe(Bytes parent) {
        List<JsonObject> shown = new ArrayList<>();
        int index = 0;
        int place = 0;
        boolean areShared = true;
        for (Contender contender : first.values()) {
            areShared &= !contender.mode().equals("exclusive");
            boolean holds = index++ == 0 || areShared;
            place += holds ? 0 : 1;
            if (contender.isVisible) {
                shown.add(JsonObject.of("name", contender.name)
                        .with("session", JsonObject.hex(contender.session))
                        .with("mode", contender.mode())
                        .with("place", place)
                        .with("since", contender.sinceMillis)
                        .with("label", contender.label));
            }
        }
        String marker = first.firstEntry().getValue().marker;
        return JsonObject.of("path", Paths.text(parent))
                .with("library", marker.endsWith("lock__") ? "kazoo" : "Curator")
                .with("kind", marker.equals("latch-") ? "election" : marker.equals("lease-") ? "semaphore" : "lock")
                .with("numContenders", contenders)
                .with("contenders", shown);
    }
}
