package synod.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * A write request of a client. Paths are UTF-8 and may be malformed. They are checked when the request is prepared, in
 * the order of the protocol. The version -1 matches every version.
 */
public sealed interface Request {
    /** Returns the path as it was sent; empty for a multi. */
    Bytes path();

    /**
     * Creates one znode.
     *
     * @param path the requested path; the server appends a counter in sequential modes
     * @param data the data; null and empty differ
     * @param acl the access list as sent; an empty list is refused
     * @param mode the kind of znode
     * @param ttlMillis the time to live; ignored for modes without one
     * @param withStat true if the reply contains a {@link Stat}
     */
    record Create(Bytes path, @Nullable Bytes data, List<Acl> acl, CreateMode mode, long ttlMillis, boolean withStat)
            implements Request {
        /** Creates a request for a znode without a time to live. */
        public Create(Bytes path, @Nullable Bytes data, List<Acl> acl, CreateMode mode, boolean withStat) {
            this(path, data, acl, mode, -1, withStat);
        }
    }

    /** Deletes one znode that has no children. */
    record Delete(Bytes path, int version) implements Request {}

    /** Replaces the data; null and empty differ. */
    record SetData(Bytes path, @Nullable Bytes data, int version) implements Request {}

    /** Replaces the access list. {@code version} is compared with {@link Stat#aversion}. */
    record SetAcl(Bytes path, List<Acl> acl, int version) implements Request {}

    /** Compares a version and changes nothing. Allowed only inside {@link Multi}. */
    record Check(Bytes path, int version) implements Request {}

    /**
     * Executes all parts or none, at one zxid. Each part sees the results of the parts before it. A part cannot be a
     * multi.
     */
    record Multi(List<Request> parts) implements Request {
        @Override
        public Bytes path() {
            return Bytes.EMPTY;
        }
    }

    /** Like a create, but succeeds without a change if the znode exists. A sequential mode is refused. */
    record CreateIfMissing(Create create) implements Request {
        @Override
        public Bytes path() {
            return create.path();
        }
    }

    /** Like a delete, but succeeds without a change if the znode is missing, has another version, or has children. */
    record TryDelete(Bytes path, int version) implements Request {}

    /**
     * Deletes a znode and all its descendants, or nothing. Succeeds without a change if the znode is missing.
     *
     * @param limit the maximum number of znodes, unsigned; a larger subtree gives {@link ErrorCode#NOT_EMPTY}
     */
    record DeleteRecursive(Bytes path, int limit) implements Request {}

    /** Fails if the znode exists with this version, and changes nothing. Allowed only inside {@link Multi}. */
    record CheckMissing(Bytes path, int version) implements Request {}

    /** Like {@link Check}, but also compares each field of {@code expected} that is not -1. */
    record CheckStat(Bytes path, int version, Stat expected) implements Request {}
}
