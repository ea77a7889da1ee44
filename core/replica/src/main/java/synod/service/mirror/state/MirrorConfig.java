package synod.service.mirror.state;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Paths;

/**
 * The settings of one mirror.
 *
 * @param name 1 to 40 lower-case letters, digits and hyphens
 * @param sources the servers of the source, as {@code host:port}
 * @param credentials the name of a file that each server of the mirror has; the secret itself is not replicated
 * @param isApache true if the source is Apache ZooKeeper. Then only the leader connects
 * @param under the path at which a part shows the root of its source
 * @param delayMillis the age that an entry must have before it is applied
 * @param serve the clients that a whole mirror accepts
 * @param isSemiSync true if the source answers a write only after this mirror has applied it
 */
public record MirrorConfig(
        String name,
        List<String> sources,
        String credentials,
        boolean isApache,
        PathFilter filter,
        Bytes under,
        long delayMillis,
        Serve serve,
        boolean isSemiSync) {
    /** The time that a session of Apache ZooKeeper has to arrive after a promotion. No request shows its real timeout. */
    public static final int APACHE_SESSION_MILLIS = 30_000;

    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,39}");

    /** The clients that an ensemble accepts, from the most to the fewest. */
    public enum Serve {
        /** All clients. */
        ALL,
        /** Clients that accept a read-only server. */
        READONLY,
        /** No clients. They try their next server. */
        NONE
    }

    /** @throws IllegalArgumentException if a value is invalid, or if the values contradict each other */
    public MirrorConfig {
        sources = List.copyOf(sources);
        require(isName(name), "the name of a mirror has 1 to 40 lower-case letters, digits and hyphens");
        require(!sources.isEmpty(), "a mirror needs the address of at least one server of its source");
        require(Paths.isValid(under), "\"" + Paths.text(under) + "\" is not a valid path");
        require(delayMillis >= 0, "the delay must not be negative");
        require(delayMillis == 0 || !isSemiSync, "a delayed mirror cannot be semi-synchronous");
        require(
                !isApache || (filter.isWhole() && delayMillis == 0 && !isSemiSync),
                "a mirror of Apache ZooKeeper has no filter, no delay and no semi-sync");
        require(!filter.isWhole() || under.equals(Paths.ROOT), "only included subtrees can have another path");
        require(filter.isWhole() || serve == Serve.ALL, "only a whole mirror can refuse clients");
        for (Bytes included : filter.includes()) {
            Bytes root = join(under, included);
            require(
                    filter.isWhole()
                            || (root.length() > 1
                                    && !Paths.contains(Paths.ZOOKEEPER, root)
                                    && !Paths.contains(Paths.SYNOD, root)),
                    "the mirror needs " + Paths.text(root) + " itself: put the subtree under another path");
        }
    }

    /** Returns a mirror without options. */
    public static MirrorConfig of(String name, List<String> sources, PathFilter filter) {
        return new MirrorConfig(name, sources, "", false, filter, Paths.ROOT, 0, Serve.ALL, false);
    }

    /** Returns true if a mirror can have this name. */
    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    private static Bytes join(Bytes parent, Bytes path) {
        if (parent.length() == 1 || path.length() == 1) {
            return parent.length() == 1 ? path : parent;
        }
        ByteWriter out = new ByteWriter(parent.length() + path.length());
        out.write(parent);
        out.write(path);
        return Bytes.wrap(out.array());
    }

    /** Returns the path here for a path of the source. */
    public Bytes toLocal(Bytes path) {
        return join(under, path);
    }

    /** Returns the path at the source for a path here; null if there is none. */
    public @Nullable Bytes toSource(Bytes path) {
        if (under.length() == 1) {
            return path;
        }
        if (!Paths.contains(under, path)) {
            return null;
        }
        return path.length() == under.length()
                ? Paths.ROOT
                : path.slice(under.length(), path.length() - under.length());
    }

    /** Returns the included subtrees, with their paths here. */
    public List<Bytes> roots() {
        return filter.includes().stream().map(this::toLocal).toList();
    }

    void write(ByteWriter out) {
        out.writeText(name);
        out.writeList(sources, (source, to) -> to.writeText(source));
        out.writeText(credentials);
        out.writeBoolean(isApache);
        filter.write(out);
        out.writeSized(under);
        out.writeLong(delayMillis);
        out.writeConstant(serve);
        out.writeBoolean(isSemiSync);
    }

    static MirrorConfig read(ByteReader in) throws MalformedBytesException {
        try {
            return new MirrorConfig(
                    in.readText(),
                    in.readList(ByteReader::readText),
                    in.readText(),
                    in.readBoolean(),
                    PathFilter.read(in),
                    in.readSized().compact(),
                    in.readLong(),
                    in.readConstant(List.of(Serve.values())),
                    in.readBoolean());
        } catch (IllegalArgumentException e) {
            throw new MalformedBytesException(String.valueOf(e.getMessage()));
        }
    }
}
