package synod.tree;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * An entry of a znode's access list. An entry in a request may contain anything, including nulls. The
 * server checks entries before a znode stores them, so a stored entry has no nulls.
 *
 * @param perms the sum of {@link #READ}, {@link #WRITE}, {@link #CREATE}, {@link #DELETE} and {@link #ADMIN}; other
 *     bits are stored and have no effect
 * @param scheme the scheme of {@code id}, UTF-8
 * @param id the identity that receives the permissions, UTF-8
 */
public record Acl(
        int perms, @Nullable Bytes scheme, @Nullable Bytes id) {
    /** Permission to read the data and to list the children. */
    public static final int READ = 1;
    /** Permission to set the data. */
    public static final int WRITE = 2;
    /** Permission to create a child. */
    public static final int CREATE = 4;
    /** Permission to delete a child. */
    public static final int DELETE = 8;
    /** Permission to set the access list. */
    public static final int ADMIN = 16;
    /** All permissions. */
    public static final int ALL = 31;

    /** The list that clients call OPEN: all permissions for every client. */
    public static final List<Acl> OPEN = List.of(of(ALL, "world", "anyone"));
    /** The list that allows every client to read. */
    public static final List<Acl> READ_ONLY = List.of(of(READ, "world", "anyone"));
    /** The list that gives all permissions to every identity of the caller. Only for requests. */
    public static final List<Acl> CREATOR_ALL = List.of(of(ALL, "auth", ""));

    private static final List<Bytes> SCHEMES_WITH_ID =
            List.of(Paths.of("world"), Paths.of("digest"), Paths.of("ip"), Paths.of("x509"), Paths.of("sasl"));

    /** Creates an entry from text. */
    public static Acl of(int perms, String scheme, String id) {
        return new Acl(
                perms,
                Bytes.wrap(scheme.getBytes(StandardCharsets.UTF_8)),
                Bytes.wrap(id.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Returns true if this entry has no id although its scheme needs one. The scheme {@code auth} ignores its id, and
     * clients send null for an empty one. An entry with an unknown scheme is refused because of its scheme.
     */
    public boolean lacksId() {
        return id == null && scheme != null && SCHEMES_WITH_ID.contains(scheme);
    }
}
