package synod.service.locks.master;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.service.locks.master.LockServer.SECOND;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHold.Mode;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.Sequencer;
import synod.tree.Paths;

/** Releases that the master confirms before the log has them. */
class EarlyReleasesTest {
    private static final Bytes LOCK = Paths.of("/lock");

    private final LockServer server = new LockServer();
    private long holder;
    private long other;
    private long instance;

    @BeforeEach
    void createLock() {
        server.lead();
        holder = server.open();
        other = server.open();
        instance = server.command(holder, new LockCommand.Create(holder, LOCK, false, false, Bytes.EMPTY, null))
                .value();
    }

    private void acquire(long session, long limitMillis) {
        LockCommand.Acquire acquire = new LockCommand.Acquire(session, 1, instance, Mode.EXCLUSIVE, true, 0, false);
        server.send(LockOperation.ACQUIRE, session, 7, LockRequest.acquire(acquire, limitMillis));
    }

    private void hold() {
        acquire(holder, 0);
        assertThat(server.reply().status()).isEqualTo(LockStatus.OK);
    }

    private Bytes handle() {
        return LockRequest.handle(new LockRequest.Handle(instance, 1));
    }

    private void release() {
        server.send(LockOperation.RELEASE_EARLY, holder, 7, handle());
    }

    private void holdAndRelease() {
        hold();
        release();
        assertThat(server.reply().status()).isEqualTo(LockStatus.OK);
    }

    private Bytes sequencer() {
        return LockRequest.check(new Sequencer(LOCK, instance, 1, Mode.EXCLUSIVE).encode());
    }

    private boolean isHeld() {
        return Objects.requireNonNull(server.table.node(instance)).lock().isHeld();
    }

    @Test
    void releaseReachesLogWithoutFurtherCalls() {
        holdAndRelease();
        assertThat(isHeld()).isTrue();
        server.tick(SECOND / 10);
        assertThat(isHeld()).isFalse();
    }

    @Test
    void lk9LaterRequestFindsLockFree() {
        holdAndRelease();
        acquire(other, 0);
        assertThat(server.reply().status()).isEqualTo(LockStatus.OK);
    }

    @ParameterizedTest
    @EnumSource(names = {"CHECK", "SEQUENCER", "LOCKS", "USAGE"})
    void lk9LaterReadOfLocksWaitsForRelease(LockOperation read) {
        holdAndRelease();
        server.isLogStalled = true;
        server.send(read, holder, 7, read == LockOperation.CHECK ? sequencer() : handle());
        assertThat(server.hasReply()).isFalse();
        server.isLogStalled = false;
        server.settle();
        assertThat(server.hasReply()).isTrue();
        assertThat(isHeld()).isFalse();
    }

    @Test
    void lk9IsAsserted() {
        LockCall call = new LockCall(1, 1, null);
        call.releasesBefore = 1;
        EarlyReleases releases = new EarlyReleases(server.table, (next, command) -> {}, read -> {});
        assertThatThrownBy(() -> releases.onAnswered(call))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("rule LK9 ");
    }

    @Test
    void readOfFileDoesNotWait() {
        holdAndRelease();
        server.isLogStalled = true;
        assertThat(server.read(other, "/lock", 0).node()).isNotNull();
    }

    @Test
    void waitingReadIsRefusedAfterLeadership() {
        holdAndRelease();
        server.isLogStalled = true;
        server.send(LockOperation.CHECK, other, 7, sequencer());
        server.clients.onLeading(false);
        assertThat(server.reply().status()).isEqualTo(LockStatus.NOT_MASTER);
    }

    @Test
    void lk9NewMasterRepeatsLostReleaseBeforeItServes() {
        holdAndRelease();
        server.lead();
        assertThat(isHeld()).as("the release is lost").isTrue();
        server.keepAlive(other, 1);
        assertThat(server.call(LockOperation.CHECK, other, 7, sequencer()).status())
                .isEqualTo(LockStatus.TAKING_OVER);
        server.isLogStalled = true;
        server.send(LockOperation.KEEP_ALIVE, holder, 7, LockRequest.keepAlive(1, List.of(), List.of(), false));
        server.send(LockOperation.CHECK, other, 7, sequencer());
        assertThat(server.hasReply()).isFalse();
        server.isLogStalled = false;
        server.settle();
        assertThat(server.reply().value()).as("valid").isZero();
    }

    @ParameterizedTest
    @CsvSource({"EXCLUSIVE, 1, false", "EXCLUSIVE, 0, true", "SHARED, 0, false"})
    void releaseWaitsForLogIfItsLossWouldBeVisible(Mode mode, int delayMillis, boolean hasFence) {
        LockCommand.Acquire acquire = new LockCommand.Acquire(holder, 1, instance, mode, true, delayMillis, hasFence);
        server.call(LockOperation.ACQUIRE, holder, 7, LockRequest.acquire(acquire, 0));
        server.isLogStalled = true;
        release();
        assertThat(server.hasReply()).isFalse();
        server.isLogStalled = false;
        server.settle();
        assertThat(server.reply().status()).isEqualTo(LockStatus.OK);
        assertThat(isHeld()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void releaseIsSubmittedAtOnceIfAnotherClientAsks(boolean isStillInLog) {
        hold();
        server.isLogStalled = isStillInLog;
        acquire(other, LockRequest.NO_LIMIT);
        long before = server.commands();
        release();
        assertThat(server.commands()).isEqualTo(before + 1);
    }

    @Test
    void repeatedReleaseFails() {
        holdAndRelease();
        release();
        assertThat(server.reply().status()).isEqualTo(LockStatus.NOT_HELD);
    }

    @Test
    void otherSessionCannotRelease() {
        hold();
        assertThat(server.call(LockOperation.RELEASE_EARLY, other, 7, handle()).status())
                .isEqualTo(LockStatus.NOT_HELD);
        server.tick(SECOND);
        assertThat(isHeld()).isTrue();
    }
}
