package synod.service.locks.master;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.replica.log.CallLimits;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockStatus;
import synod.tree.Paths;

/** The calls at the lock port that count against the limits of their client. */
class LimitedCallsTest {
    private final LockServer server = new LockServer();
    private final List<Boolean> addedWatch = new ArrayList<>();
    private CallLimits.Verdict verdict = CallLimits.Verdict.ALLOWED;
    private final long session;

    LimitedCallsTest() {
        server.lead();
        session = server.open();
        server.clients.limited.limitWith(new CallLimits() {
            @Override
            public boolean isEmpty() {
                return false;
            }

            @Override
            public Verdict onCall(long id, List<Bytes> principals, int bytes, boolean addsWatch) {
                addedWatch.add(addsWatch);
                return verdict;
            }
        });
    }

    @Test
    void aRefusedCallHasNoEffect() {
        long commands = server.commands();
        verdict = CallLimits.Verdict.TOO_MANY;
        assertThat(server.call(LockOperation.OPEN_SESSION, 0, 8, LockServer.OPEN)
                        .status())
                .isEqualTo(LockStatus.TOO_MANY);
        verdict = CallLimits.Verdict.TOO_FAST;
        LockCommand create = new LockCommand.Create(session, Paths.of("/a"), false, false, Bytes.EMPTY, null);
        assertThat(server.command(session, create).status()).isEqualTo(LockStatus.BUSY);
        assertThat(server.commands()).isEqualTo(commands);
    }

    @Test
    void aClientAboveItsRateKeepsItsSessionReleasesLocksAndEndsTheSession() {
        verdict = CallLimits.Verdict.TOO_FAST;
        server.keepAlive(session, 0);
        server.command(session, new LockCommand.Release(session, 1, 1));
        server.command(session, new LockCommand.EndSession(session, false));
        assertThat(addedWatch).as("the calls that were checked").isEmpty();
        assertThat(server.table.session(session)).isNull();
    }

    @Test
    void anObservedNodeIsOneWatch() {
        server.read(session, "/", 0);
        server.read(session, "/", LockRequest.OBSERVE);
        server.read(session, "/", LockRequest.OBSERVE);
        assertThat(addedWatch).containsExactly(false, true, false);
        List<Integer> watches = new ArrayList<>();
        server.clients.limited.forEachSession((id, principals, count) -> watches.add(count));
        assertThat(watches).containsExactly(1);
    }
}
