package synod.client.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.client.lock.LockServiceException.Reason;
import synod.locking.Pending;
import synod.locking.Refusal;

/** A failure of gRPC becomes a refusal for the decisions, and then the exception for the application. */
final class CallerThreadsTest {
    private static Pending<String> refusedWith(String status) {
        Metadata trailers = new Metadata();
        trailers.put(Metadata.Key.of("synod-status", Metadata.ASCII_STRING_MARSHALLER), status);
        return CallerThreads.call(() -> {
            throw Status.UNAVAILABLE.asRuntimeException(trailers);
        });
    }

    @ParameterizedTest
    @EnumSource
    void reasonOfMasterReachesApplication(Reason reason) {
        assertThatThrownBy(() -> CallerThreads.result(refusedWith(reason.name())))
                .isInstanceOfSatisfying(
                        LockServiceException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(reason));
    }

    @Test
    void statusOfNewerServerIsNoRefusalOfThisProcess() {
        assertThat(refusedWith("TIME_OVER").refusal()).matches(refusal -> refusal.is(Refusal.Kind.OTHER));
    }

    @Test
    void interruptBecomesException() {
        Thread.currentThread().interrupt();
        Pending<String> result = refusedWith("BUSY");
        assertThat(Thread.interrupted()).isFalse();
        assertThatThrownBy(() -> CallerThreads.result(result)).isInstanceOf(InterruptedException.class);
    }
}
