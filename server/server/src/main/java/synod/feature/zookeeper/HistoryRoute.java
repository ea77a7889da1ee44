package synod.feature.zookeeper;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.FeatureLevel;
import synod.server.api.ApiCall;
import synod.server.api.ApiCaller;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.api.SideThread;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminArguments;
import synod.server.loop.NodeView;
import synod.service.zookeeper.clients.ClientActions;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.history.ChangeGroup;
import synod.service.zookeeper.history.ChangePage;
import synod.service.zookeeper.history.HistoryView;
import synod.service.zookeeper.history.ZnodeChange;
import synod.tree.Acl;
import synod.tree.Paths;

/** Answers {@code /api/v1/history/PATH}. {@code GET} lists changes, and {@code POST} purges them. */
final class HistoryRoute {
    private static final Logger log = LoggerFactory.getLogger("admin");
    private static final int MAX_CHANGES = 1_000;
    private static final int CONFIRM_SECONDS = 10;
    private static final Pattern CURSOR = Pattern.compile("0x([0-7]?[0-9a-f]{1,15})-([0-9]{1,9})");

    private final History history;
    private final NodeView node;
    private final SideThread thread;

    HistoryRoute(History history, NodeView node, SideThread thread) {
        this.node = node;
        this.history = history;
        this.thread = thread;
    }

    void list(ApiCall call) {
        AdminArguments arguments = call.arguments();
        AuthorFilter authors = AuthorFilter.of(arguments);
        ChangePage.Query query = new ChangePage.Query(
                call.path(),
                arguments.flag("subtree", false),
                arguments.flag("group", false),
                arguments.number("limit", 100, 1, MAX_CHANGES),
                cursor(arguments),
                arguments.number("since", Long.MIN_VALUE),
                filter(arguments, authors));
        history.run(call, thread, access -> {
            ChangePage page = new ChangePage(query, acl -> call.caller().may(Acl.READ, acl));
            HistoryView view = access.view(tree -> {});
            page.select(view);
            HistoryView later = access.view(page::lookAt);
            List<JsonObject> changes = page.complete(later).stream()
                    .map(entry -> json(entry, call.caller()))
                    .toList();
            ChangePage.Cursor next = page.next();
            // The page lacks the changes that the log has dropped meanwhile.
            JsonObject answer = History.reach(
                            later.reach().zxid() > view.reach().zxid() ? later : view)
                    .with("changes", changes)
                    .with("next", next == null ? null : JsonObject.hex(next.zxid()) + "-" + next.part());
            return AdminAnswer.of(answer.get());
        });
    }

    private static ChangePage.Cursor cursor(AdminArguments arguments) {
        if (!arguments.has("before")) {
            return ChangePage.Cursor.NEWEST;
        }
        Matcher cursor = CURSOR.matcher(arguments.text("before"));
        if (!cursor.matches()) {
            throw new IllegalArgumentException("before must be the field next of the previous answer");
        }
        return new ChangePage.Cursor(Long.parseLong(cursor.group(1), 16), Integer.parseInt(cursor.group(2)));
    }

    private static Predicate<ZnodeChange> filter(AdminArguments arguments, AuthorFilter authors) {
        long untilMillis = arguments.number("until", Long.MAX_VALUE);
        String op = arguments.has("op") ? arguments.word("op", "create", "set", "acl", "delete") : null;
        return change -> change.timeMillis() <= untilMillis
                && (op == null || change.op().name().equalsIgnoreCase(op))
                && authors.test(change.author());
    }

    /** A server that is behind gets the zxid of another one, so that it does not record the purged changes later. */
    void purge(ApiCall call) {
        if (call.path().length() > 1 || !call.arguments().text("op", "").equals("purge")) {
            throw new IllegalArgumentException("a purge deletes the whole history: name the path /, and op=purge");
        }
        long given = call.arguments().has("at") ? RestoreRoute.zxid(call.arguments(), "at") : 0;
        history.run(call, thread, access -> {
            long[] zxid = {given};
            access.onLoop(state -> {
                        zxid[0] = Math.max(given, state.zxid());
                        return history.files().purge(state, zxid[0]);
                    })
                    .run();
            log.info(
                    "purged the history of znodes up to zxid {} for {}",
                    JsonObject.hex(zxid[0]),
                    ApiCaller.texts(call.caller().identities()));
            if (!History.Access.await(access.onLoop(this::sharePurge))) {
                throw ApiException.unavailable(
                        "this server has purged its history, but no quorum has confirmed the purge, so"
                                + " other and new servers can still show the old values. Repeat it");
            }
            return AdminAnswer.of(JsonObject.of("zxid", JsonObject.hex(zxid[0])).get());
        });
    }

    /** Writes the purge to the log, from which a new server would otherwise rebuild the history. The result is false without a quorum. */
    private CompletableFuture<Boolean> sharePurge(ZooKeeperState state) {
        if (history.work().node().featureLevel() < FeatureLevel.SEVENTH || state.purgedZxid() == state.zxid()) {
            return CompletableFuture.completedFuture(true);
        }
        if (!node.isServing()) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> applied = history.files().nextSharedPurge().thenApply(_ -> true);
        node.actOnClients(ClientActions::purgeHistory);
        return applied.completeOnTimeout(false, CONFIRM_SECONDS, TimeUnit.SECONDS);
    }

    /** Describes a change without its values. */
    static JsonObject json(ZnodeChange change) {
        ZnodeChange.Author author = change.author();
        JsonObject json = JsonObject.of("zxid", JsonObject.hex(change.zxid()))
                .with("timeMillis", change.timeMillis())
                .with("path", Paths.text(change.path()))
                .with("op", JsonObject.word(change.op()))
                .with("cause", JsonObject.word(author.cause()))
                .with("session", author.session() == 0 ? null : JsonObject.hex(author.session()));
        return withNames(json, ApiCaller.texts(author.identities()));
    }

    /** Adds the address and the other identities of an author. */
    static JsonObject withNames(JsonObject json, List<String> names) {
        String address = names.isEmpty() || !names.get(0).startsWith(AuthorFilter.ADDRESS) ? null : names.get(0);
        return json.with("address", address == null ? null : address.substring(AuthorFilter.ADDRESS.length()))
                .with("identities", names.subList(address == null ? 0 : 1, names.size()));
    }

    private static JsonObject json(ChangeGroup entry, ApiCaller reader) {
        ZnodeChange change = entry.first();
        JsonObject json =
                json(change).with("before", json(change.before(), reader)).with("after", json(entry.after(), reader));
        if (entry.multiSize() > 0) {
            json.with("multiSize", entry.multiSize());
        }
        return entry.count() == 1
                ? json
                : json.with(
                        "group",
                        JsonObject.of("count", entry.count())
                                .with("within", Paths.text(entry.within()))
                                .with("lastZxid", JsonObject.hex(entry.lastZxid()))
                                .with("isRestore", change.author().isRestore()));
    }

    private static @Nullable JsonObject json(ZnodeChange.@Nullable Image znode, ApiCaller reader) {
        return znode == null
                ? null
                : JsonObject.of("value", ZnodeFields.value(znode.data()))
                        .with("version", znode.version())
                        .with("acl", ZnodeFields.acl(znode.acl(), reader))
                        .with("kind", ZnodeFields.kind(znode.lifetime()));
    }
}
