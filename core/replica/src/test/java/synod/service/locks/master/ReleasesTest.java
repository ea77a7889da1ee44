package synod.service.locks.master;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.service.locks.master.LockServer.SECOND;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHold.Mode;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.Sequencer;
import synod.tree.Paths;

/** Releases of locks at the master. */
class ReleasesTest {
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

    private void release(long session) {
        server.send(
                LockOperation.COMMAND, session, 7, LockRequest.command(new LockCommand.Release(session, 1, instance)));
    }

    private void holdAndRelease() {
        hold();
        release(holder);
        assertThat(server.reply().status()).isEqualTo(LockStatus.OK);
    }

    private Bytes sequencer() {
        return LockRequest.check(new Sequencer(LOCK, instance, 1, Mode.EXCLUSIVE).encode());
    }

    private boolean isHeld() {
        return Objects.requireNonNull(server.table.node(instance)).lock().isHeld();
    }

    @Test
    void releaseWaitsForLog() {
        hold();
        server.isLogStalled = true;
        release(holder);
        assertThat(server.hasReply()).isFalse();
        server.isLogStalled = false;
        server.settle();
        assertThat(server.reply().status()).isEqualTo(LockStatus.OK);
        assertThat(isHeld()).isFalse();
    }

    /** A master of an earlier release confirms a release first, and can fail before the log has it. */
    @Test
    void newMasterReleasesForgottenHandlesBeforeItServes() {
        hold();
        server.lead();
        server.keepAlive(other, 1);
        server.isLogStalled = true;
        server.send(LockOperation.KEEP_ALIVE, holder, 7, LockRequest.keepAlive(1, List.of(), List.of(), false));
        assertThat(server.call(LockOperation.CHECK, other, 7, sequencer()).status())
                .isEqualTo(LockStatus.TAKING_OVER);
        server.isLogStalled = false;
        server.settle();
        LockReply checked = server.call(LockOperation.CHECK, other, 7, sequencer());
        assertThat(checked.status()).isEqualTo(LockStatus.OK);
        assertThat(checked.value()).as("valid").isZero();
    }

    @Test
    void repeatedReleaseFails() {
        holdAndRelease();
        release(holder);
        assertThat(server.reply().status()).isEqualTo(LockStatus.NOT_HELD);
    }

    @Test
    void otherSessionCannotRelease() {
        hold();
        release(other);
        assertThat(server.reply().status()).isEqualTo(LockStatus.NOT_HELD);
        server.tick(SECOND);
        assertThat(isHeld()).isTrue();
    }
}
