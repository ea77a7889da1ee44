package synod.server.config;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.MemoryBudget;
import synod.replica.wire.quorum.ServerProtocol;

/**
 * The keys of one feature, with the code that turns their values into its settings. {@link ZooConfig} reads all groups before
 * the server starts, so the operator sees all problems together. {@link ServerConfiguration#get} returns the settings.
 *
 * @param <S> the type of the settings
 */
public final class KeyGroup<S> {
    /** The group of a feature without keys. */
    public static final KeyGroup<Void> NONE = new KeyGroup<>(List.of(), (values, basics) -> null);

    /** Reads the keys of a group, and reports wrong values to {@code values}. */
    public interface Reader<S> {
        /** Returns the settings; null if the feature is off or a value is wrong. */
        @Nullable
        S read(ConfigurationValues values, Basics basics);
    }

    /**
     * The settings of the server from which features derive their defaults.
     *
     * @param isAlone true if the server has no ensemble
     * @param clientHost the address of the port for clients, the one with TLS if there is one; empty for all addresses
     * @param isReconfigEnabled true if clients may change the members
     */
    public record Basics(
            Path dataDirectory,
            MemoryBudget memory,
            ServerProtocol protocol,
            boolean isAlone,

            String clientHost,
            boolean isReconfigEnabled) {}

    private final List<Key<?>> keys;
    private final Reader<S> reader;

    /** @param keys all keys that the reader reads */
    public KeyGroup(List<Key<?>> keys, Reader<S> reader) {
        this.keys = List.copyOf(keys);
        this.reader = reader;
    }

    /** Returns a group whose settings are the value of its only key. */
    public static <T> KeyGroup<T> of(Key<T> key) {
        return new KeyGroup<>(List.of(key), (values, basics) -> values.get(key));
    }

    /** Returns the keys. */
    public List<Key<?>> keys() {
        return keys;
    }

    Reader<S> reader() {
        return reader;
    }

    @Override
    public String toString() {
        return keys.toString();
    }
}
