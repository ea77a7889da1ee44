package synod.tree;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/** Replies to writes. */
public sealed interface Reply {
    /** Returns the kind of this reply. */
    Kind kind();

    /**
     * Kinds of replies. A switch over them has no {@code default}: a new kind then breaks the build wherever it needs work.
     */
    enum Kind {
        CREATED,
        DELETED,
        DATA_SET,
        ACL_SET,
        CHECKED,
        SESSION_CLOSED,
        CONFIGURED,
        FAILED,
        MULTI,
        UNCHANGED
    }

    /**
     * A znode was created.
     *
     * @param path the path of the znode, with the counter if it is sequential
     * @param stat the Stat of the znode; null if the client did not ask for it
     */
    record Created(Bytes path, @Nullable Stat stat) implements Reply {
        @Override
        public Kind kind() {
            return Kind.CREATED;
        }
    }

    /** A znode was deleted. */
    record Deleted() implements Reply {
        public static final Deleted INSTANCE = new Deleted();

        @Override
        public Kind kind() {
            return Kind.DELETED;
        }
    }

    /** The data was set. */
    record DataSet(Stat stat) implements Reply {
        @Override
        public Kind kind() {
            return Kind.DATA_SET;
        }
    }

    /** The access list was set. */
    record AclSet(Stat stat) implements Reply {
        @Override
        public Kind kind() {
            return Kind.ACL_SET;
        }
    }

    /** The version matched. */
    record Checked() implements Reply {
        public static final Checked INSTANCE = new Checked();

        @Override
        public Kind kind() {
            return Kind.CHECKED;
        }
    }

    /** The ephemerals of a session were deleted. */
    record SessionClosed(int deletedEphemerals) implements Reply {
        @Override
        public Kind kind() {
            return Kind.SESSION_CLOSED;
        }
    }

    /** The list of members in {@code /zookeeper/config} was replaced. */
    record Configured(Stat stat) implements Reply {
        @Override
        public Kind kind() {
            return Kind.CONFIGURED;
        }
    }

    /**
     * The request was refused. In the results of a failed {@link Multi}, operations before the failed one have {@link
     * ErrorCode#OK}, and those after it have {@link ErrorCode#RUNTIME_INCONSISTENCY}.
     */
    record Failed(ErrorCode code) implements Reply {
        private static final Map<ErrorCode, Failed> ALL = all();

        /** Returns the shared reply with this code. */
        public static Failed of(ErrorCode code) {
            return Objects.requireNonNull(ALL.get(code));
        }

        private static Map<ErrorCode, Failed> all() {
            Map<ErrorCode, Failed> all = new EnumMap<>(ErrorCode.class);
            for (ErrorCode code : ErrorCode.values()) {
                all.put(code, new Failed(code));
            }
            return all;
        }

        @Override
        public Kind kind() {
            return Kind.FAILED;
        }
    }

    /**
     * The result of each part, in order. If one part failed, all results are {@link Failed} and nothing has changed.
     */
    record Multi(List<Reply> results) implements Reply {
        @Override
        public Kind kind() {
            return Kind.MULTI;
        }
    }

    /**
     * The request has succeeded without a change, because there was nothing to do.
     *
     * @param shown the reply that the client gets, as if there had been a change
     */
    record Unchanged(Reply shown) implements Reply {
        @Override
        public Kind kind() {
            return Kind.UNCHANGED;
        }
    }
}
