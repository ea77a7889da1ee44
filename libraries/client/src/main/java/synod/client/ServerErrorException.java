package synod.client;

import java.time.Duration;
import synod.tree.ErrorCode;

/** A server replied to a request with an error. */
public final class ServerErrorException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The pause before a retry if the server names none, as Apache ZooKeeper does. */
    private static final int USUAL_RETRY_MILLIS = 100;

    private final ServerError code;
    private final int number;
    private final String path;
    private final int retryAfterMillis;
    private final int overloadStep;

    ServerErrorException(int number, Call<?> request) {
        this(number, request.path());
    }

    /** Creates the error of one operation of a multi. */
    public ServerErrorException(int number, String path) {
        this(number, path, USUAL_RETRY_MILLIS, 0);
    }

    private ServerErrorException(int number, String path, int retryAfterMillis, int overloadStep) {
        super(ServerError.of(number).apiName() + " (" + number + ") for " + path);
        this.code = ServerError.of(number);
        this.number = number;
        this.path = path;
        this.retryAfterMillis = retryAfterMillis;
        this.overloadStep = overloadStep;
    }

    /** Returns the error for a request that a Synod server has refused. */
    static ServerErrorException busy(Call<?> request, int retryAfterMillis, int overloadStep) {
        return new ServerErrorException(
                ErrorCode.THROTTLED_OP.code(), request.path(), Math.max(0, retryAfterMillis), overloadStep);
    }

    /** Returns the time before which a retry has no chance. Only for {@link ServerError#THROTTLED}. */
    public Duration retryAfter() {
        return Duration.ofMillis(retryAfterMillis);
    }

    /** Returns the overload step of the server, or 0 if it reports none. Only for {@link ServerError#THROTTLED}. */
    public int overloadStep() {
        return overloadStep;
    }

    /** Returns the error. */
    public ServerError code() {
        return code;
    }

    /** Returns the number of the error in the protocol. */
    public int number() {
        return number;
    }

    /** Returns the path of the request, empty if it has none. */
    public String path() {
        return path;
    }
}
