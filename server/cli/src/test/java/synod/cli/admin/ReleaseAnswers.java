package synod.cli.admin;

import com.sun.net.httpserver.HttpHandler;
import java.nio.charset.StandardCharsets;
import synod.server.state.Release;

/** The answers of a mock admin port to the questions of a command for the server's release. */
public final class ReleaseAnswers {
    /** The answer of this release at {@code /commands/monitor}. */
    public static final HttpHandler MONITOR = monitor(200, Release.current().forClients());

    /** The answer of this release at {@code /api/v1/now}. */
    public static final HttpHandler NOW = now(Release.current().version());

    private ReleaseAnswers() {}

    static HttpHandler monitor(int status, String version) {
        return json(status, "{\"version\": \"" + version + ", built on 2026-01-01 00:00 UTC\"}");
    }

    static HttpHandler now(String release) {
        return json(200, "{\"server\": {\"release\": \"" + release + "\"}}");
    }

    static HttpHandler json(int status, String text) {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        return exchange -> {
            exchange.getResponseHeaders().add("content-type", "application/json");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        };
    }
}
