package synod.locking;

import org.jspecify.annotations.Nullable;

/**
 * The reason why an operation has no value.
 *
 * @param status the name of a status in {@code locks.proto}, or that of the kind
 * @param epoch the epoch of the master that has refused; 0 if there is none
 * @param master the master that another server names, as {@code host:port}
 * @param cause the failure of the transport, for the message to the application
 */
public record Refusal(
        Kind kind,
        String status,
        long epoch,
        @Nullable String master,
        @Nullable RuntimeException cause) {
    /** The reasons that the decisions distinguish. The schema {@code locks.proto} explains those without a comment. */
    public enum Kind {
        NOT_MASTER,
        TAKING_OVER,
        OTHER_LEADERSHIP,
        BUSY,
        WAITING,
        NO_SESSION,
        NO_NODE,
        NO_DIRECTORY,
        EXISTS,
        LOCKED,
        NOT_HELD,
        /** There is no reply. The call may have had an effect. */
        UNKNOWN_OUTCOME,
        /** The caller does not wait any longer. The call may have had an effect. */
        INTERRUPTED,
        /** The handle of the caller is closed or poisoned. */
        CANCELLED,
        /** The master has not served the call within the caller's limit. The call may have had an effect. */
        TIME_OVER,
        /** The session of this client has expired. */
        EXPIRED,
        /** This client is closed. */
        CLOSED,
        /** Any other refusal. It is final. */
        OTHER
    }

    /** Returns a refusal that comes from this process. */
    public static Refusal of(Kind kind) {
        return new Refusal(kind, kind.name(), 0, null, null);
    }

    /** Returns the refusal with the name of a status. */
    public static Refusal of(String status, long epoch, @Nullable String master, @Nullable RuntimeException cause) {
        Kind found = Kind.OTHER;
        for (Kind kind : Kind.values()) {
            found = kind.name().equals(status) ? kind : found;
        }
        return new Refusal(found, status, epoch, master, cause);
    }

    /** Returns true if the refusal has this kind. */
    public boolean is(Kind other) {
        return kind == other;
    }
}
