package synod.feature.locks;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.api.ApiCall;
import synod.server.api.JsonObject;
import synod.server.api.SlicedWork;
import synod.server.api.TextSearch;
import synod.server.loop.notes.SessionHistory;
import synod.service.locks.master.SessionEndNote;
import synod.service.locks.state.LockObserver;
import synod.service.locks.state.LockRights;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockTable;
import synod.tree.Paths;

/**
 * Answers {@code GET /api/v1/lock-sessions}. These sessions are replicated, so any server knows all of them. A label can contain a
 * command line, so only the super user and those who may see a lock of the session get it. For the event loop only.
 */
record LockSessionRoute(SlicedWork work, SessionHistory history) {
    private static final int MAX_ROWS = 1_000;

    /** The number of a session's locks among which the caller must see one. */
    private static final int CHECKED_LOCKS = 20;

    void answer(ApiCall call) {
        int limit = call.arguments().number("limit", 100, 1, MAX_ROWS);
        TextSearch match = new TextSearch(call.arguments().text("match", ""));
        LockSession reader = LockRoute.readerOf(call.caller());
        if (call.arguments().flag("ended", false)) {
            List<JsonObject> ends = history.lockEnds().stream()
                    .filter(end -> matches(match, end.session(), end.address()))
                    .limit(limit)
                    .map(end -> json(end, reader))
                    .toList();
            call.answer(JsonObject.of("sessions", ends));
        } else {
            open(call, reader, match, limit);
        }
    }

    private static boolean matches(TextSearch match, long id, @Nullable Bytes address) {
        return match.isIn(Long.toString(id)) || (address != null && match.indexIn(address) >= 0);
    }

    private void open(ApiCall call, LockSession reader, TextSearch match, int limit) {
        long after = call.arguments().number("after", 0);
        List<JsonObject> rows = new ArrayList<>();
        long[] visited = {0};
        long[] listed = {0};
        int[] total = {0};
        boolean[] hasMore = {false};
        work.start(call, node -> {
            LockTable table = LockRoute.tableOf(node);
            LockSession session = table == null ? null : table.sessionAfter(visited[0]);
            if (table == null || session == null) {
                call.answer(JsonObject.of("total", total[0])
                        .with("sessions", rows)
                        .with("next", hasMore[0] ? Long.toString(listed[0]) : null));
                return true;
            }
            visited[0] = session.id();
            if (matches(match, session.id(), session.address())) {
                total[0]++;
                hasMore[0] = rows.size() == limit;
                if (session.id() > after && !hasMore[0]) {
                    rows.add(json(session, table, reader));
                    listed[0] = session.id();
                }
            }
            return false;
        });
    }

    private static JsonObject json(LockSession session, LockTable table, LockSession reader) {
        boolean seesLabel = reader.isSuper()
                || table.lockedInstances(session.id()).stream()
                        .limit(CHECKED_LOCKS)
                        .map(instance -> table.node(instance))
                        .filter(Objects::nonNull)
                        .anyMatch(node -> LockRights.maySee(table, reader, node));
        String identity = LockRoute.principalsOf(session).stream()
                .filter(name -> !name.startsWith("ip:"))
                .findFirst()
                .orElse(null);
        return json(session.id(), session.address(), seesLabel ? session.label() : null)
                .with("identity", identity)
                .with("state", session.isRevoked() ? "ending" : "open")
                .with("timeoutMillis", table.leaseMillis(session))
                .with("locks", table.lockedInstances(session.id()).size());
    }

    private static JsonObject json(SessionEndNote end, LockSession reader) {
        String reason = switch (end.cause()) {
            case CLOSED -> "closed by the client";
            case EXPIRED -> "its lease ran out";
            case REVOKED -> "an admin had asked for its end";
            case HANDED_OVER -> "a fence, a promotion or a restore has ended all sessions";
        };
        return json(end.session(), end.address(), reader.isSuper() ? end.label() : null)
                .with("timeMillis", end.atMillis())
                .with("expired", end.cause() != LockObserver.End.CLOSED)
                .with("reason", reason);
    }

    private static JsonObject json(long id, @Nullable Bytes address, @Nullable Bytes label) {
        return JsonObject.of("id", Long.toString(id))
                .with("address", address == null ? null : Paths.text(address))
                .with("label", label == null ? null : Paths.text(label));
    }
}
