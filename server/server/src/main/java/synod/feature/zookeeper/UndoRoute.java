package synod.feature.zookeeper;

import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.server.api.ApiCall;
import synod.server.api.JsonObject;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminArguments;
import synod.service.zookeeper.history.ChangeGroup;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.restore.ChangeSelection;
import synod.service.zookeeper.restore.RestoreSummary;
import synod.service.zookeeper.restore.Revert;
import synod.service.zookeeper.tree.TreeRows;
import synod.tree.Paths;

/**
 * Answers {@code /api/v1/undo/PATH}. {@code GET} lists the writes that take back an action or the changes of a session, and {@code POST}
 * makes them. Only admins reach it, so no access list hides a znode or forbids a write.
 */
record UndoRoute(History history, RestoreRuns runs, int maxFrameBytes) {
    void answer(ApiCall call) {
        ChangeSelection.Query query = query(call);
        Revert.Settings settings =
                new Revert.Settings(call.arguments().number("limit", 100, 0, RestoreRoute.MAX_LISTED), maxFrameBytes);
        runs.start(call, (run, view, answer) -> {
            RestoreRuns.requireReached(Math.max(query.firstZxid(), query.lastZxid()), view);
            SelectedAuthors authors = new SelectedAuthors();
            ChangeSelection selection = new ChangeSelection(query, view, authors);
            authors.addTo(answer);
            answer.with(
                    "partialActions",
                    selection.partialActions(view).stream().map(UndoRoute::json).toList());
            try (Revert revert =
                    new Revert(selection, view, run, history.files().scratch(), settings)) {
                RestoreSummary summary = revert.plan();
                run.checkMemory(summary, answer);
                AdminAnswer failure = run.isPreview()
                        ? null
                        : run.write(RestoreRuns.Kind.UNDO, revert.marker(), revert.writes(run.view()), summary);
                answer.with("first", JsonObject.hex(selection.firstZxid()))
                        .with("last", JsonObject.hex(selection.lastZxid()))
                        .with("selected", selection.count())
                        .with("multis", selection.multis())
                        .with("totalSkipped", selection.totalSkipped())
                        .with(
                                "skipped",
                                selection.skipped().stream()
                                        .map(HistoryRoute::json)
                                        .toList())
                        .with("changedAcls", summary.changedAcls());
                RestoreRuns.describe(summary, answer, "totalConflicts", "conflicts");
                return failure;
            }
        });
    }

    private static JsonObject json(ChangeGroup action) {
        return JsonObject.of("first", JsonObject.hex(action.first().zxid()))
                .with("last", JsonObject.hex(action.lastZxid()))
                .with("within", Paths.text(action.within()))
                .with("count", action.count())
                .with("selected", action.marked());
    }

    private static ChangeSelection.Query query(ApiCall call) {
        AdminArguments arguments = call.arguments();
        long first = arguments.has("first") ? RestoreRoute.zxid(arguments, "first") : 0;
        long last = arguments.has("last") ? RestoreRoute.zxid(arguments, "last") : 0;
        long session = session(arguments);
        Predicate<ZnodeChange.Author> authors = authors(arguments);
        boolean hasTime = arguments.has("since") || arguments.has("until");
        if (first == 0
                ? (session == 0 && authors == null) || arguments.has("first") || arguments.has("last")
                : hasTime) {
            throw new IllegalArgumentException(
                    "name the changes with the zxid first and perhaps last, or with session, author or allAuthors and perhaps since and until");
        }
        if (arguments.has("last") && last < first) {
            throw new IllegalArgumentException("last must not be below first");
        }
        String op = arguments.has("op") ? arguments.word("op", "create", "set", "acl", "delete") : null;
        return new ChangeSelection.Query(
                call.path(),
                first,
                last,
                session,
                arguments.number("since", 0),
                arguments.number("until", Long.MAX_VALUE),
                op == null ? null : TreeRows.Op.valueOf(op.toUpperCase(Locale.ROOT)),
                authors,
                arguments.flag("split", false));
    }

    /** Returns null if the request names no authors. */
    private static @Nullable Predicate<ZnodeChange.Author> authors(AdminArguments arguments) {
        // To ignore it would select other changes than the caller means.
        if (arguments.has("by")) {
            throw new IllegalArgumentException(
                    "an undo does not take by, which matches a part of a name: use author with a whole name, or allAuthors=true."
                            + " The commands of 0.4.0 send it for --author too: install the new ones");
        }
        if (arguments.flag("allAuthors", false)) {
            if (arguments.has("author") || arguments.has("session")) {
                throw new IllegalArgumentException("allAuthors contradicts author and session");
            }
            return author -> true;
        }
        return arguments.has("author") ? AuthorFilter.of(arguments) : null;
    }

    private static long session(AdminArguments arguments) {
        if (!arguments.has("session")) {
            return 0;
        }
        if (!arguments.text("session").matches("0x(?!0+$)\\p{XDigit}{1,16}")) {
            throw new IllegalArgumentException("session must be the id of a session, such as 0x100000a2b3c0001");
        }
        return Long.parseUnsignedLong(arguments.text("session").substring(2), 16);
    }
}
