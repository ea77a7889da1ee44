package synod.server.http;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Removes the paths of znodes from all fields of an answer, for callers without a login. */
public final class HiddenPaths {
    /** The text in place of a hidden name. */
    public static final String HIDDEN = "(hidden without a login)";

    private final Pattern path;

    /** @param folder a folder of this server. Errors name its files, and these are no znodes */
    public HiddenPaths(Path folder) {
        // A path can contain spaces, so it reaches to the end of the text. The slashes of a URL do not begin one.
        this.path = Pattern.compile("(?<![\\w.:/])(?!" + Pattern.quote(folder + "/") + ")/.+", Pattern.DOTALL);
    }

    /** Returns a handler with the same answers, but without paths other than the root. */
    public AdminCommand.Handler in(AdminCommand.Handler handler) {
        return (request, then) -> handler.handle(
                request,
                answer -> then.accept(new AdminAnswer(answer.status(), fields(answer.fields()), answer.error())));
    }

    private Map<String, @Nullable Object> fields(Map<?, ? extends @Nullable Object> all) {
        Map<String, @Nullable Object> shown = new LinkedHashMap<>();
        all.forEach((name, value) -> shown.put(String.valueOf(name), value == null ? null : shown(value)));
        return shown;
    }

    private Object shown(Object value) {
        if (value instanceof Map<?, ?> object) {
            return fields(object);
        }
        if (value instanceof List<?> list) {
            return list.stream().map(this::shown).toList();
        }
        return value instanceof String text ? path.matcher(text).replaceFirst(HIDDEN) : value;
    }
}
