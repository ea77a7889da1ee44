package synod.service.locks.master;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.service.locks.master.LockServer.SECOND;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockCounts;
import synod.service.locks.state.LockStatus;
import synod.tree.Paths;

/** The figures behind the metrics of the lock service. */
class MasterFiguresTest {
    private final LockServer server = new LockServer();

    private List<Integer> heldDelayedAndWaiting() {
        LockCounts counts = server.table.counts();
        return List.of(counts.held(), counts.delayed(), counts.waiting());
    }

    @Test
    void figuresFollowALockWhoseHolderFails() {
        server.lead();
        long holder = server.open();
        long instance = server.command(
                        holder, new LockCommand.Create(holder, Paths.of("/lock"), false, false, Bytes.EMPTY, null))
                .value();
        server.acquire(holder, 1, instance, LockRequest.NO_LIMIT);
        server.reply();
        server.tick(8 * SECOND);
        long next = server.open();
        server.acquire(next, 1, instance, LockRequest.NO_LIMIT);
        assertThat(heldDelayedAndWaiting()).containsExactly(1, 0, 1);

        server.tick(5 * SECOND);
        assertThat(heldDelayedAndWaiting()).containsExactly(0, 1, 1);
        server.tick(6 * SECOND);
        server.reply();
        assertThat(heldDelayedAndWaiting()).containsExactly(1, 0, 0);
        server.command(next, new LockCommand.EndSession(next, false));
        assertThat(heldDelayedAndWaiting()).containsExactly(0, 0, 0);
        assertThat(server.clients.figures().grants()).isEqualTo(2);
        assertThat(server.clients.figures().expiredSessions()).isOne();
    }

    @Test
    void onlyTheMasterHasSilentSessions() {
        server.lead();
        long session = server.open();
        server.open();
        server.lead();
        server.keepAlive(session, 1);
        assertThat(server.clients.figures().silentSessions()).isOne();
        server.clients.onLeading(false);
        assertThat(server.clients.figures().silentSessions()).isZero();
        assertThat(server.clients.figures().replies(LockStatus.NOT_MASTER)).isOne();
    }
}
