package synod.service.locks.master;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.service.locks.master.LockServer.SECOND;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.FeatureLevel;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockStatus;

/** An admin ends a session of the lock service. Its lease has 12 seconds. */
final class RevocationTest {
    private final LockServer server = new LockServer();

    private long open(int level) {
        server.level = level;
        server.lead();
        return server.open();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientIsRefusedAtOnceAndKeepsItsLease(boolean failsOver) {
        long session = open(FeatureLevel.FOURTH);
        server.keepAlive(session, 0);
        LockService.revoke(server.clients, session);
        server.settle();
        assertThat(server.reply().status()).isEqualTo(LockStatus.NO_SESSION);
        if (failsOver) {
            server.lead();
        }
        for (int second = 1; second < 12; second++) {
            server.tick(SECOND);
            server.keepAlive(session, 1);
            assertThat(server.reply().status()).isEqualTo(LockStatus.NO_SESSION);
            assertThat(server.table.session(session)).isNotNull();
        }
        server.tick(2 * SECOND);
        assertThat(server.table.session(session)).isNull();
    }

    @Test
    void clientCannotSendIt() {
        long session = open(FeatureLevel.FOURTH);
        assertThat(server.command(session, new LockCommand.Revoke(server.open()))
                        .status())
                .isEqualTo(LockStatus.BAD_ARGUMENT);
    }
}
