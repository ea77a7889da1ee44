package synod.server.http;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.server.json.Json;

/** Page with a fixed path. The thread of the HTTP server writes it, so it must not wait for the event loop. */
public interface AdminPage {
    /**
     * Text to send.
     *
     * @param status the HTTP status
     * @param type the content type
     */
    record Text(int status, String type, String text) {
        /** Returns a successful answer with a JSON object. */
        public static Text ofJson(Map<String, ?> object) {
            return new Text(200, "application/json", Json.text(object));
        }
    }

    /**
     * Writes the page.
     *
     * @param accept the HTTP header of this name; null without it
     * @param authorization the HTTP header of this name; null without it
     */
    Text write(@Nullable String accept, @Nullable String authorization);
}
