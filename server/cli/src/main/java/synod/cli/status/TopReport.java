package synod.cli.status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.kernel.JsonPart;
import synod.server.api.JsonObject;
import synod.server.json.Json;

/**
 * The state of all servers at one moment, and the sum of their tables.
 *
 * @param hiddenShare the share of the load before the last rows that has no path, or one that the caller may not see
 */
record TopReport(long timeMillis, TopQuery query, List<Member> members, List<Row> rows, double hiddenShare) {
    /** A row can be among the first of all servers without being among the first of each. */
    private static final int MIN_ASKED = 100;

    /**
     * The answers of one server.
     *
     * @param error the reason why they are empty; null if they are not
     */
    record Member(
            int id, JsonPart now, JsonPart table, @Nullable String error) {
        /** Returns the free space of the fullest disk in bytes; -1 if it is unknown. */
        long freeBytes() {
            return now.at("storage").at("disks").list().stream()
                    .mapToLong(disk -> disk.number("freeBytes"))
                    .min()
                    .orElse(-1);
        }
    }

    /**
     * One line of the table, with rates per second.
     *
     * @param address the client of a session; null in other tables
     * @param shareError the true share is within this distance in 95 % of the cases
     */
    record Row(
            String name,
            @Nullable String address,
            double ops,
            double bytes,
            double writes,
            double events,
            double share,
            double shareError) {
        Row plus(Row other) {
            return new Row(
                    name,
                    address,
                    ops + other.ops,
                    bytes + other.bytes,
                    writes + other.writes,
                    events + other.events,
                    share + other.share,
                    Math.hypot(shareError, other.shareError));
        }
    }

    /**
     * Asks one server, and through it all others.
     *
     * @throws AdminException if that server does not answer
     */
    static TopReport fetch(AdminClient client, TopQuery query, int limit) throws InterruptedException {
        JsonPart table = ask(client, null, query, limit);
        JsonPart first = table.at("now");
        int self = (int) first.at("server").number("id");
        Set<Integer> ids = new TreeSet<>(List.of(self));
        first.at("ensemble").at("ids").texts().forEach(id -> ids.add(Integer.valueOf(id)));
        List<Callable<Member>> requests = ids.stream()
                .<Callable<Member>>map(id -> () -> member(client, id, id == self ? table : null, query, limit))
                .toList();
        // A dead server must not delay the others.
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Member> members = new ArrayList<>();
            for (Future<Member> answer : threads.invokeAll(requests)) {
                members.add(answer.get());
            }
            return of(first.number("timeMillis"), query, members, limit);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            threads.shutdown();
        }
    }

    /** Asks for the table and the figures of a server in one request, because each request costs the server a connection. */
    private static JsonPart ask(AdminClient client, @Nullable Integer member, TopQuery query, int limit)
            throws InterruptedException {
        Map<String, String> arguments = new TreeMap<>(Map.of("now", "true", "by", query.by(), "order", query.order()));
        arguments.put("match", query.filter());
        arguments.put("window", Integer.toString(query.window()));
        arguments.put("depth", Integer.toString(query.depth()));
        arguments.put("limit", Integer.toString(Math.max(MIN_ASKED, limit)));
        if (member != null) {
            arguments.put("member", member.toString());
        }
        return client.api("top", arguments);
    }

    private static Member member(AdminClient client, int id, @Nullable JsonPart known, TopQuery query, int limit)
            throws InterruptedException {
        try {
            JsonPart table = known != null ? known : ask(client, id, query, limit);
            return new Member(id, table.at("now"), table, null);
        } catch (AdminException e) {
            JsonPart none = new JsonPart(Map.of());
            return new Member(id, none, none, String.valueOf(e.getMessage()).replaceFirst("^the server refused: ", ""));
        }
    }

    /** Sums the tables of the members. */
    static TopReport of(long timeMillis, TopQuery query, List<Member> members, int limit) {
        ToDoubleFunction<Member> load = member -> load(member.table.at("total"), query);
        double total = members.stream().mapToDouble(load).sum();
        Map<String, Row> rows = new TreeMap<>();
        double hidden = 0;
        for (Member member : members) {
            double weight = total == 0 ? 0 : load.applyAsDouble(member) / total;
            hidden += weight * member.table.decimal("hiddenShare");
            for (JsonPart row : member.table.at("rows").list()) {
                rows.merge(
                        row.shown("name"),
                        new Row(
                                row.shown("name"),
                                row.has("address") ? row.shown("address") : null,
                                row.decimal("ops"),
                                row.decimal("bytes"),
                                row.decimal("writes"),
                                row.decimal("events"),
                                total == 0 ? 0 : load(row, query) / total,
                                weight * row.decimal("shareError")),
                        Row::plus);
            }
        }
        Comparator<Row> order = Comparator.comparingDouble(Row::share)
                .thenComparingDouble(Row::ops)
                .reversed();
        return new TopReport(
                timeMillis,
                query,
                members,
                rows.values().stream().sorted(order).limit(limit).toList(),
                hidden);
    }

    /** Returns the rate by which the table is ordered. */
    private static double load(JsonPart rates, TopQuery query) {
        boolean hasEvents = query.order().equals("ops") && query.by().equals("watches");
        return rates.decimal(query.order()) + (hasEvents ? rates.decimal("events") : 0);
    }

    /** Returns the line of {@code --json}. Scripts rely on its fields, see {@code docs/reference/commands.md}. */
    String json() {
        JsonObject all = JsonObject.of("timeMillis", timeMillis)
                .with("by", query.by())
                .with("order", query.order())
                .with("windowSeconds", query.window())
                .with("servers", members.stream().map(TopReport::json).toList())
                .with("hiddenShare", JsonObject.rounded(hiddenShare))
                .with("rows", rows.stream().map(TopReport::json).toList());
        return Json.compact(all.get());
    }

    private static Map<String, @Nullable Object> json(Member member) {
        JsonPart server = member.now.at("server");
        JsonPart current = member.now.at("current");
        return JsonObject.of("id", member.id)
                .with("role", server.at("role").value())
                .with("ops", decimalOrNull(current, "ops"))
                .with("p99Millis", decimalOrNull(current, "p99Millis"))
                .with("behindSlots", server.at("behindSlots").value())
                .with("diskFreeBytes", member.freeBytes() < 0 ? null : Long.valueOf(member.freeBytes()))
                .with("heapBytes", server.at("heapBytes").value())
                .with("maxHeapBytes", server.at("maxHeapBytes").value())
                .with("connections", server.at("connections").value())
                .with("error", member.error)
                .get();
    }

    private static @Nullable Double decimalOrNull(JsonPart fields, String name) {
        return fields.has(name) ? Double.valueOf(fields.decimal(name)) : null;
    }

    private static Map<String, @Nullable Object> json(Row row) {
        return JsonObject.of("name", row.name)
                .with("address", row.address)
                .with("ops", JsonObject.rounded(row.ops))
                .with("bytes", JsonObject.rounded(row.bytes))
                .with("writes", JsonObject.rounded(row.writes))
                .with("events", JsonObject.rounded(row.events))
                .with("share", JsonObject.rounded(row.share))
                .with("shareError", JsonObject.rounded(row.shareError))
                .get();
    }
}
