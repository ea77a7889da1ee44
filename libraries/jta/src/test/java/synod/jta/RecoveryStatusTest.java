package synod.jta;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.jta.RecoveryStatus.State;

/** Checks that a resource counts as recoverable only after a recent, successful scan. */
final class RecoveryStatusTest {
    private static List<State> states(SynodTransactions manager) {
        return manager.recoveryStatus().values().stream()
                .map(RecoveryStatus::state)
                .toList();
    }

    @Test
    void statusFollowsTheScansOfEachResource() throws Exception {
        try (MemoryRealm realm = new MemoryRealm()) {
            SynodTransactions manager = realm.manager("m", realm.a, realm.b);
            assertThat(states(manager)).containsExactly(State.UNKNOWN, State.UNKNOWN);

            realm.a.once.put("scan", () -> {
                throw RecoverableResource.unavailable(new SQLException("bad URL jdbc:x?password=secret"));
            });
            manager.recover();
            assertThat(states(manager)).containsExactly(State.DOWN, State.UP);
            assertThat(manager.recoveryStatus().toString()).doesNotContain("secret");

            realm.isConnected = false;
            assertThat(states(manager)).containsExactly(State.DOWN, State.UNKNOWN);

            realm.isConnected = true;
            manager.recover();
            assertThat(states(manager)).containsExactly(State.UP, State.UP);

            manager.close();
            assertThat(states(manager)).containsExactly(State.UNKNOWN, State.UNKNOWN);
        }
    }

    @Test
    void successExpiresWhileRecoveryHangs() {
        ScanResults results = new ScanResults(Duration.ofSeconds(10));
        results.onScanned("a", 0);
        long limitNanos = Duration.ofSeconds(70).toNanos();

        assertThat(results.status("a", true, limitNanos).state()).isEqualTo(State.UP);
        assertThat(results.status("a", true, limitNanos + 1).state()).isEqualTo(State.UNKNOWN);
    }
}
