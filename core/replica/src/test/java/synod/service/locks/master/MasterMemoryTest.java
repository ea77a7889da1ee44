package synod.service.locks.master;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockStatus;
import synod.tree.Paths;

/** The master remembers only as much for its clients as its memory allows. */
class MasterMemoryTest {
    private final LockServer server = new LockServer(20_000);

    private LockStatus observe(long session, String path) {
        return server.call(LockOperation.READ, session, 7, LockRequest.read(Paths.of(path), LockRequest.OBSERVE))
                .status();
    }

    private long open(long key) {
        server.table.sessions().forEach(session -> assertThat(session.key()).isNotEqualTo(key));
        return server.call(LockOperation.OPEN_SESSION, 0, key, LockServer.OPEN).value();
    }

    private int observeAll(long session, long key) {
        int count = 0;
        while (server.call(
                                LockOperation.READ,
                                session,
                                key,
                                LockRequest.read(Paths.of("/n" + (1000 + count)), LockRequest.OBSERVE))
                        .status()
                == LockStatus.OK) {
            count++;
        }
        return count;
    }

    @Test
    void greedySessionsLeaveEachOtherSessionItsOwnPart() {
        server.lead();
        long first = server.open();
        int count = observeAll(first, 7);
        assertThat(count).isBetween(40, 50);
        assertThat(observeAll(open(8), 8)).isEqualTo(count);
        assertThat(observeAll(open(9), 9)).isBetween(4, 6);
        assertThat(observe(first, "/n1000"))
                .as("a node that it observes already")
                .isEqualTo(LockStatus.OK);
        assertThat(server.read(first, "/other", LockRequest.CACHE).mayCache()).isFalse();
        server.command(first, new LockCommand.EndSession(first, false));
        assertThat(observeAll(open(10), 10)).isBetween(count - 2, count);
    }

    @Test
    void eventKeepsTheMemoryOfItsNodeUntilItIsAcknowledged() {
        server.lead();
        long session = server.open();
        observeAll(session, 7);
        server.command(session, new LockCommand.Create(session, Paths.of("/n1000"), false, false, Bytes.EMPTY, null));
        assertThat(observe(session, "/n1000")).isEqualTo(LockStatus.TOO_MANY);
        server.keepAlive(session, 1);
        assertThat(observe(session, "/n1000")).isEqualTo(LockStatus.OK);
    }

    @Test
    void refusesListThatIsLongerThanItsMemory() {
        server.lead();
        long session = server.open();
        for (int i = 0; i < 20; i++) {
            assertThat(server.call(LockOperation.LIST, session, 7, LockServer.ROOT)
                            .status())
                    .isEqualTo(LockStatus.OK);
            Bytes path = Paths.of("/" + i + "x".repeat(950));
            server.command(session, new LockCommand.Create(session, path, false, false, Bytes.EMPTY, null));
        }
        assertThat(server.call(LockOperation.LIST, session, 7, LockServer.ROOT).status())
                .isEqualTo(LockStatus.TOO_MANY);
    }

    @Test
    void keepsAsManyClosedHandlesAsFit() {
        LockSession session = new LockSession(1, 7, false, List.of(), Bytes.EMPTY, 1_000);
        for (int kept : new int[] {32, 1_024}) {
            MasterMemory memory = new MasterMemory(kept == 32 ? 1 : 20_000);
            SessionLease lease = new SessionLease(session, 0, memory);
            LongStream.range(0, 3_000).forEach(lease::closeHandle);
            assertThat(LongStream.range(0, 3_000).filter(lease::isClosed).toArray())
                    .isEqualTo(LongStream.range(3_000 - kept, 3_000).toArray());
            lease.releaseMemory();
            assertThat(memory.sharedBytes()).isZero();
        }
    }
}
