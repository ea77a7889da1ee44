package synod.tree;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/** Replies to writes. */
public sealed interface Reply {
    /**
     * A znode was created.
     *
     * @param path the path of the znode, with the counter if it is sequential
     * @param stat the Stat of the znode; null if the client did not ask for it
     */
    record Created(Bytes path, @Nullable Stat stat) implements Reply {}

    /** A znode was deleted. */
    record Deleted() implements Reply {
        public static final Deleted INSTANCE = new Deleted();
    }

    /** The data was set. */
    record DataSet(Stat stat) implements Reply {}

    /** The access list was set. */
    record AclSet(Stat stat) implements Reply {}

    /** The version matched. */
    record Checked() implements Reply {
        public static final Checked INSTANCE = new Checked();
    }

    /** The ephemerals of a session were deleted. */
    record SessionClosed(int deletedEphemerals) implements Reply {}

    /** The list of members in {@code /zookeeper/config} was replaced. */
    record Configured(Stat stat) implements Reply {}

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
    }

    /**
     * The result of each part, in order. If one part failed, all results are {@link Failed} and nothing has changed.
     */
    record Multi(List<Reply> results) implements Reply {}

    /**
     * The request has succeeded without a change, because there was nothing to do.
     *
     * @param shown the reply that the client gets, as if there had been a change
     */
    record Unchanged(Reply shown) implements Reply {}
}
