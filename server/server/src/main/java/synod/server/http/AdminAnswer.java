package synod.server.http;

import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.server.json.Json;

/**
 * Answer to an HTTP command.
 *
 * @param status the HTTP status
 * @param fields the fields of the JSON object: texts, numbers, booleans, null, and lists and maps of these
 * @param error the error text; null if there is none
 * @param headers additional HTTP headers
 * @param stream the body to send instead of JSON; null for none
 * @param connection the new owner of the connection, which answers instead; null for none
 */
public record AdminAnswer(
        int status,
        Map<String, ? extends @Nullable Object> fields,
        @Nullable String error,
        Map<String, String> headers,
        @Nullable AdminStream stream,
        @Nullable AdminConnection connection) {
    /** ZooKeeper's error text for a command that needs a server that serves clients. */
    public static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

    private static final int OK = 200;

    /** Creates an answer without additional headers. */
    public AdminAnswer(int status, Map<String, ? extends @Nullable Object> fields, @Nullable String error) {
        this(status, fields, error, Map.of(), null, null);
    }

    /** Returns a successful answer with these fields. */
    public static AdminAnswer of(Map<String, ? extends @Nullable Object> fields) {
        return new AdminAnswer(OK, fields, null);
    }

    /** Returns an answer with an error text. As in ZooKeeper, its HTTP status is 200. */
    public static AdminAnswer failed(String error) {
        return new AdminAnswer(OK, Map.of(), error);
    }

    /** Returns an answer that has only an HTTP status. */
    public static AdminAnswer ofStatus(int status) {
        return new AdminAnswer(status, Map.of(), null);
    }

    /**
     * Returns a successful answer without fields.
     *
     * @param headers additional HTTP headers
     * @param stream the body; null for none
     */
    public static AdminAnswer ofHeaders(Map<String, String> headers, @Nullable AdminStream stream) {
        return new AdminAnswer(OK, Map.of(), null, headers, stream, null);
    }

    /** Returns an answer that gives the connection away. */
    public static AdminAnswer ofConnection(AdminConnection connection) {
        return new AdminAnswer(OK, Map.of(), null, Map.of(), null, connection);
    }

    /** Writes the answer as JSON: the fields, the name of the command and the error. */
    void writeJson(String command, OutputStream out) {
        Map<String, @Nullable Object> all = new LinkedHashMap<>(fields);
        all.putIfAbsent("command", command);
        all.put("error", error);
        // Pages ask for these answers often, and only programs read them.
        Json.write(all, !command.startsWith("/api/"), out);
    }
}
