package synod.lockgateway;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.service.locks.state.LockStatus;

/** Translates the result of a refused request to a gRPC status. The schema {@code locks.proto} lists the codes. */
final class Refusals {
    private static final Metadata.Key<String> STATUS =
            Metadata.Key.of("synod-status", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> EPOCH = Metadata.Key.of("synod-epoch", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> MASTER =
            Metadata.Key.of("synod-master", Metadata.ASCII_STRING_MARSHALLER);

    private Refusals() {}

    /** @param epoch the epoch of the master; 0 if this server is not the master */
    static StatusRuntimeException of(LockStatus status, long epoch) {
        return of(status, epoch, text(status), new Metadata());
    }

    /** Returns a refusal with more details than its status has. */
    static StatusRuntimeException of(LockStatus status, String details) {
        return of(status, 0, text(status) + ": " + details, new Metadata());
    }

    /** Returns the refusal of a server that is not the master. */
    static StatusRuntimeException notMaster(@Nullable HostPort master) {
        Metadata trailers = new Metadata();
        if (master != null) {
            trailers.put(MASTER, master.toString());
        }
        return of(LockStatus.NOT_MASTER, 0, text(LockStatus.NOT_MASTER), trailers);
    }

    /** Returns the refusal of a client without the required login. */
    static StatusRuntimeException noLogin(String reason) {
        return unauthenticated("NO_LOGIN", reason);
    }

    /** Returns the answer to a step of a SASL login that is not the last one. */
    static StatusRuntimeException nextToken() {
        return unauthenticated("NEXT_TOKEN", "the SASL login continues: repeat the call with the next token");
    }

    private static StatusRuntimeException unauthenticated(String status, String text) {
        Metadata trailers = new Metadata();
        trailers.put(STATUS, status);
        return Status.UNAUTHENTICATED.withDescription(text).asRuntimeException(trailers);
    }

    private static StatusRuntimeException of(LockStatus status, long epoch, String text, Metadata trailers) {
        trailers.put(STATUS, status.name());
        if (epoch != 0) {
            trailers.put(EPOCH, Long.toString(epoch));
        }
        return code(status).withDescription(text).asRuntimeException(trailers);
    }

    private static Status code(LockStatus status) {
        return switch (status) {
            case OK -> throw new IllegalArgumentException("a success is no refusal");
            case NOT_MASTER, TAKING_OVER, BUSY -> Status.UNAVAILABLE;
            case WAITING, OTHER_LEADERSHIP, CHANGED -> Status.ABORTED;
            case NO_SESSION -> Status.UNAUTHENTICATED;
            case NO_NODE, NO_DIRECTORY, UNKNOWN_CELL -> Status.NOT_FOUND;
            case EXISTS -> Status.ALREADY_EXISTS;
            case LOCKED, NOT_HELD, NOT_EMPTY, READ_ONLY -> Status.FAILED_PRECONDITION;
            case NO_PERMISSION -> Status.PERMISSION_DENIED;
            case BAD_NAME, TOO_LONG, BAD_ARGUMENT, BAD_SEQUENCER -> Status.INVALID_ARGUMENT;
            case OTHER_VERSION -> Status.UNIMPLEMENTED;
            case TOO_MANY, OVER_QUOTA -> Status.RESOURCE_EXHAUSTED;
        };
    }

    static String text(LockStatus status) {
        return switch (status) {
            case OK -> "";
            case NOT_MASTER -> "this server is not the master: try the next one";
            case TAKING_OVER ->
                "a new master waits for this session, for the holder of this lock, or for the leases of a former site: send a KeepAlive, then try again";
            case WAITING -> "another call of the same handle or session waits instead";
            case OTHER_LEADERSHIP -> "another master has taken over: use the new epoch and repeat the call";
            case CHANGED -> "the node has another generation than expected: read it again";
            case NO_SESSION -> "the session has ended: open a new one";
            case NO_NODE -> "the node does not exist, or it was deleted";
            case NO_DIRECTORY -> "the parent does not exist, or it is a file: create the directory first";
            case EXISTS -> "a node with this path exists";
            case LOCKED -> "a client holds the lock, or a lock delay is not over";
            case NOT_HELD -> "the lock was released or lost";
            case NOT_EMPTY -> "the directory contains nodes: delete them first";
            case NO_PERMISSION ->
                "the ACLs do not permit this (see \"synod locks acl --help\"). Keys, the lists of / and the"
                        + " files in /acl need the super user: DigestAuthenticationProvider.superDigest,"
                        + " X509AuthenticationProvider.superUser or superUser";
            case BAD_NAME ->
                "the name is not valid: a path has at most 1024 bytes, begins with / and has no part that is empty,"
                        + " . or ..; the name of an ACL has at most 64 bytes";
            case TOO_LONG -> "a file has at most 262144 bytes";
            case BAD_ARGUMENT -> "the arguments are out of range, or they do not suit the kind of the node";
            case TOO_MANY ->
                "a limit is reached: 10000 observed nodes per client, 2000 requests per lock,"
                        + " 500000 requests for all locks, 100000 sessions, 1000 keys, or the memory of the master for"
                        + " observed nodes and lists, which follows -Xmx";
            case OVER_QUOTA ->
                "nodes may need 32 MiB below a top-level name, 64 MiB for one creator and 128 MiB in all:"
                        + " delete unused ones; \"synod locks usage\" shows the creators";
            case BAD_SEQUENCER -> "the sequencer is not valid";
            case UNKNOWN_CELL -> "this server belongs to another cell";
            case OTHER_VERSION -> "the client needs another version of the protocol";
            case READ_ONLY -> "this ensemble is a mirror or fenced: use the one that takes the writes";
            case BUSY -> "too many calls or replies wait at this server: try again later, or see its log";
        };
    }
}
