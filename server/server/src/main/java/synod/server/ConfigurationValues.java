package synod.server;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.server.PropertiesText.Entry;

/**
 * Keys and values from the file and from {@code -D} options, checked against {@link KnownKeys}. It collects all
 * problems, so that the operator can correct them together.
 */
final class ConfigurationValues {
    /** Prefix of system properties that set a key. */
    private static final String SYSTEM_PREFIX = "zookeeper.";

    private final KnownKeys known = new KnownKeys();
    private final Map<String, Entry> values = new LinkedHashMap<>();
    private final SortedMap<String, String> effective = new TreeMap<>();
    private final Set<String> keysWithDefault = new HashSet<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /**
     * Adds the entries of a file. As in ZooKeeper, the last value of a repeated key counts; a warning names the key.
     */
    void addAll(List<Entry> entries) {
        for (Entry entry : entries) {
            Entry before = values.get(entry.key());
            if (before != null && !before.value().equals(entry.value())) {
                warnings.add(entry.key() + " is set twice, at " + before.origin() + " and at " + entry.origin()
                        + "; the last one counts");
            }
            add(entry);
        }
    }

    /**
     * Adds the system properties that set a key: {@code zookeeper.KEY}, some without a prefix, and {@code synod.*}. As
     * in ZooKeeper, a value in the file takes precedence.
     */
    void addSystemProperties(SortedMap<String, String> properties) {
        properties.forEach((property, value) -> {
            String origin = "-D" + property;
            if (property.startsWith(SYSTEM_PREFIX)) {
                String name = property.substring(SYSTEM_PREFIX.length());
                KnownKeys.Key key = known.find(name);
                if (key == null) {
                    String nearest = known.nearest(name);
                    warnings.add(origin + " has no effect: unknown key"
                            + (nearest == null ? "" : "; did you mean -Dzookeeper." + nearest + "?"));
                } else if (key.scope() != KnownKeys.Scope.PREFIXED) {
                    warnings.add(origin + " has no effect: " + name + " is read from the file only");
                } else if (!values.containsKey(name)) {
                    add(new Entry(name, value, origin));
                }
            } else if (!values.containsKey(property)) {
                KnownKeys.Key key = known.find(property);
                if (property.startsWith("synod.") || (key != null && key.scope() == KnownKeys.Scope.BARE)) {
                    add(new Entry(property, value, origin));
                }
            }
        });
    }

    private void add(Entry entry) {
        KnownKeys.Key key = known.find(entry.key());
        if (key == null) {
            reportUnknown(entry);
            return;
        }
        values.put(entry.key(), entry);
        if (key.isSupported()) {
            effective.put(entry.key(), KnownKeys.isSecret(entry.key()) ? "***" : entry.value());
        } else if (!KnownKeys.isNeutral(key, entry.value())) {
            warnings.add(entry.key() + " (" + entry.origin() + ") has no effect: " + key.reason());
        }
    }

    /**
     * Reports an unknown key. ZooKeeper ignores it. A likely misspelling stops the start, because the operator relies
     * on the key.
     */
    private void reportUnknown(Entry entry) {
        String name = entry.key();
        String nearest = known.nearest(name);
        if (nearest != null) {
            problems.add(entry.origin() + ": unknown key " + name + "; did you mean " + nearest + "?");
        } else if (name.startsWith(SYSTEM_PREFIX) && known.find(name.substring(SYSTEM_PREFIX.length())) != null) {
            warnings.add(name + " (" + entry.origin() + ") has no effect, as in ZooKeeper: in the file this key is "
                    + name.substring(SYSTEM_PREFIX.length()));
        } else {
            warnings.add(
                    name + " (" + entry.origin() + ") has no effect: neither ZooKeeper 3.9 nor Synod has such a key");
        }
    }

    /** Returns the entry of a key, or null. */
    @Nullable
    Entry find(String key) {
        return values.get(key);
    }

    /** Returns true if the key has an effect. The log names the others. */
    boolean isSupported(Entry entry) {
        KnownKeys.Key key = known.find(entry.key());
        return key != null && key.isSupported();
    }

    /** Returns all entries whose key starts with {@code prefix}. */
    List<Entry> withPrefix(String prefix) {
        List<Entry> found = new ArrayList<>();
        for (Entry entry : values.values()) {
            if (entry.key().startsWith(prefix)) {
                found.add(entry);
            }
        }
        return found;
    }

    String text(String key, String fallback) {
        Entry entry = values.get(key);
        String value = entry == null ? fallback : entry.value();
        show(key, KnownKeys.isSecret(key) ? "***" : value, value.equals(fallback));
        return value;
    }

    /**
     * Returns a whole number. A number outside the range is replaced by the nearest limit, with a warning, because
     * ZooKeeper starts with any number.
     */
    int number(String key, int fallback, int min, int max) {
        Entry entry = values.get(key);
        int value = fallback;
        if (entry != null) {
            Integer given = parse(entry);
            if (given == null) {
                replace(entry, "must be a whole number, not \"" + entry.value() + "\"", fallback);
            } else {
                value = Math.max(min, Math.min(max, given));
                if (value != given) {
                    replace(entry, "must be from " + min + " to " + max + ", not " + given, value);
                }
            }
        }
        show(key, Integer.toString(value), value == fallback);
        return value;
    }

