package org.teavm.classlib.java.util.regex;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSBody;
import org.teavm.jso.JSObject;

/** The methods of {@link java.util.regex.Matcher} that Synod uses. */
public final class TMatcher {
    private final String expression;
    private final String flags;
    private final String text;
    private @Nullable JSObject match;

    TMatcher(String expression, String flags, String text) {
        this.expression = expression;
        this.flags = flags;
        this.text = text;
    }

    /** Returns true if the whole text matches. */
    public boolean matches() {
        match = search("^(?:" + expression + ")$", flags, text, 0);
        return match != null;
    }

    /** Finds the next match. */
    public boolean find() {
        match = search(expression, flags, text, match == null ? 0 : Math.max(end(), start() + 1));
        return match != null;
    }

    /** Returns the start of the match. */
    public int start() {
        return index(Objects.requireNonNull(match));
    }

    /** Returns the end of the match. */
    public int end() {
        return start() + group().length();
    }

    /** Returns the match. */
    public String group() {
        return Objects.requireNonNull(group(0));
    }

    /** Returns a group of the match. */
    public @Nullable String group(int number) {
        return part(Objects.requireNonNull(match), number);
    }

    /** Replaces all matches by a text, which must not refer to groups. */
    public String replaceAll(String replacement) {
        if (replacement.contains("$") || replacement.contains("\\")) {
            throw new IllegalArgumentException("the playground lacks references to groups: " + replacement);
        }
        StringBuilder out = new StringBuilder();
        int done = 0;
        match = null;
        while (find()) {
            out.append(text, done, start()).append(replacement);
            done = end();
        }
        return out.append(text.substring(done)).toString();
    }

    @JSBody(
            params = {"expression", "flags", "text", "from"},
            script =
                    "var pattern = new RegExp(expression, flags); pattern.lastIndex = from; return pattern.exec(text);")
    private static native @Nullable JSObject search(String expression, String flags, String text, int from);

    @JSBody(params = "match", script = "return match.index;")
    private static native int index(JSObject match);

    @JSBody(
            params = {"match", "number"},
            script = "return match[number] === undefined ? null : match[number];")
    private static native @Nullable String part(JSObject match, int number);
}
