package synod.client;

import java.time.Duration;
import java.util.OptionalInt;
import synod.tree.ErrorCode;

/** A server replied to a request with an error. For a multi, the error and the path are those of the operation that failed. */
public final class ServerErrorException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The pause before a retry if the server names none, as Apache ZooKeeper does. */
    private static final int USUAL_RETRY_MILLIS = 100;

    private static final int NO_INDEX = -1;

    private final ServerError code;
    private final int number;
    private final String path;
    private final int index;
    private final int retryAfterMillis;
    private final int overloadStep;

    /**
     * Creates an error, for example for a test.
     *
     * @param number number of the error in the protocol
     */
    public ServerErrorException(int number, String path) {
        this(number, path, NO_INDEX, USUAL_RETRY_MILLIS, 0);
    }

    private ServerErrorException(int number, String path, int index, int retryAfterMillis, int overloadStep) {
        super(ServerError.of(number).apiName() + " (" + number + ") for " + path
                + (index == NO_INDEX ? "" : ", at index " + index + " of a multi, which has changed nothing"));
        this.index = index;
        this.code = ServerError.of(number);
        this.number = number;
        this.path = path;
        this.retryAfterMillis = retryAfterMillis;
        this.overloadStep = overloadStep;
    }

    /** Returns the error for a request that a Synod server has refused. */
    static ServerErrorException busy(Call<?> request, int retryAfterMillis, int overloadStep) {
        return new ServerErrorException(
                ErrorCode.THROTTLED_OP.code(), request.path(), NO_INDEX, Math.max(0, retryAfterMillis), overloadStep);
    }

    /** Returns the error for a multi that was refused because of one operation. */
    static ServerErrorException ofOperation(int index, int number, String path) {
        return new ServerErrorException(number, path, index, USUAL_RETRY_MILLIS, 0);
    }

    /** Returns the index, from 0, of the operation of a multi that failed. It is empty if the error concerns the whole request. */
    public OptionalInt operationIndex() {
        return index == NO_INDEX ? OptionalInt.empty() : OptionalInt.of(index);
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
