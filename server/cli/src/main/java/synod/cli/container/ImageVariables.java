package synod.cli.container;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import synod.client.internal.text.TypedText;
import synod.client.internal.text.UnreadableTextException;

/** Environment variables of a container. An empty variable counts as not set. {@code NAME_FILE} names a file with the value. */
final class ImageVariables {
    private static final String FILE = "_FILE";

    private final SortedMap<String, String> values = new TreeMap<>();
    private final SortedSet<String> read = new TreeSet<>();

    ImageVariables(Map<String, String> environment) {
        environment.forEach((name, value) -> {
            if (!value.isBlank()) {
                values.put(name, value);
            }
        });
    }

    /** Returns the value, or the fallback if the variable is not set. */
    String text(String name, String fallback) {
        read.add(name);
        read.add(name + FILE);
        String file = values.get(name + FILE);
        if (file == null) {
            return values.getOrDefault(name, fallback).strip();
        }
        try {
            return TypedText.read(Path.of(file)).strip();
        } catch (UnreadableTextException e) {
            throw new SetupException(name + FILE + ": " + e.getMessage());
        } catch (IOException e) {
            // The value can be the password in place of its file.
            String shown = name.contains("PASSWORD") ? "a file" : file;
            throw new SetupException(name + FILE + " names " + shown + ", which cannot be read ("
                    + e.getClass().getSimpleName() + "). Mount it, and allow the user of the container to read it");
        }
    }

    boolean isSet(String name) {
        return !text(name, "").isEmpty();
    }

    /** Returns a whole number as text, or the fallback, which may be empty. */
    String number(String name, String fallback) {
        String text = text(name, fallback);
        if (!text.equals(fallback) && !text.matches("-?[0-9]{1,9}")) {
            throw new SetupException(name + " must be a whole number, not \"" + text + "\"");
        }
        return text;
    }

    /** Returns {@code true} or {@code false} as text, or the fallback, which may be empty. */
    String flag(String name, String fallback) {
        String text = text(name, fallback);
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "yes", "true", "1" -> "true";
            case "no", "false", "0" -> "false";
            case "" -> "";
            default -> throw new SetupException(name + " must be yes, no, true or false, not \"" + text + "\"");
        };
    }

    boolean isOn(String name) {
        return flag(name, "").equals("true");
    }

    /** Returns the words of a list. {@code separators} is a regular expression. */
    List<String> words(String name, String separators) {
        return Arrays.stream(text(name, "").split(separators, -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    /** Returns the variables with this prefix that were not read yet. */
    List<String> unread(String prefix) {
        return values.keySet().stream()
                .filter(name -> name.startsWith(prefix) && !read.contains(name))
                .toList();
    }
}
