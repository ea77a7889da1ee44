package synod.feature.console;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import synod.server.api.ApiCall;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.api.SideThread;
import synod.server.api.SlicedWork;
import synod.server.api.TextSearch;
import synod.server.gateway.ClientGateway;
import synod.server.gateway.TrafficSampler;
import synod.server.gateway.stats.SampleRing;
import synod.server.http.AdminArguments;

/** Answers {@code /api/v1/top}. Another thread sums the samples, and the event loop then checks the permissions. */
final class TopRoute {
    private static final int MAX_ROWS = 1_000;

    private final ClientGateway gateway;
    private final SlicedWork work;
    private final SideThread thread;
    private final Supplier<JsonObject> picture;

    TopRoute(ClientGateway gateway, SlicedWork work, SideThread thread, Supplier<JsonObject> picture) {
        this.picture = picture;
        this.gateway = gateway;
        this.work = work;
        this.thread = thread;
    }

    /** Starts or stops the samples of this server, until its next start. */
    void control(ApiCall call) {
        if (call.arguments().has("member")) {
            throw new IllegalArgumentException("member is only for GET: send the POST to that server itself");
        }
        gateway.setSampling(call.arguments().flag("sampling", gateway.traffic() != null));
        call.answer(JsonObject.of("sampling", gateway.traffic() != null));
    }

    void answer(ApiCall call) {
        AdminArguments arguments = call.arguments();
        String by = arguments.word("by", "clients", "identities", "paths", "watches", "sessions");
        int window = Integer.parseInt(arguments.word("window", "10", "60", "600"));
        int depth = arguments.number("depth", 2, 1, 99);
        String order = arguments.word("order", "ops", "bytes", "writes");
        int limit = arguments.number("limit", 20, 1, MAX_ROWS);
        boolean withPicture = arguments.flag("now", false);
        TrafficSampler traffic = gateway.traffic();
        if (traffic == null && withPicture) {
            // The figures of the server need no samples.
            call.answer(
                    JsonObject.of("sampling", false).with("now", picture.get()).with("rows", List.of()));
            return;
        }
        if (traffic == null) {
            throw ApiException.unavailable(
                    "an operator has stopped the samples: POST /api/v1/top?sampling=true starts them");
        }
        SampleRing samples = traffic.copy(window, TopTable.hasPaths(by));
        long now = System.nanoTime();
        thread.run(call, () -> {
            TopTable table = new TopTable(samples, by, order, depth, now);
            List<TopTable.Row> sorted = table.sorted();
            JsonObject summary = table.summary().with("windowSeconds", window);
            return () -> select(
                    call, table, sorted.iterator(), limit, withPicture ? summary.with("now", picture.get()) : summary);
        });
    }

    private void select(ApiCall call, TopTable table, Iterator<TopTable.Row> sorted, int limit, JsonObject summary) {
        TextSearch match = new TextSearch(call.arguments().text("match", ""));
        List<JsonObject> rows = new ArrayList<>();
        double[] hidden = {0};
        work.start(call, node -> {
            if (!sorted.hasNext() || rows.size() == limit) {
                call.answer(summary.with("hiddenShare", JsonObject.rounded(hidden[0]))
                        .with("rows", rows));
                return true;
            }
            TopTable.Row row = sorted.next();
            // The filter must not affect the hidden share, or a caller could guess names with it.
            if (table.hasPaths() && !call.caller().maySee(node.tree(), row.name)) {
                hidden[0] += table.share(row);
            } else {
                JsonObject json = table.json(row);
                if (match.indexIn(row.name) >= 0
                        || (json.get().get("address") instanceof String address && match.isIn(address))) {
                    rows.add(json);
                }
            }
            return false;
        });
    }
}
