package synod.server;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.admin.AdminAnswer;
import synod.admin.AdminCommand;

/** Removes the paths of znodes from all fields of an answer, for callers without a login. */
final class HiddenPaths {
    /** The text in place of a hidden name. */
    static final String HIDDEN = "(needs a login)";

    /** A path can contain spaces, so it reaches to the end of the text. The slashes of a URL do not begin one. */
    private static final Pattern PATH = Pattern.compile("(?<![\\w.:/])/.+", Pattern.DOTALL);

    private HiddenPaths() {}

    /** Returns a handler with the same answers, but without paths other than the root. */
    static AdminCommand.Handler of(AdminCommand.Handler handler) {
        return (request, then) -> handler.handle(
                request,
                answer -> then.accept(new AdminAnswer(answer.status(), fields(answer.fields()), answer.error())));
    }

    private static Map<String, @Nullable Object> fields(Map<?, ? extends @Nullable Object> all) {
        Map<String, @Nullable Object> shown = new LinkedHashMap<>();
        all.forEach((name, value) -> shown.put(String.valueOf(name), value == null ? null : shown(value)));
        return shown;
    }

    private static Object shown(Object value) {
        if (value instanceof Map<?, ?> object) {
            return fields(object);
        }
        if (value instanceof List<?> list) {
            return list.stream().map(HiddenPaths::shown).toList();
        }
        return value instanceof String text ? PATH.matcher(text).replaceFirst(HIDDEN) : value;
    }
}
