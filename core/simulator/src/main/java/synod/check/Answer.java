package synod.check;

import org.jspecify.annotations.Nullable;

/** Result of an operation, as the client knows it. */
public sealed interface Answer {
    /** Marks an unknown zxid. */
    long NO_ZXID = 0;

    /**
     * The operation succeeded.
     *
     * @param zxid the zxid in the header of the reply, or {@link #NO_ZXID}
     * @param data the data that a read returned, or null
     * @param version the version in the returned stat, or {@link Operation#ANY_VERSION}
     * @param mzxid the {@code mzxid} in the returned stat, or {@link #NO_ZXID}
     */
    record Done(long zxid, @Nullable String data, int version, long mzxid) implements Answer {
        /** Returns a result without data and stat. */
        public static Done at(long zxid) {
            return new Done(zxid, null, Operation.ANY_VERSION, NO_ZXID);
        }
    }

    /** The operation failed for this reason, and changed nothing. */
    record Refused(long zxid, Reason reason) implements Answer {}

    /** The result is unknown, because the connection broke or the client stopped waiting. */
    record Unknown() implements Answer {}

    /** Reason to refuse an operation. */
    enum Reason {
        NO_NODE,
        NODE_EXISTS,
        BAD_VERSION,
        /** Any reason that the model does not have. It is always a violation. */
        OTHER
    }
}
