package synod.cli.container;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.tree.Paths;

/** The options and values of one command of {@code zkCli.sh}. Options may stand anywhere before a word {@code --}. */
final class ZkCliArguments {
    private final String usage;
    private final List<String> known;
    private final Map<String, String> options = new HashMap<>();
    private final List<String> values = new ArrayList<>();

    /**
     * @param names the options without their dash, with blanks between them. A colon follows those that take a value
     * @param words the words after the name of the command
     */
    ZkCliArguments(String usage, String names, List<String> words) {
        this.usage = usage;
        this.known = List.of(names.split(" ", -1));
        Deque<String> rest = new ArrayDeque<>(words);
        while (!rest.isEmpty()) {
            String word = rest.remove();
            if (word.equals("--")) {
                values.addAll(rest);
                rest.clear();
            } else if (word.startsWith("-") && word.length() > 1) {
                addOptions(word, rest);
            } else {
                values.add(word);
            }
        }
    }

    /**
     * Splits a line of a script. A quote counts only at the start of a word, and is dropped if no second one follows. There are
     * no escapes and no comments.
     */
    static List<String> split(String line) {
        List<String> words = new ArrayList<>();
        int next = 0;
        while (next < line.length()) {
            int start = next++;
            char first = line.charAt(start);
            if (first == '"' || first == '\'') {
                int end = line.indexOf(first, next);
                if (end >= 0) {
                    words.add(line.substring(next, end));
                    next = end + 1;
                }
            } else if (!isBlank(first)) {
                while (next < line.length() && !isBlank(line.charAt(next))) {
                    next++;
                }
                words.add(line.substring(start, next));
            }
        }
        return words;
    }

    private static boolean isBlank(char character) {
        return character == ' ' || (character >= '\t' && character <= '\r');
    }

    /** Reads a word such as {@code -add}, {@code -es} or {@code -v3}. */
    private void addOptions(String word, Deque<String> rest) {
        String letters = word.substring(1);
        while (!letters.isEmpty()) {
            String name = known.contains(letters + ":") ? letters : letters.substring(0, 1);
            letters = letters.substring(name.length());
            if (known.contains(name + ":")) {
                if (letters.isEmpty() && rest.isEmpty()) {
                    throw new ZkCliException("Missing argument for option: " + name);
                }
                options.putIfAbsent(name, letters.isEmpty() ? rest.remove() : letters.replaceFirst("^=", ""));
                return;
            }
            if (!known.contains(name)) {
                throw new ZkCliException("Unrecognized option: " + word);
            }
            options.put(name, "");
        }
    }

    boolean has(String option) {
        return options.containsKey(option);
    }

    @Nullable
    String option(String name) {
        return options.get(name);
    }

    /** Returns the value of {@code -v}, or -1 for any version. */
    int version() {
        return Integer.parseInt(options.getOrDefault("v", "-1"));
    }

    int count() {
        return values.size();
    }

    /** Returns a value that the command needs. */
    String value(int index) {
        if (index >= values.size()) {
            throw wrongUse();
        }
        return values.get(index);
    }

    /** Returns the first value, which must be a path. */
    String path() {
        return checkedPath(value(0));
    }

    /** Refuses an invalid path as ZooKeeper's client does, which goes on with the next command. */
    static String checkedPath(String path) {
        if (!path.startsWith("/")) {
            throw new ZkCliException("Path must start with / character");
        }
        if (path.length() > 1 && path.endsWith("/")) {
            throw new ZkCliException("Path must not end with / character");
        }
        if (path.contains("//")) {
            throw new ZkCliException("Invalid path string \"" + path + "\" caused by empty node name specified @"
                    + (path.indexOf("//") + 1));
        }
        if (!Paths.isValid(Paths.of(path))) {
            throw new ZkCliException(
                    "Invalid path string \"" + path + "\" caused by a relative path or an invalid character");
        }
        return path;
    }

    ZkCliException wrongUse() {
        return new ZkCliException(usage);
    }
}