    /** Returns a whole number. A number outside the range is a problem, because no other number can replace it. */
    int exactNumber(String key, int fallback, int min, int max) {
        Entry entry = values.get(key);
        Integer value = entry == null ? Integer.valueOf(fallback) : parse(entry);
        if (entry != null && (value == null || value < min || value > max)) {
            problem(entry, "must be a whole number from " + min + " to " + max + ", not \"" + entry.value() + "\"");
            value = null;
        }
        int used = value == null ? fallback : value;
        show(key, Integer.toString(used), used == fallback);
        return used;
    }

    /** Parses a whole number. For system properties and some keys, ZooKeeper also accepts hexadecimal numbers. */
    private @Nullable Integer parse(Entry entry) {
        try {
            return isStrict(entry) ? Integer.valueOf(entry.value()) : Integer.decode(entry.value());
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** Returns true if ZooKeeper refuses an unreadable value of this key. Keys of Synod are always strict. */
    private boolean isStrict(Entry entry) {
        KnownKeys.Key key = known.find(entry.key());
        return key == null || key.scope() == KnownKeys.Scope.FILE || entry.key().startsWith("synod.");
    }

    /** Reports an unusable value: as a problem if ZooKeeper refuses it too, otherwise as a warning. */
    private void replace(Entry entry, String what, Object used) {
        boolean isNumber = parse(entry) != null;
        if (entry.key().startsWith("synod.") || (isStrict(entry) && !isNumber)) {
            problem(entry, what);
        } else {
            warnings.add(entry.origin() + ": " + entry.key() + " " + what + "; using " + used);
        }
    }

    /** Returns a number from 0 to 1, or the fallback with a warning. */
    double share(String key, double fallback) {
        Entry entry = values.get(key);
        double value = fallback;
        if (entry != null) {
            try {
                value = Double.parseDouble(entry.value());
            } catch (NumberFormatException e) {
                value = Double.NaN;
            }
            if (!(value >= 0 && value <= 1)) {
                replace(entry, "must be a number from 0 to 1, not \"" + entry.value() + "\"", fallback);
                value = fallback;
            }
        }
        show(key, Double.toString(value), Double.compare(value, fallback) == 0);
        return value;
    }

    /**
     * Returns a boolean. Any value other than {@code true} or {@code false} is a problem if ZooKeeper refuses it too.
     */
    boolean flag(String key, boolean fallback) {
        Entry entry = values.get(key);
        boolean value = fallback;
        if (entry != null) {
            String given = entry.value().toLowerCase(Locale.ROOT);
            if ("true".equals(given) || "false".equals(given)) {
                value = "true".equals(given);
            } else {
                replace(entry, "must be true or false, not \"" + entry.value() + "\"", fallback);
            }
        }
        show(key, Boolean.toString(value), value == fallback);
        return value;
    }

    /** Returns the constant of an enum whose name is the value, in any case. */
    <E extends Enum<E>> E choice(String key, E fallback, Class<E> words) {
        Entry entry = values.get(key);
        E value = fallback;
        if (entry != null) {
            List<String> names = new ArrayList<>();
            boolean isFound = false;
            for (E word : words.getEnumConstants()) {
                names.add(word.name().toLowerCase(Locale.ROOT));
                if (word.name().equalsIgnoreCase(entry.value())) {
                    value = word;
                    isFound = true;
                }
            }
            if (!isFound) {
                problem(entry, "must be one of " + String.join(", ", names) + ", not \"" + entry.value() + "\"");
            }
        }
        show(key, value.name().toLowerCase(Locale.ROOT), value == fallback);
        return value;
    }

    void problem(Entry entry, String what) {
        problems.add(entry.origin() + ": " + entry.key() + " " + what);
    }

    void problem(String what) {
        problems.add(what);
    }

    void warn(String what) {
        warnings.add(what);
    }

    private void show(String key, String value, boolean isDefault) {
        effective.put(key, value);
        if (isDefault) {
            keysWithDefault.add(key);
        } else {
            keysWithDefault.remove(key);
        }
    }

    /** Replaces the displayed value of a key, for values that depend on other keys. */
    void showEffective(String key, String value) {
        effective.put(key, value);
    }

    /** @throws ConfigurationException if there are problems, with one line for each */
    void refuseProblems(String source) {
        if (problems.size() == 1) {
            throw new ConfigurationException(source + ": " + problems.get(0));
        }
        if (!problems.isEmpty()) {
            throw new ConfigurationException(source + ":\n  " + String.join("\n  ", problems));
        }
    }

    /** Returns the known keys that the operator has set. */
    List<String> givenKeys() {
        return List.copyOf(values.keySet());
    }

    /** Returns the warnings without duplicates. */
    List<String> warnings() {
        return warnings.stream().distinct().toList();
    }

    /** Returns every setting as {@code key=value}, sorted by key. */
    List<String> effective() {
        List<String> lines = new ArrayList<>();
        effective.forEach((key, value) -> lines.add(key + "=" + value));
        return lines;
    }

    /** Returns the settings that differ from their defaults. */
    List<String> changed() {
        List<String> lines = new ArrayList<>();
        effective.forEach((key, value) -> {
            if (!keysWithDefault.contains(key)) {
                lines.add(key + "=" + value);
            }
        });
        return lines;
    }
}
