package synod.feature.zookeeper;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.server.api.ApiCall;
import synod.server.api.ApiCaller;
import synod.server.api.JsonObject;
import synod.server.api.SlicedWork;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.commands.ZnodeChange;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/** Answers {@code GET /api/v1/history/PATH} with a list of changes. */
final class HistoryRoute {
    private final History history;
    private final SlicedWork work;

    HistoryRoute(History history, SlicedWork work) {
        this.history = history;
        this.work = work;
    }

    void answer(ApiCall request) {
        HistoryPage page = new HistoryPage(request.arguments());
        history.read(
                request,
                request.arguments().flag("subtree", false),
                page,
                (call, reach) -> () -> select(call, page, reach));
    }

    /** Leaves out the znodes that the caller could read then, and may not read now. */
    private void select(ApiCall call, HistoryPage page, JsonObject reach) {
        Iterator<HistoryPage.Entry> entries = page.entries().iterator();
        List<JsonObject> shown = new ArrayList<>();
        work.start(call, node -> {
            if (!entries.hasNext()) {
                call.answer(reach.with("changes", shown).with("next", page.next()));
                return true;
            }
            HistoryPage.Entry entry = entries.next();
            if (call.caller()
                            .firstHidden(node.tree(), call.path(), entry.first().path())
                    == null) {
                JsonObject change = json(entry.first(), call.caller());
                shown.add(entry.count() == 1 ? change : change.with("group", group(entry)));
            }
            return false;
        });
    }

    private static JsonObject group(HistoryPage.Entry entry) {
        return JsonObject.of("count", entry.count())
                .with("within", Paths.text(entry.path()))
                .with("lastZxid", JsonObject.hex(entry.lastZxid()));
    }

    private static JsonObject json(ZnodeChange change, ApiCaller reader) {
        ZnodeRow before = change.before();
        ZnodeRow after = change.after();
        String op = before == null ? "create" : "delete";
        if (before != null && after != null) {
            op = before.mzxid() == after.mzxid() ? "acl" : "set";
        }
        Caller caller = change.caller();
        List<String> identities = ApiCaller.texts(caller == null ? List.of() : caller.identities());
        // The first identity of a client is its address.
        return JsonObject.of("zxid", JsonObject.hex(change.zxid()))
                .with("timeMillis", change.timeMillis())
                .with("path", Paths.text(change.path()))
                .with("op", op)
                .with("cause", JsonObject.word(change.cause()))
                .with(
                        "session",
                        caller == null || caller.session() == Caller.NO_SESSION
                                ? null
                                : JsonObject.hex(caller.session()))
                .with("address", identities.isEmpty() ? null : identities.get(0).substring("ip:".length()))
                .with("identities", identities.stream().skip(1).toList())
                .with("before", json(before, reader))
                .with("after", json(after, reader));
    }

    private static @Nullable JsonObject json(@Nullable ZnodeRow row, ApiCaller reader) {
        return row == null
                ? null
                : JsonObject.of("value", ZnodeFields.value(row.data()))
                        .with("version", row.version())
                        .with("acl", ZnodeFields.acl(row.acl(), reader))
                        .with("kind", ZnodeFields.kind(row));
    }
}
