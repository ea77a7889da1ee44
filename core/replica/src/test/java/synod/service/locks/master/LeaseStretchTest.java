package synod.service.locks.master;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.service.locks.master.LockServer.SECOND;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.service.locks.state.LockStatus;

/** Leases of a master with many sessions (acceptance test 12). */
class LeaseStretchTest {
    private final LockServer server = new LockServer();

    /** The session of each waiting KeepAlive, by its call. */
    private final Map<Long, Long> waiting = new HashMap<>();

    private void open(int count, int leaseMillis) {
        for (int i = 0; i < count; i++) {
            keepAlive(server.call(LockOperation.OPEN_SESSION, 0, 7, LockRequest.openSession(leaseMillis, Bytes.EMPTY))
                    .value());
        }
    }

    private void keepAlive(long session) {
        server.keepAlive(session, 0);
        waiting.put(server.lastCall(), session);
    }

    /** Lets time pass, in which the sessions up to {@code lastAlive} send KeepAlives. Returns the answers per second. */
    private int run(int seconds, long lastAlive) {
        int answers = 0;
        for (int step = 0; step < 10 * seconds; step++) {
            server.tick(SECOND / 10);
            for (; server.hasReply(); answers++) {
                LockReply reply = server.reply();
                assertThat(reply.status()).isEqualTo(LockStatus.OK);
                long session = Objects.requireNonNull(waiting.remove(reply.call()));
                if (session <= lastAlive) {
                    keepAlive(session);
                }
            }
        }
        return answers / seconds;
    }

    @Test
    @Tag("full")
    void fiftyThousandSessionsSendOneFifthOfTheirKeepAlives() {
        server.lead();
        open(LeaseStretch.BUSY_SESSIONS, 12_000);
        assertThat(run(16, Long.MAX_VALUE)).isEqualTo(3_125);

        open(LeaseStretch.BUSY_SESSIONS, 12_000);
        run(12, Long.MAX_VALUE);

        assertThat(run(80, Long.MAX_VALUE)).isEqualTo(2 * 3_125 / 5);
        assertThat(server.table.sessions()).hasSize(50_000);
    }

    @Test
    void lk8NewMasterWaitsForStretchedLeases() {
        server.lead();
        open(4_200, 1_000);
        run(1, Long.MAX_VALUE);

        server.lead();
        server.tick(4 * SECOND);
        assertThat(server.table.sessions()).hasSize(4_200);
        server.tick(2 * SECOND);
        assertThat(server.table.sessions()).isEmpty();
    }

    @Test
    void lk8BoundFallsOnlyAfterLongestLease() {
        server.lead();
        open(4_200, 1_000);
        run(59, 1);
        assertThat(server.table.sessions()).hasSize(1);
        assertThat(server.table.cell().stretch()).isEqualTo(5);

        run(200, 1);
        assertThat(server.table.cell().stretch()).isEqualTo(1);
    }
}
