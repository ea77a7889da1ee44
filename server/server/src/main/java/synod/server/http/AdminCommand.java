package synod.server.http;

import java.util.List;
import java.util.function.Consumer;

/**
 * Command that operators can send over HTTP.
 *
 * @param names the name, followed by its aliases. A name that begins with a slash is a complete path. If it also
 *     ends with one, it is a prefix of paths
 * @param isAlways true if the command also works while clients are not served
 * @param isUpload true if a request may have a body of any size, which is ignored
 * @param bodyBytes the maximum length of a body that the command reads. If it is positive, PUT and DELETE are allowed too
 * @param handler computes the answer
 */
public record AdminCommand(List<String> names, boolean isAlways, boolean isUpload, int bodyBytes, Handler handler) {
    /** Computes the answer to a request. The event loop calls it. */
    public interface Handler {
        /** @param then receives the answer on the event loop, during this call or later */
        void handle(AdminRequest request, Consumer<AdminAnswer> then);
    }

    public AdminCommand {
        names = List.copyOf(names);
    }

    /** Creates a command whose requests have no large body. */
    public AdminCommand(List<String> names, boolean isAlways, Handler handler) {
        this(names, isAlways, false, 0, handler);
    }
}
