package synod.client.lock;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** The lock service has refused a call, or the call has no known result. */
public class LockServiceException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final Metadata.Key<String> STATUS =
            Metadata.Key.of("synod-status", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> EPOCH = Metadata.Key.of("synod-epoch", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> MASTER =
            Metadata.Key.of("synod-master", Metadata.ASCII_STRING_MARSHALLER);

    /** The reason of a refusal. The schema {@code locks.proto} explains the names. */
    public enum Reason {
        /** This server is not the master. */
        NOT_MASTER,
        /** A new master does not serve calls yet. */
        TAKING_OVER,
        /** Another master has taken over. */
        OTHER_LEADERSHIP,
        /** Another call waits instead. */
        WAITING,
        /** The node has another generation than expected. */
        CHANGED,
        /** The session has ended. */
        NO_SESSION,
        /** There is no such node. */
        NO_NODE,
        /** The parent is missing or a file. */
        NO_DIRECTORY,
        /** The node exists. */
        EXISTS,
        /** The lock is not free. */
        LOCKED,
        /** The handle does not hold the lock. */
        NOT_HELD,
        /** The directory contains nodes. */
        NOT_EMPTY,
        /** The access lists do not permit the call. */
        NO_PERMISSION,
        /** The server requires a login that the client does not have, or the login has failed. */
        NO_LOGIN,
        /** The path is not valid. */
        BAD_NAME,
        /** The content is too long. */
        TOO_LONG,
        /** An argument is wrong. */
        BAD_ARGUMENT,
        /** The client observes too many nodes, or the cell has too many sessions, keys or requests for locks. */
        TOO_MANY,
        /** The subtree, the creator of the node or the cell would exceed its quota. */
        OVER_QUOTA,
        /** The sequencer is malformed or forged. */
        BAD_SEQUENCER,
        /** DNS does not know the cell, or the servers belong to another one. */
        UNKNOWN_CELL,
        /** The servers have another version of the protocol. */
        OTHER_VERSION,
        /** Too many calls wait at the server. */
        BUSY,
        /** The ensemble is a mirror or a fenced source. */
        READ_ONLY,
        /** The handle is closed or poisoned. */
        BAD_HANDLE,
        /** The connection broke before the reply. The call may have had an effect. */
        UNKNOWN_OUTCOME,
        /** Another error; the message has the details. */
        OTHER
    }

    private final Reason reason;

    LockServiceException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    LockServiceException(StatusRuntimeException failure) {
        super(
                (reason(failure) == Reason.UNKNOWN_OUTCOME
                                ? "no reply from the lock service, so the call may have had an effect: "
                                : "")
                        + text(failure),
                failure);
        this.reason = reason(failure);
    }

    LockServiceException(String message, StatusRuntimeException failure) {
        super(message, failure);
        this.reason = reason(failure);
    }

    /** Returns the reason. */
    public final Reason reason() {
        return reason;
    }

    /** Returns the words of the lock service for its refusal, or a description of another failure. */
    static String text(StatusRuntimeException failure) {
        Metadata trailers = failure.getTrailers();
        Status status = failure.getStatus();
        String description = status.getDescription();
        return description != null && trailers != null && trailers.containsKey(STATUS)
                ? description
                : FailureText.of(status);
    }

    /** Returns the reason in the trailers of a failed call. */
    static Reason reason(StatusRuntimeException failure) {
        Metadata trailers = failure.getTrailers();
        String name = trailers == null ? null : trailers.get(STATUS);
        if (name != null) {
            for (Reason known : Reason.values()) {
                if (known.name().equals(name)) {
                    return known;
                }
            }
            return Reason.OTHER;
        }
        return switch (failure.getStatus().getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> Reason.UNKNOWN_OUTCOME;
            case UNIMPLEMENTED -> Reason.OTHER_VERSION;
            default -> Reason.OTHER;
        };
    }

    /** Returns true if a call has failed only because its SASL login needs another step. */
    static boolean asksForToken(StatusRuntimeException failure) {
        Metadata trailers = failure.getTrailers();
        return trailers != null && "NEXT_TOKEN".equals(trailers.get(STATUS));
    }

    /** Returns the epoch in the trailers of a failed call; 0 if there is none. */
    static long epoch(StatusRuntimeException failure) {
        Metadata trailers = failure.getTrailers();
        String epoch = trailers == null ? null : trailers.get(EPOCH);
        return epoch == null ? 0 : Long.parseLong(epoch);
    }

    /** Returns the master in the trailers of a failed call, as {@code host:port}; null if there is none. */
    static @Nullable String master(StatusRuntimeException failure) {
        Metadata trailers = failure.getTrailers();
        return trailers == null ? null : trailers.get(MASTER);
    }
}
