package synod.client.lock;

import io.grpc.Status;
import java.net.SocketException;
import java.util.Locale;
import java.util.Objects;
import javax.net.ssl.SSLException;

/** Describes a failed call in the terms of users. The texts of gRPC stay in the cause of the exception. */
final class FailureText {
    private static final String OTHER_PROTOCOL = "the answer is not that of a lock port";

    private FailureText() {}

    /** Describes a failure that is not a refusal of the lock service. */
    static String of(Status status) {
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                return "the TLS handshake failed: " + tls(cause);
            }
            if (cause instanceof SocketException && cause.getMessage() != null) {
                // Netty adds the system call and the address to the text of the operating system.
                return cause.getMessage()
                        .replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "")
                        .replaceFirst(": \\S*/\\S*$", "")
                        .toLowerCase(Locale.ROOT);
            }
        }
        return switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> "the server does not answer in time";
            case UNAVAILABLE -> "the connection was closed";
            case CANCELLED -> "the call was cancelled";
            case UNIMPLEMENTED -> "the server has no lock service, or another version of it";
            case INTERNAL, UNKNOWN -> OTHER_PROTOCOL;
            default -> Objects.requireNonNullElse(status.getDescription(), "the server refuses the call");
        };
    }

    private static String tls(Throwable failure) {
        // The class belongs to a Netty that may be shaded, and its message is a dump of the received bytes.
        if (failure.getClass().getSimpleName().equals("NotSslRecordException")) {
            return "the port does not use TLS";
        }
        Throwable first = failure;
        while (first.getCause() != null && first.getCause().getMessage() != null) {
            first = first.getCause();
        }
        return Objects.requireNonNullElse(first.getMessage(), "check the certificates");
    }
}
