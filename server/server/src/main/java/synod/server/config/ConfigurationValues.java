package synod.server.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.server.config.KnownKeys.Known;
import synod.server.config.PropertiesText.Entry;

/**
 * Keys and values from the file and from {@code -D} options, checked against {@link KnownKeys}. It collects all
 * problems, so that the operator can correct them together.
 */
public final class ConfigurationValues {
    /** Prefix of system properties that set a key. */
    private static final String SYSTEM_PREFIX = "zookeeper.";

    private static final Pattern SERVER_PORT = Pattern.compile("(\\d{1,9}):(\\d{1,5})");

    /**
     * The outcome of reading all keys.
     *
     * @param groups the settings of the features that have some
     * @param ports the addresses on which features listen, by the names of their keys
     * @param givenKeys the known keys that the operator has set
     * @param warnings one line for each setting without effect or with a likely mistake
     * @param effective every setting as {@code key=value}, sorted by key and without secrets
     * @param changed the settings of {@code effective} that differ from their defaults
     */
    public record Result(
            Map<KeyGroup<?>, Object> groups,
            SortedMap<String, HostPort> ports,
            List<String> givenKeys,
            List<String> warnings,
            List<String> effective,
            List<String> changed) {}

    private final KnownKeys known;
    private final String source;
    private final SortedMap<String, HostPort> ports = new TreeMap<>();
    private final Map<String, Entry> values = new LinkedHashMap<>();
    private final SortedMap<String, String> effective = new TreeMap<>();
    private final Set<String> keysWithDefault = new HashSet<>();
    private final Set<String> problems = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    /** @param source the name of the file, for messages */
    ConfigurationValues(KnownKeys known, String source) {
        this.known = known;
        this.source = source;
    }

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
                Known key = known.find(name);
                if (key == null) {
                    String nearest = known.nearest(name);
                    warnings.add(origin + " has no effect: unknown key"
                            + (nearest == null ? "" : "; did you mean -Dzookeeper." + nearest + "?"));
                } else if (name.startsWith(Key.OWN_PREFIX) || key.scope() == Key.Scope.BARE) {
                    warnings.add(origin + " has no effect: write -D" + name);
                } else if (key.scope() != Key.Scope.PREFIXED) {
                    warnings.add(origin + " has no effect: " + name + " is read from the file only");
                } else if (!values.containsKey(name)) {
                    add(new Entry(name, value, origin));
                }
            } else if (!values.containsKey(property)) {
                Known key = known.find(property);
                if (property.startsWith(Key.OWN_PREFIX) || (key != null && key.scope() == Key.Scope.BARE)) {
                    add(new Entry(property, value, origin));
                }
            }
        });
    }

    private void add(Entry entry) {
        Known key = known.find(entry.key());
        if (key == null) {
            reportUnknown(entry);
            return;
        }
        values.put(entry.key(), entry);
        if (key.isSupported()) {
            effective.put(entry.key(), KnownKeys.isSecret(entry.key()) ? "***" : entry.value());
        } else if (!key.neutral().test(entry.value())) {
            warnings.add(entry.key() + " (" + entry.origin() + ") has no effect: " + key.reason());
        }
    }

    /**
     * Reports an unknown key. ZooKeeper ignores it. A likely misspelling stops the start, because the operator relies
     * on the key, unless the key would have no effect anyway.
     */
    private void reportUnknown(Entry entry) {
        String name = entry.key();
        String nearest = known.nearest(name);
        Known meant = nearest == null ? null : known.find(nearest);
        if (meant != null && !meant.isSupported()) {
            warnings.add(name + " (" + entry.origin() + ") has no effect, and neither would " + nearest + ": "
                    + meant.reason());
        } else if (nearest != null) {
            problems.add(entry.origin() + ": unknown key " + name + "; did you mean " + nearest + "?");
        } else if (name.startsWith(SYSTEM_PREFIX) && known.find(name.substring(SYSTEM_PREFIX.length())) != null) {
            warnings.add(name + " (" + entry.origin() + ") has no effect, as in ZooKeeper: in the file this key is "
                    + name.substring(SYSTEM_PREFIX.length()));
        } else {
            warnings.add(
                    name + " (" + entry.origin() + ") has no effect: neither ZooKeeper 3.10 nor Synod has such a key");
        }
    }

    /** Returns the value of a key, or its default. A wrong value is reported, and replaced by a usable one. */
    public <T> T get(Key<T> key) {
        return get(key, key.fallback());
    }

    /** Returns the value of a key whose default depends on other keys or on the machine. */
    public <T> T get(Key<T> key, T fallback) {
        return key.type().read(this, declared(key), fallback);
    }

    /** Returns true if the operator has set the key. */
    public boolean isGiven(Key<?> key) {
        return find(key) != null;
    }

    /** Returns the entry of a key, or null. */
    public @Nullable Entry find(Key<?> key) {
        return find(declared(key));
    }

    /** Returns the name of a key. An undeclared key would always have its default, because its entry was dropped. */
    private String declared(Key<?> key) {
        Known found = known.find(key.name());
        if (found == null || !found.isSupported()) {
            throw new IllegalArgumentException("the key " + key + " is read, but no group declares it");
        }
        return key.name();
    }

    /** Returns the entry with this name, which may be that of an ignored key, or null. */
    public @Nullable Entry find(String key) {
        return values.get(key);
    }

    /** Returns the reason why an entry has no effect; null if it has one, or asks for what Synod does anyway. */
    @Nullable
    String reasonToIgnore(Entry entry) {
        Known key = known.find(entry.key());
        return key == null || key.isSupported() || key.neutral().test(entry.value()) ? null : key.reason();
    }

    /** Returns true if the key has an effect. The log names the others. */
    boolean isSupported(Entry entry) {
        Known key = known.find(entry.key());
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

    /** Returns the text of the key with this name, which may be an ignored one. */
    public String text(String key, String fallback) {
        Entry entry = values.get(key);
        String value = entry == null ? fallback : entry.value();
        show(key, KnownKeys.isSecret(key) ? "***" : value, value.equals(fallback));
        return value;
    }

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
        Known key = known.find(entry.key());
        return key == null || key.scope() == Key.Scope.FILE || entry.key().startsWith(Key.OWN_PREFIX);
    }

    /** Reports an unusable value: as a problem if ZooKeeper refuses it too, otherwise as a warning. */
    private void replace(Entry entry, String what, Object used) {
        boolean isNumber = parse(entry) != null;
        if (entry.key().startsWith(Key.OWN_PREFIX) || (isStrict(entry) && !isNumber)) {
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
    <E extends Enum<E>> E choice(String key, E fallback) {
        Entry entry = values.get(key);
        E value = fallback;
        if (entry != null) {
            List<String> names = new ArrayList<>();
            boolean isFound = false;
            for (E word : fallback.getDeclaringClass().getEnumConstants()) {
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

    Map<Integer, Integer> serverPorts(String key) {
        Map<Integer, Integer> byServer = new TreeMap<>();
        for (String part : text(key, "").split(",", -1)) {
            Matcher pair = SERVER_PORT.matcher(part.strip());
            if (pair.matches() && Integer.parseInt(pair.group(2)) <= Key.MAX_PORT) {
                byServer.put(Integer.valueOf(pair.group(1)), Integer.valueOf(pair.group(2)));
            } else if (!part.isBlank()) {
                problem(key + " must look like 1:2281,2:2282, but contains \"" + part + "\"");
            }
        }
        return byServer;
    }

    /** Converts the value of a key to an absolute path. Returns null if it is empty, or invalid, which is a problem. */
    public @Nullable Path path(Key<String> key, String value) {
        try {
            return value.isEmpty() ? null : Path.of(value).toAbsolutePath();
        } catch (InvalidPathException e) {
            problem(key + "=" + value + " is not a valid path: " + e.getReason());
            return null;
        }
    }

    /** Returns the parts between the commas of a value, without empty ones. */
    static List<String> words(String value) {
        List<String> words = new ArrayList<>();
        for (String word : value.split(",", -1)) {
            if (!word.isBlank()) {
                words.add(word.strip());
            }
        }
        return words;
    }

    /** Records an address on which a feature will listen, so that checks find a port that is in use. */
    public void listensOn(Key<Integer> port, HostPort address) {
        ports.put(port.name(), address);
    }

    /** Reports a problem with an entry. It stops the start. */
    public void problem(Entry entry, String what) {
        problems.add(entry.origin() + ": " + entry.key() + " " + what);
    }

    /** Reports a problem. It stops the start. */
    public void problem(String what) {
        problems.add(what);
    }

    /** Warns of each of these keys that the operator has set. The text follows the name of the key. */
    public void warnIfGiven(List<Key<?>> keys, String what) {
        for (Key<?> key : keys) {
            if (isGiven(key)) {
                warn(key + " " + what);
            }
        }
    }

    /** Reports a likely mistake that does not stop the start. */
    public void warn(String what) {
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
    void refuseProblems() {
        if (problems.size() == 1) {
            throw new ConfigurationException(source + ": " + problems.iterator().next());
        }
        if (!problems.isEmpty()) {
            throw new ConfigurationException(source + ":\n  " + String.join("\n  ", problems));
        }
    }

    /** @param groups the settings of the features */
    Result result(Map<KeyGroup<?>, Object> groups) {
        List<String> all = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        effective.forEach((key, value) -> {
            all.add(key + "=" + value);
            if (!keysWithDefault.contains(key)) {
                changed.add(key + "=" + value);
            }
        });
        return new Result(
                Map.copyOf(groups),
                Collections.unmodifiableSortedMap(ports),
                List.copyOf(values.keySet()),
                List.copyOf(warnings),
                List.copyOf(all),
                List.copyOf(changed));
    }
}
