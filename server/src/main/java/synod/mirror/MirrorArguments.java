package synod.mirror;

import java.util.List;
import java.util.Map;
import synod.changes.Position;
import synod.kernel.Bytes;
import synod.tree.Paths;

/** The parameters of an HTTP request. Each method throws an {@link IllegalArgumentException} with a text for the caller. */
record MirrorArguments(Map<String, String> values) {
    String text(String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("the parameter " + name + " is missing");
        }
        return value;
    }

    String text(String name, String fallback) {
        return values.getOrDefault(name, fallback);
    }

    /** Returns the lines of a parameter. Paths can contain commas, but no line breaks. */
    List<String> lines(String name) {
        return text(name, "").lines().toList();
    }

    /** Returns one of some words; the first one is the default. */
    String word(String name, String... words) {
        String value = text(name, words[0]);
        if (!List.of(words).contains(value)) {
            throw new IllegalArgumentException(name + " must be one of " + List.of(words) + ", not \"" + value + "\"");
        }
        return value;
    }

    boolean flag(String name, boolean fallback) {
        return Boolean.parseBoolean(word(name, Boolean.toString(fallback), Boolean.toString(!fallback)));
    }

    long number(String name, long fallback) {
        String value = values.get(name);
        if (value != null && !value.matches("[0-9]{1,18}")) {
            throw new IllegalArgumentException(name + " must be a number, not \"" + value + "\"");
        }
        return value == null ? fallback : Long.parseLong(value);
    }

    /** Returns a path; the default is the root. */
    Bytes path(String name) {
        Bytes path = Paths.of(text(name, "/"));
        if (!Paths.isValid(path)) {
            throw new IllegalArgumentException("\"" + text(name) + "\" is not a valid path");
        }
        return path;
    }

    /** Returns a position; the default is none. */
    Position position(String name) {
        return values.containsKey(name) ? Position.parse(text(name)) : Position.NONE;
    }
}
