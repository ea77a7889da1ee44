package synod.server.http;

import java.util.List;
import java.util.Map;
import synod.kernel.Bytes;
import synod.service.mirror.state.Position;
import synod.tree.Paths;

/** The parameters of an HTTP request. Each method throws an {@link IllegalArgumentException} with a text for the caller. */
public record AdminArguments(Map<String, String> values) {
    public String text(String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("the parameter " + name + " is missing");
        }
        return value;
    }

    public String text(String name, String fallback) {
        return values.getOrDefault(name, fallback);
    }

    /** Returns the lines of a parameter. Paths can contain commas, but no line breaks. */
    public List<String> lines(String name) {
        return text(name, "").lines().toList();
    }

    /** Returns one of some words; the first one is the default. */
    public String word(String name, String... words) {
        String value = text(name, words[0]);
        if (!List.of(words).contains(value)) {
            throw new IllegalArgumentException(name + " must be one of " + List.of(words) + ", not \"" + value + "\"");
        }
        return value;
    }

    public boolean flag(String name, boolean fallback) {
        return Boolean.parseBoolean(word(name, Boolean.toString(fallback), Boolean.toString(!fallback)));
    }

    public long number(String name, long fallback) {
        String value = values.get(name);
        if (value != null && !value.matches("[0-9]{1,18}")) {
            throw new IllegalArgumentException(name + " must be a number, not \"" + value + "\"");
        }
        return value == null ? fallback : Long.parseLong(value);
    }

    /** Returns a number within a range. */
    public int number(String name, int fallback, int min, int max) {
        String value = text(name, Integer.toString(fallback));
        if (!value.matches("-?[0-9]{1,10}") || Long.parseLong(value) < min || Long.parseLong(value) > max) {
            throw new IllegalArgumentException(
                    name + " must be a number from " + min + " to " + max + ", not \"" + value + "\"");
        }
        return Integer.parseInt(value);
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    /** Returns a path; the default is the root. */
    public Bytes path(String name) {
        Bytes path = Paths.of(text(name, "/"));
        if (!Paths.isValid(path)) {
            throw new IllegalArgumentException("\"" + text(name) + "\" is not a valid path");
        }
        return path;
    }

    /** Returns a position; the default is none. */
    public Position position(String name) {
        return values.containsKey(name) ? Position.parse(text(name)) : Position.NONE;
    }
}
