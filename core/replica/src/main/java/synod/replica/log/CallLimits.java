package synod.replica.log;

import java.util.List;
import synod.kernel.Bytes;

/** Applies the operator's limits for single clients to a service with a port of its own. Its calls do not wait, but are refused. */
public interface CallLimits {
    /** The decision about a call. */
    enum Verdict {
        /** The call may run. */
        ALLOWED,
        /** The client sends too many calls or bytes per second. It can repeat the call later. */
        TOO_FAST,
        /** The client has too many sessions or watches. */
        TOO_MANY
    }

    /** The client side of a service whose clients are limited. */
    interface Limited {
        /** Sets the limits. */
        void limitWith(CallLimits limits);

        /** Visits the sessions that this server serves. */
        void forEachSession(SessionVisitor visitor);
    }

    /** Receives sessions one by one. */
    @FunctionalInterface
    interface SessionVisitor {
        /** Called for each session, with the number of its watches. */
        void onSession(long session, List<Bytes> principals, int watches);
    }

    /** Returns true if there are no limits. */
    boolean isEmpty();

    /**
     * Counts a call, unless a limit is reached.
     *
     * @param session 0 if the call opens one
     * @param principals the identities of the client, each as {@code scheme:id}
     * @param bytes the length of the call
     */
    Verdict onCall(long session, List<Bytes> principals, int bytes, boolean addsWatch);
}
