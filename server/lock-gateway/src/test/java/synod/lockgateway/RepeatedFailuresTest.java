package synod.lockgateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockRequest;
import synod.service.locks.state.LockStatus;

final class RepeatedFailuresTest {
    private static final long MILLISECOND = 1_000_000L;

    private final RepeatedFailures failures = new RepeatedFailures();
    private long now;

    /** Returns the delay in milliseconds, and lets it pass. */
    private long read(long session, String path, LockStatus status, long instance) {
        LockRequest request =
                new LockRequest(LockOperation.READ, session, 7, 1, LockRequest.read(Messages.bytes(path), 0));
        ByteWriter reply = new ByteWriter(32);
        reply.writeInt(0);
        reply.writeLong(1);
        reply.writeByte(status.code());
        reply.writeLong(1);
        reply.writeLong(instance);
        long delay =
                failures.delayNanos(Objects.requireNonNull(RepeatedFailures.attempt(request)), reply.toBytes(), now);
        now += delay;
        return delay / MILLISECOND;
    }

    private List<Long> repeat(int times, LockStatus status) {
        List<Long> delays = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            delays.add(read(1, "/a", status, 0));
        }
        return delays;
    }

    @Test
    void delayDoublesUpToOneSecond() {
        assertThat(repeat(10, LockStatus.NO_PERMISSION)).containsOnly(0L);
        assertThat(repeat(12, LockStatus.NO_PERMISSION))
                .containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 64L, 128L, 256L, 512L, 1_000L, 1_000L);
    }

    @Test
    void otherCallsAndSessionsAreNotDelayed() {
        assertThat(repeat(12, LockStatus.OK)).as("reads of a missing node").endsWith(2L);
        assertThat(read(1, "/b", LockStatus.OK, 0)).isZero();
        assertThat(read(2, "/a", LockStatus.OK, 0)).isZero();
        assertThat(read(1, "/a", LockStatus.OK, 0)).isEqualTo(4);
    }

    @Test
    void successAndPauseEndTheSeries() {
        repeat(20, LockStatus.OK);
        assertThat(read(1, "/a", LockStatus.OK, 5)).isZero();
        assertThat(repeat(11, LockStatus.OK)).endsWith(0L, 1L);
        now += 1_000 * MILLISECOND;
        assertThat(repeat(11, LockStatus.OK)).endsWith(0L, 1L);
    }

    @Test
    void failOverAndKeepAlivesAreNotDelayed() {
        assertThat(repeat(30, LockStatus.TAKING_OVER)).containsOnly(0L);
        assertThat(RepeatedFailures.attempt(new LockRequest(LockOperation.KEEP_ALIVE, 1, 7, 1, Bytes.EMPTY)))
                .isNull();
    }

    @Test
    void oldestSeriesIsForgotten() {
        repeat(20, LockStatus.OK);
        for (int i = 0; i < RepeatedFailures.MAX_ATTEMPTS; i++) {
            read(2 + i, "/a", LockStatus.OK, 0);
        }
        assertThat(repeat(1, LockStatus.OK)).containsOnly(0L);
    }
}
