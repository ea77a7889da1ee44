package org.teavm.classlib.java.util.regex;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The methods of {@link Pattern} that Synod uses. */
public final class TPattern {
    private final String expression;
    private final String flags;

    private TPattern(String expression, String flags) {
        this.expression = expression;
        this.flags = flags;
    }

    /** Returns a pattern without flags. */
    public static TPattern compile(String expression) {
        return compile(expression, 0);
    }

    /** Returns a pattern. The only flag is {@link Pattern#DOTALL}. */
    public static TPattern compile(String expression, int flags) {
        if (flags != 0 && flags != Pattern.DOTALL) {
            throw new IllegalArgumentException("the playground lacks the flags " + flags);
        }
        return new TPattern(expression, flags == 0 ? "g" : "gs");
    }

    /** Returns true if the whole text matches. */
    public static boolean matches(String expression, CharSequence text) {
        return compile(expression).matcher(text).matches();
    }

    /** Returns a matcher for a text. */
    public TMatcher matcher(CharSequence text) {
        return new TMatcher(expression, flags, text.toString());
    }

    /** Splits a text, without the empty parts at its end. */
    public String[] split(CharSequence text) {
        return split(text, 0);
    }

    /** Splits a text as {@link Pattern#split(CharSequence, int)} does. */
    public String[] split(CharSequence text, int limit) {
        String whole = text.toString();
        TMatcher separator = matcher(whole);
        List<String> parts = new ArrayList<>();
        int start = 0;
        while ((limit <= 0 || parts.size() < limit - 1) && separator.find()) {
            parts.add(whole.substring(start, separator.start()));
            start = separator.end();
        }
        parts.add(whole.substring(start));
        while (limit == 0
                && start > 0
                && !parts.isEmpty()
                && parts.get(parts.size() - 1).isEmpty()) {
            parts.remove(parts.size() - 1);
        }
        return parts.toArray(new String[0]);
    }
}
