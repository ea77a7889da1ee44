package synod.feature.zookeeper;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.JsonPart;
import synod.server.gateway.GatewayReport;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminRequest;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.json.JsonReader;
import synod.tree.Paths;

/** The command {@code shed_connections} of ZooKeeper 3.10, which sends a share of the clients to other servers. */
final class ShedCommand {
    private static final Logger log = LoggerFactory.getLogger("admin");
    private static final String FIELD = "percentage";
    private static final int MAX_BODY_BYTES = 8192;
    private static final int BAD_REQUEST = 400;

    private ShedCommand() {}

    static Route route(GatewayReport gateway) {
        return Route.of(
                        "shed_connections",
                        RouteRole.ROOT_OWNER,
                        "Returns 400: use POST",
                        (request, then) -> then.accept(usage()))
                .method(
                        "post",
                        RouteRole.ROOT_OWNER,
                        "Closes about the percentage of the client connections that the body names",
                        (request, then) -> then.accept(shed(gateway, request)))
                .readsBody(MAX_BODY_BYTES)
                .aliases("shed");
    }

    private static AdminAnswer usage() {
        return new AdminAnswer(
                BAD_REQUEST,
                Map.of(),
                "send POST with a body such as {\"percentage\":25}, with a number from 0 to 100");
    }

    /** Returns the only field of a body, as a number or a string from 0 to 100. Returns nothing for any other body. */
    static OptionalInt percentage(String body) {
        try {
            JsonPart json = new JsonPart(JsonReader.parseAlone(body));
            int percent = Integer.parseInt(json.at(FIELD).text());
            return json.names().equals(List.of(FIELD)) && percent >= 0 && percent <= 100
                    ? OptionalInt.of(percent)
                    : OptionalInt.empty();
        } catch (IllegalArgumentException e) {
            return OptionalInt.empty();
        }
    }

    private static AdminAnswer shed(GatewayReport gateway, AdminRequest request) {
        OptionalInt requested = percentage(Paths.text(request.body()));
        if (requested.isEmpty()) {
            return usage();
        }
        int percent = requested.getAsInt();
        int closed = gateway.shed(percent);
        log.info("closed {} connections of clients, because an operator has asked to shed {} %", closed, percent);
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("connections_shed", closed);
        fields.put("percentage_requested", percent);
        return AdminAnswer.of(fields);
    }
}
