package synod.service.zookeeper.clients;

import synod.tree.ErrorCode;
import synod.tree.Reply;
import synod.wire.zookeeper.ConnectRequest;

/**
 * The error codes that the client of a connection knows. A client fails on an unknown code: ClickHouse and Node.js end, kazoo loses its
 * session, and Java clients before 3.7 throw a runtime exception. The protocol has no version, so the server concludes from the requests.
 */
enum KnownCodes {
    /** All codes: Synod's own client, and a client that has sent whoAmI, which came with the newest codes in ZooKeeper 3.7. */
    ALL,

    /** The client can be any. It gets a newer code only where ZooKeeper sends it too. */
    UNCERTAIN,

    /** Only the codes of ZooKeeper 3.3: ClickHouse, and the clients whose connect request has the form of that release. */
    OLD;

    static KnownCodes of(ConnectRequest request, boolean hasExactCodes) {
        if (hasExactCodes || request.acceptsRefusals()) {
            return ALL;
        }
        return request.saidReadOnly() ? UNCERTAIN : OLD;
    }

    /** Returns the codes of a client that has asked for the features of ClickHouse Keeper. */
    KnownCodes ofKeeperClient() {
        return this == ALL ? ALL : OLD;
    }

    /** Returns the code for a refusal at a limit that ZooKeeper does not have. */
    ErrorCode atOwnLimit(ErrorCode code) {
        return this == ALL ? code : older(code);
    }

    /** Returns the code for a refusal that ZooKeeper has too. */
    ErrorCode shown(ErrorCode code) {
        return this == OLD ? older(code) : code;
    }

    /** Like {@link #atOwnLimit(ErrorCode)}, for all codes of a reply. */
    Reply atOwnLimit(Reply reply) {
        return this == ALL ? reply : older(reply);
    }

    /** Like {@link #shown(ErrorCode)}, for all codes of a reply. */
    Reply shown(Reply reply) {
        return this == OLD ? older(reply) : reply;
    }

    /** Returns the code for a reply that would be too long. ClickHouse gives up its session after MarshallingError. */
    ErrorCode ofLongReply() {
        return this == OLD ? ErrorCode.SYSTEM_ERROR : ErrorCode.MARSHALLING_ERROR;
    }

    private Reply older(Reply reply) {
        if (reply instanceof Reply.Failed failed) {
            return Reply.Failed.of(older(failed.code()));
        }
        // All parts of a refused multi have an error.
        if (reply instanceof Reply.Multi multi
                && !multi.results().isEmpty()
                && multi.results().get(0) instanceof Reply.Failed) {
            return new Reply.Multi(multi.results().stream().map(this::older).toList());
        }
        return reply;
    }

    /** The other newer codes answer only newer requests. */
    private ErrorCode older(ErrorCode code) {
        return switch (code) {
            case QUOTA_EXCEEDED, EPHEMERAL_ON_LOCAL_SESSION -> ErrorCode.SYSTEM_ERROR;
            // Curator and kazoo repeat a request after OperationTimeout, but ClickHouse gives up its session.
            case THROTTLED_OP -> this == OLD ? ErrorCode.SYSTEM_ERROR : ErrorCode.OPERATION_TIMEOUT;
            case SESSION_CLOSED_REQUIRE_SASL_AUTH -> ErrorCode.AUTH_FAILED;
            default -> code;
        };
    }
}
