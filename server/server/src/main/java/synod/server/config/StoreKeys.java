package synod.server.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.client.tls.Password;
import synod.client.tls.StoreFile;
import synod.client.tls.StoreType;
import synod.server.config.PropertiesText.Entry;

/**
 * The configuration keys of a key store or a trust store.
 *
 * @param passwordPath null if ZooKeeper has no such key for this store
 */
record StoreKeys(
        Key<String> location,
        Key<String> type,
        Key<String> password,
        @Nullable Key<String> passwordPath) {
    static StoreKeys of(String prefix, String content) {
        return new StoreKeys(
                Key.text(prefix + ".location", "", content).defaultIs("required"),
                Key.text(
                                prefix + ".type",
                                "",
                                "`JKS` (.jks), `PKCS12` (.p12, .pfx), `PEM` (.pem; keys in PKCS #8, encrypted or not), or another"
                                        + " type of Java's providers, such as `BCFKS` (.bcfks)")
                        .defaultIs("from the file name"),
                Key.text(prefix + ".password", "", "the password of the store; never logged"),
                Key.text(
                        prefix + ".passwordPath", "", "a file with the password; overrides the password in `zoo.cfg`"));
    }

    /** Returns the keys of a store that replaces the store {@code usual} in one direction. It inherits no type and no password. */
    static StoreKeys replacing(String usual, String prefix, String content) {
        return new StoreKeys(
                Key.text(prefix + ".location", "", content).defaultIs(usual),
                Key.text(prefix + ".type", "", "the type of that store").defaultIs("from the file name"),
                Key.text(prefix + ".password", "", "the password of that store"),
                Key.text(prefix + ".passwordPath", "", "a file with that password"));
    }

    /** Returns the keys of a store of the port for metrics. */
    static StoreKeys ofMetrics(String prefix, String content) {
        return new StoreKeys(
                Key.text(prefix + ".location", "", content).fileOnly(),
                Key.text(prefix + ".type", "", "the type of that store")
                        .fileOnly()
                        .defaultIs("from the file name"),
                Key.text(prefix + ".password", "", "the password of that store").fileOnly(),
                null);
    }

    List<Key<?>> keys() {
        return passwordPath == null
                ? List.of(location, type, password)
                : List.of(location, type, password, passwordPath);
    }

    /** Returns true if the store has a file. As in ZooKeeper, an empty value counts as none. */
    boolean isGiven(ConfigurationValues values) {
        return given(values, location) != null;
    }

    private static @Nullable Entry given(ConfigurationValues values, @Nullable Key<String> key) {
        Entry entry = key == null ? null : values.find(key);
        return entry == null || entry.value().isBlank() ? null : entry;
    }

    /** Returns the store; null if it is not configured or was refused. */
    @Nullable
    StoreFile read(ConfigurationValues values) {
        Entry named = given(values, location);
        if (named == null) {
            return null;
        }
        Path file = path(values, named);
        String typeName = file == null ? null : typeName(values, named, file);
        Password secret = password(values);
        return file == null || typeName == null || secret == null
                ? null
                : new StoreFile(location.name(), type.name(), file, typeName, secret);
    }

    /** Returns the store if it is configured, and otherwise {@code usual}. */
    @Nullable
    StoreFile readOr(ConfigurationValues values, @Nullable StoreFile usual) {
        if (isGiven(values)) {
            return read(values);
        }
        values.warnIfGiven(keys(), "has no effect: " + location + " names no file");
        return usual;
    }

    private @Nullable String typeName(ConfigurationValues values, Entry named, Path file) {
        Entry chosen = given(values, type);
        String name = chosen == null ? StoreType.nameOfFile(file) : chosen.value();
        if (name == null) {
            values.problem(named, "has an unknown file extension (known: .jks, .pem, .p12, .pfx, .bcfks): set " + type);
        } else if (!StoreType.isKnown(name)) {
            values.problem(
                    chosen == null ? named : chosen,
                    "needs the type \"" + name
                            + "\", which no provider of this Java knows. Use JKS, PKCS12 or PEM, or add the"
                            + " provider with SYNOD_CLASSPATH and -Djava.security.properties (docs/operate/security.md)");
            return null;
        }
        return name;
    }

    private @Nullable Password password(ConfigurationValues values) {
        Entry inFile = given(values, passwordPath);
        Entry text = values.find(password);
        if (inFile == null) {
            return Password.of(password.name(), text == null ? "" : text.value());
        }
        if (text != null) {
            values.warn(password + " has no effect together with " + passwordPath);
        }
        Path file = path(values, inFile);
        return file == null ? null : Password.inFile(inFile.key(), file);
    }

    private static @Nullable Path path(ConfigurationValues values, Entry entry) {
        try {
            return Path.of(entry.value()).toAbsolutePath();
        } catch (InvalidPathException e) {
            values.problem(entry, "is not a valid path: " + e.getReason());
            return null;
        }
    }
}
