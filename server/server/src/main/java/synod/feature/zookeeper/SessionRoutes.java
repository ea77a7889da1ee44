package synod.feature.zookeeper;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.Node;
import synod.replica.ReplicaStats;
import synod.server.api.ApiCall;
import synod.server.api.ApiCaller;
import synod.server.api.JsonObject;
import synod.server.api.SlicedWork;
import synod.server.api.TextSearch;
import synod.server.gateway.FourLetterData;
import synod.server.gateway.GatewayReport;
import synod.server.gateway.stats.ConnectedSession;
import synod.server.loop.notes.SessionEnd;
import synod.server.loop.notes.SessionHistory;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Identity;
import synod.tree.Paths;

/** Answers {@code GET /api/v1/sessions} and {@code GET /api/v1/sessions/ID}. For the event loop only. */
final class SessionRoutes {
    private static final int MAX_ROWS = 1_000;
    private static final int MAX_PATH_BYTES = 1 << 20;

    private final GatewayReport gateway;
    private final SessionHistory history;
    private final FourLetterData data;
    private final SlicedWork work;

    SessionRoutes(GatewayReport gateway, SessionHistory history, FourLetterData data, SlicedWork work) {
        this.gateway = gateway;
        this.history = history;
        this.data = data;
        this.work = work;
    }

    void answer(ApiCall call) {
        int limit = call.arguments().number("limit", 100, 1, MAX_ROWS);
        TextSearch match = new TextSearch(call.arguments().text("match", ""));
        if (call.request().rest().length() > 1) {
            one(call, id(call.request().rest().substring(1)));
        } else if (call.arguments().flag("ended", false)) {
            ended(call, match, limit);
        } else {
            connected(call, match, limit);
        }
    }

    private static long id(String text) {
        if (!text.matches("0x[0-9a-fA-F]{1,16}")) {
            throw new IllegalArgumentException("a session looks like 0x1f, unlike \"" + text + "\"");
        }
        return Long.parseUnsignedLong(text.substring(2), 16);
    }

    private void forEach(ApiCall call, Consumer<ConnectedSession> visitor, Consumer<Node> end) {
        int[] place = {0};
        work.start(call, node -> {
            if (place[0] >= gateway.places()) {
                end.accept(node);
                return true;
            }
            ConnectedSession session = gateway.sessionAt(place[0]++);
            if (session != null) {
                visitor.accept(session);
            }
            return false;
        });
    }

    private void connected(ApiCall call, TextSearch match, int limit) {
        long after = id(call.arguments().text("after", "0x0"));
        TreeMap<Long, ConnectedSession> first = new TreeMap<>(Long::compareUnsigned);
        Set<Long> wanted = call.arguments().has("ids")
                ? Arrays.stream(call.arguments().text("ids").split(",", -1))
                        .map(SessionRoutes::id)
                        .collect(Collectors.toSet())
                : Set.of();
        int[] total = {0};
        Consumer<ConnectedSession> collect = session -> {
            boolean isWanted = wanted.isEmpty() || wanted.contains(session.id());
            if (isWanted && (match.indexIn(session.address()) >= 0 || match.isIn(JsonObject.hex(session.id())))) {
                total[0]++;
                if (Long.compareUnsigned(session.id(), after) > 0) {
                    first.put(session.id(), session);
                }
                if (first.size() > limit + 1) {
                    first.pollLastEntry();
                }
            }
        };
        forEach(call, collect, node -> {
            boolean hasMore = first.size() > limit && first.pollLastEntry() != null;
            call.answer(JsonObject.of("total", total[0])
                    .with(
                            "sessions",
                            first.values().stream()
                                    .map(session -> json(session, node))
                                    .toList())
                    .with("next", hasMore ? JsonObject.hex(first.lastKey()) : null));
        });
    }

    private static JsonObject json(ConnectedSession session, Node node) {
        ReplicaStats figures = node.figures();
        Identity principal = figures.principal(session.connection());
        String identity = principal == null ? "ip:" : ApiCaller.text(principal);
        long silentMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - session.answeredNanos());
        return JsonObject.of("id", JsonObject.hex(session.id()))
                .with("address", Paths.text(session.address()))
                .with("port", session.port())
                .with("identity", identity.startsWith("ip:") ? null : identity)
                .with("timeoutMillis", session.timeoutMillis())
                .with("connectedMillis", session.connectedMillis())
                .with("silentMillis", session.answeredNanos() == 0 ? null : Long.valueOf(silentMillis))
                .with("outstanding", session.outstanding())
                .with("ephemerals", node.tree().ephemeralsOf(session.id()))
                .with("watches", figures.watches().countOf(session.connection()));
    }

    private void ended(ApiCall call, TextSearch match, int limit) {
        Map<Long, Bytes> addresses = gateway.closedAddresses();
        List<SessionEnd> ends = history.ends();
        Supplier<List<JsonObject>> rows = () -> ends.stream()
                .filter(end -> match.isIn(JsonObject.hex(end.session()))
                        || match.indexIn(addresses.getOrDefault(end.session(), Bytes.EMPTY)) >= 0)
                .limit(limit)
                .map(end -> json(end, addresses.get(end.session())))
                .toList();
        call.answer(JsonObject.of("sessions", rows));
    }

    private static JsonObject json(SessionEnd end, @Nullable Bytes address) {
        return JsonObject.of("id", JsonObject.hex(end.session()))
                .with("timeMillis", end.wallMillis())
                .with("address", address == null ? null : Paths.text(address))
                .with("expired", end.isExpired())
                .with("reason", end.reason());
    }

    private void one(ApiCall call, long id) {
        List<ConnectedSession> found = new ArrayList<>();
        Consumer<ConnectedSession> collect = session -> {
            if (session.id() == id) {
                found.add(session);
            }
        };
        forEach(call, collect, node -> {
            ConnectedSession session = found.isEmpty() ? null : found.get(found.size() - 1);
            List<Bytes> watches =
                    session == null ? List.of() : node.figures().watches().pathsOf(session.connection(), MAX_ROWS);
            VisiblePaths owned = new VisiblePaths(node.tree().firstEphemerals(id, MAX_ROWS), call.caller());
            VisiblePaths watched = new VisiblePaths(watches, call.caller());
            JsonObject answer = JsonObject.of("id", JsonObject.hex(id))
                    .with("lines", data.session(id))
                    .with("connection", session == null ? null : json(session, node))
                    .with("ephemerals", owned)
                    .with("watches", watched);
            work.start(call, present -> {
                boolean isDone = !owned.checkNext(present.tree()) && !watched.checkNext(present.tree());
                if (isDone) {
                    call.answer(answer);
                }
                return isDone;
            });
        });
    }

    /** The first paths of a list that a caller may see. A path can be very deep, so each step checks only one. */
    private static final class VisiblePaths implements Supplier<List<String>> {
        private final Iterator<Bytes> unchecked;
        private final ApiCaller caller;
        private final List<Bytes> visible = new ArrayList<>();
        private int bytes;

        VisiblePaths(List<Bytes> paths, ApiCaller caller) {
            this.unchecked = paths.iterator();
            this.caller = caller;
        }

        /** Returns false if the list was complete already. */
        boolean checkNext(Tree tree) {
            if (!unchecked.hasNext() || bytes >= MAX_PATH_BYTES) {
                return false;
            }
            Bytes path = unchecked.next();
            if (caller.maySee(tree, path)) {
                visible.add(path);
                bytes += path.length();
            }
            return true;
        }

        @Override
        public List<String> get() {
            return visible.stream().map(Paths::text).sorted().toList();
        }
    }
}
