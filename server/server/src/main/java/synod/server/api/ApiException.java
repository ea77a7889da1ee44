package synod.server.api;

import java.util.Map;
import synod.kernel.Bytes;
import synod.server.http.AdminAnswer;
import synod.tree.ErrorCode;
import synod.tree.Paths;

/** Refusal of a request, with a word for programs and a sentence for people. */
public final class ApiException extends RuntimeException {
    static final int BAD_REQUEST = 400;
    public static final int FORBIDDEN = 403;
    public static final int NOT_FOUND = 404;

    public static final int CONFLICT = 409;
    public static final int TOO_LARGE = 413;
    static final int BUSY = 429;
    public static final int UNSUPPORTED = 501;
    public static final int UNAVAILABLE = 503;

    private static final long serialVersionUID = 1;

    private final int status;
    private final String code;

    public ApiException(int status, String code, String message) {
        super(message);
        this.status = status;
        this.code = code;
    }

    static ApiException busy() {
        return new ApiException(BUSY, "busy", "this server works on too many such requests: try again in a moment");
    }

    public static ApiException unavailable(String message) {
        return new ApiException(UNAVAILABLE, "unavailable", message);
    }

    static ApiException loading() {
        return unavailable("this server loads its data: try again in a moment");
    }

    /** Returns the refusal for an error of ZooKeeper's protocol. */
    public static ApiException of(ErrorCode error, Bytes znode) {
        String path = Paths.text(znode);
        String code = JsonObject.word(error);
        if (error == ErrorCode.NO_NODE) {
            return new ApiException(NOT_FOUND, code, path + " or its parent does not exist");
        }
        if (error == ErrorCode.NO_AUTH || error == ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH) {
            return new ApiException(
                    FORBIDDEN,
                    code,
                    "you lack a permission for " + path
                            + ": log in with an identity from its ACL, or with a token of the role admin."
                            + " With enforce.auth.enabled, the identity must have one of its schemes. A mirror refuses all writes");
        }
        if (error == ErrorCode.BAD_ARGUMENTS || error == ErrorCode.INVALID_ACL) {
            return new ApiException(
                    BAD_REQUEST,
                    code,
                    error == ErrorCode.INVALID_ACL
                            ? "the ACL is not valid: use entries such as world:anyone:r or digest:user:hash:cdrwa"
                            : path + " is reserved, or does not allow this operation");
        }
        if (error == ErrorCode.BAD_VERSION) {
            return new ApiException(CONFLICT, code, path + " has changed since you read it: read it again");
        }
        if (error == ErrorCode.NODE_EXISTS || error == ErrorCode.NOT_EMPTY) {
            return new ApiException(
                    CONFLICT,
                    code,
                    path + (error == ErrorCode.NODE_EXISTS ? " exists already" : " has children: delete them first"));
        }
        if (error == ErrorCode.QUOTA_EXCEEDED) {
            return new ApiException(CONFLICT, code, "the write to " + path + " exceeds the memory limit or a quota");
        }
        boolean isTemporary = error == ErrorCode.THROTTLED_OP
                || error == ErrorCode.SYSTEM_ERROR
                || error == ErrorCode.SESSION_EXPIRED;
        return new ApiException(
                isTemporary ? UNAVAILABLE : CONFLICT,
                code,
                "the server refused the write to " + path + ": " + code.replace('_', ' '));
    }

    public AdminAnswer answer() {
        return new AdminAnswer(status, Map.of("code", code), getMessage());
    }
}
