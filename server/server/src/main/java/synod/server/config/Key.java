package synod.server.config;

import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Configuration key with its name, type, default and description. {@link ConfigurationValues#get} returns its value.
 *
 * @param <T> the type of the value
 */
public final class Key<T> {
    /** Prefix of the keys that ZooKeeper does not have. */
    static final String OWN_PREFIX = "synod.";

    static final int MAX_PORT = 0xffff;

    /** Sources from which ZooKeeper reads a key. They decide if a {@code -D} option can set it. */
    enum Scope {
        /** Only the file. ZooKeeper refuses an unreadable value. */
        FILE,
        /** The file or {@code -Dzookeeper.KEY}. ZooKeeper replaces an unreadable value by the default. */
        PREFIXED,
        /** {@code -DKEY}, and in Synod also the file. An unreadable value is treated as for {@link #PREFIXED}. */
        BARE
    }

    /** Converts the text of a value, and reports a wrong one to {@code values}. */
    interface Type<T> {
        T read(ConfigurationValues values, String name, T fallback);
    }

    private final String name;
    private final Scope scope;
    private final Type<T> type;
    private final T fallback;
    private final String defaultText;
    private final String description;

    private Key(String name, Scope scope, Type<T> type, T fallback, String defaultText, String description) {
        this.name = name;
        this.scope = scope;
        this.type = type;
        this.fallback = fallback;
        this.defaultText = defaultText;
        this.description = description;
    }

    private static <T> Key<T> of(String name, Type<T> type, T fallback, String defaultText, String description) {
        Scope scope = name.startsWith(OWN_PREFIX) ? Scope.BARE : Scope.PREFIXED;
        return new Key<>(name, scope, type, fallback, defaultText, description);
    }

    /**
     * Declares a whole number. For a key of ZooKeeper, the nearest limit replaces a number outside the range, with a warning,
     * because ZooKeeper starts with any number. For a key of Synod, such a number is a problem.
     */
    public static Key<Integer> number(String name, int fallback, int min, int max, String description) {
        Type<Integer> type = (values, key, usual) -> values.number(key, usual, min, max);
        return of(name, type, fallback, Integer.toString(fallback), description);
    }

    /** Declares a whole number without an upper limit. */
    public static Key<Integer> number(String name, int fallback, int min, String description) {
        return number(name, fallback, min, Integer.MAX_VALUE, description);
    }

    /** Declares a whole number. A number outside the range is a problem, because no other number can replace it. */
    public static Key<Integer> exactNumber(String name, int fallback, int min, int max, String description) {
        Type<Integer> type = (values, key, usual) -> values.exactNumber(key, usual, min, max);
        return of(name, type, fallback, Integer.toString(fallback), description);
    }

    /** Declares the number of a port. */
    public static Key<Integer> port(String name, int fallback, String description) {
        return exactNumber(name, fallback, 0, MAX_PORT, description);
    }

    /** Declares a number from 0 to 1. */
    public static Key<Double> share(String name, double fallback, String description) {
        return of(name, ConfigurationValues::share, fallback, Double.toString(fallback), description);
    }

    /** Declares a key that is {@code true} or {@code false}. */
    public static Key<Boolean> flag(String name, boolean fallback, String description) {
        return of(name, ConfigurationValues::flag, fallback, Boolean.toString(fallback), description);
    }

    /** Declares a key with any text. */
    public static Key<String> text(String name, String fallback, String description) {
        return of(name, ConfigurationValues::text, fallback, fallback.isEmpty() ? "none" : fallback, description);
    }

    /** Declares a key whose value is the name of a constant, in any case. */
    public static <E extends Enum<E>> Key<E> choice(String name, E fallback, String description) {
        Type<E> type = ConfigurationValues::choice;
        return of(name, type, fallback, fallback.name().toLowerCase(Locale.ROOT), description);
    }

    /** Declares the ports of servers by their numbers, as in {@code 1:2281,2:2282}. */
    public static Key<Map<Integer, Integer>> serverPorts(String name, String description) {
        return of(name, (values, key, usual) -> values.serverPorts(key), Map.of(), "none", description);
    }

    /** Returns this key for a default that its reader derives, or that has a special meaning. The text describes it. */
    public Key<T> defaultIs(String text) {
        return new Key<>(name, scope, type, fallback, text, description);
    }

    /** Returns this key for a value that ZooKeeper reads only from the file. */
    Key<T> fileOnly() {
        return new Key<>(name, Scope.FILE, type, fallback, defaultText, description);
    }

    /** Returns this key for a value that ZooKeeper reads from a system property without a prefix. */
    Key<T> bare() {
        return new Key<>(name, Scope.BARE, type, fallback, defaultText, description);
    }

    /** Returns the name. One that ends in {@code .N} or {@code .NAME} stands for all keys with the part before that. */
    public String name() {
        return name;
    }

    /** Returns the default for a reader of the documentation. */
    public String defaultText() {
        return defaultText;
    }

    /** Returns the meaning, as in {@code docs/reference/configuration.md} but without links. */
    public String description() {
        return description;
    }

    /** Returns the start of all names for which this key stands; null if it stands for one name. */
    @Nullable
    String familyPrefix() {
        return name.endsWith(".N") || name.endsWith(".NAME") ? name.substring(0, name.lastIndexOf('.') + 1) : null;
    }

    Scope scope() {
        return scope;
    }

    Type<T> type() {
        return type;
    }

    T fallback() {
        return fallback;
    }

    @Override
    public String toString() {
        return name;
    }
}
