package synod.feature.zookeeper;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.api.ApiCall;
import synod.server.api.JsonObject;
import synod.server.api.SlicedWork;
import synod.server.recipes.RecipeContender;
import synod.server.recipes.RecipePaths;
import synod.service.zookeeper.access.BytesComparator;
import synod.service.zookeeper.tree.EphemeralScan;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/**
 * One answer of {@code GET /api/v1/tree/PATH?op=recipes&order=session}. Its cursor is a place in the index of ephemerals, so all pages
 * together scan the index once. For the event loop only.
 */
final class RecipesBySession {
    /** The heap of an entry in {@link #seen}, without the bytes of its paths. */
    private static final int ENTRY_BYTES = 128;

    /**
     * The last ephemeral of a page. It is always one that the caller may see.
     *
     * @param zxid the state in which the first page began
     */
    private record Cursor(long zxid, long session, Bytes path) {
        private static final Pattern TEXT = Pattern.compile("(?s)(\\p{XDigit}{1,16})-(\\p{XDigit}{1,16})(/.+)");

        static Cursor parse(String text, Bytes root) {
            Matcher parts = TEXT.matcher(text);
            Bytes path = parts.matches() ? Paths.of(parts.group(3)) : root;
            if (path.equals(root) || !Paths.isValid(path) || !Paths.contains(root, path)) {
                throw new IllegalArgumentException("after must be the field next of the previous answer");
            }
            return new Cursor(
                    Long.parseUnsignedLong(parts.group(1), 16), Long.parseUnsignedLong(parts.group(2), 16), path);
        }

        String text() {
            return Long.toHexString(zxid) + "-" + Long.toHexString(session) + Paths.text(path);
        }

        /** Returns true if the scan has visited a contender. A newer one may have appeared behind the scan. */
        boolean hasPassed(RecipeContender contender, Bytes itsPath) {
            return contender.czxid() <= zxid
                    && (contender.session() == session
                            ? BytesComparator.BY_BYTES.compare(itsPath, path) <= 0
                            : contender.session() < session);
        }
    }

    private final SlicedWork work;
    private final ApiCall call;
    private final int limit;
    private final @Nullable Cursor after;
    private final long zxid;
    private final EphemeralScan ephemerals;
    private final Set<RecipePaths> seen = new HashSet<>();
    private final List<JsonObject> recipes = new ArrayList<>();
    private int searched;
    private long bytes;
    private @Nullable Cursor taken;
    private boolean isCut;
    private @Nullable RecipeDescription open;

    RecipesBySession(SlicedWork work, ApiCall call, int limit) {
        this.work = work;
        this.call = call;
        this.limit = limit;
        Cursor cursor =
                call.arguments().has("after") ? Cursor.parse(call.arguments().text("after"), call.path()) : null;
        this.after = cursor;
        this.zxid = cursor == null ? work.node().tree().lastZxid() : cursor.zxid;
        this.ephemerals = new EphemeralScan(call.path());
        if (cursor != null) {
            ephemerals.continueAfter(cursor.session, cursor.path);
        }
    }

    void start() {
        call.caller().read(work.node().tree(), call.path());
        work.start(call, node -> step(node.tree()));
    }

    private boolean step(Tree tree) {
        if (open != null) {
            describe(tree, open);
            return false;
        }
        if (!ephemerals.step(tree, (session, path) -> look(tree, session, path)) && !isCut) {
            return false;
        }
        call.answer(JsonObject.of("recipes", recipes)
                .with("searched", searched)
                .with("next", isCut ? Objects.requireNonNull(taken).text() : null));
        return true;
    }

    private void look(Tree tree, long session, Bytes path) {
        if (!RecipeDescription.isVisible(call, tree, path)) {
            return;
        }
        RecipePaths paths =
                RecipePaths.of(tree, Objects.requireNonNull(tree.rows().find(path)));
        boolean isNew = paths != null && !seen.contains(paths);
        isCut = searched == RecipeSearch.MAX_SEARCHED
                || (isNew && (recipes.size() == limit || bytes >= SlicedWork.PAGE_BYTES));
        if (isCut) {
            return;
        }
        searched++;
        taken = new Cursor(zxid, session, path);
        if (paths != null && seen.add(paths)) {
            bytes += ENTRY_BYTES + (paths.queue() == null ? 1L : 2L) * path.length();
            open = new RecipeDescription(call, paths);
        }
    }

    /** Each session that contends leads to the recipe again, so its description ends as soon as an earlier page is known to have it. */
    private void describe(Tree tree, RecipeDescription recipe) {
        boolean isDone = recipe.step(tree, (contender, row) -> {
            if (wasFoundBy(tree, recipe.paths(), contender, row)) {
                open = null;
            }
        });
        if (isDone) {
            recipe.addTo(recipes, tree);
            open = null;
        }
    }

    private boolean wasFoundBy(Tree tree, RecipePaths paths, RecipeContender contender, ZnodeRow row) {
        return after != null
                && after.hasPassed(contender, row.path())
                && Paths.contains(call.path(), Paths.parent(row.path()))
                && RecipeDescription.isVisible(call, tree, row.path())
                && paths.equals(RecipePaths.of(tree, row));
    }
}
