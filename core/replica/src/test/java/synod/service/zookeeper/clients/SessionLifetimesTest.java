package synod.service.zookeeper.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.ByteReader;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CloseReason;
import synod.replica.log.ServingMode;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.session.PasswordHash;

/** Session expiry on leaders and followers, and the time that counts for it. */
final class SessionLifetimesTest extends SessionFixture {
    private final SessionLifetimes lifetimes = new SessionLifetimes(server, connections);
    private final ClientState client = connect();

    private void lead(boolean isLeading) {
        server.isLeading = isLeading;
        lifetimes.onLeading(isLeading);
    }

    private void run(int seconds, boolean hasQuorum) {
        long start = server.now;
        for (int second = 0; second <= seconds; second++) {
            server.now = start + second * 1_000L * MILLISECOND;
            lifetimes.expire(hasQuorum);
            lifetimes.endAbandoned(hasQuorum);
        }
    }

    @Test
    void leaderCountsOnlyTheTimeWithAQuorum() {
        lead(true);
        run(20, false);
        run(12, true);
        assertThat(commands).isEmpty();
        assertThat(lifetimes.deadline()).isEqualTo(nanos(33_000));
        run(1, true);
        assertThat(commands).hasSize(1);
    }

    @Test
    void formerLeaderEndsNoSession() {
        lead(true);
        lead(false);
        run(20, true);
        lifetimes.expireNow(client.session);
        assertThat(commands).isEmpty();
        assertThat(lifetimes.deadline()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void leaderEndsAnExistingSessionOnDemand() {
        lead(true);
        lifetimes.expireNow(client.session + 1);
        assertThat(commands).isEmpty();
        lifetimes.expireNow(client.session);
        assertThat(commands).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"ALL", "READ_ONLY"})
    void localSessionAgesOnlyWhileClientsAreServed(ServingMode mode) {
        ClientState local = connectLocal();
        run(20, false);
        server.mode = mode;
        run(11, false);
        assertThat(sockets.closed).isEmpty();
        run(1, false);
        assertThat(sockets.closed).isEqualTo(Map.of(local.id, CloseReason.SESSION_EXPIRED));
        assertThat(sockets.notes).contains(new ClientNote.SessionSilent(local.session, TIMEOUT_MILLIS, TIMEOUT_MILLIS));
    }

    @ParameterizedTest
    @CsvSource({"ALL, true, 1", "ALL, false, 0", "NONE, true, 0"})
    void followerEndsAnAbandonedSessionOnlyWhileItServesUnderALeader(ServingMode mode, boolean hasQuorum, int count) {
        server.mode = mode;
        lifetimes.expiry().abandoned().onHeard(client.session, client.attachment, server.now);
        run(26, hasQuorum);
        assertThat(commands).hasSize(count);
    }

    @Test
    void rollbackToZabDisconnectsClientsWithRandomPasswords() throws MalformedBytesException {
        ClientState random = connect(sessions.create(TIMEOUT_MILLIS, 1, 1, 1, new PasswordHash(3, 4)));
        ZooKeeperCommands.setReturning(server.log, true);
        new ZooKeeperCommands(state).apply(server.log.turn(), new ByteReader(commands.get(0)));
        server.mode = ServingMode.ALL;
        run(1, true);
        assertThat(sockets.closed).isEqualTo(Map.of(random.id, CloseReason.NEW_PASSWORD));
    }

    @Test
    void accessChangeDisconnectsEveryoneAndRestartsTheTimeouts() {
        connectLocal();
        lifetimes.expiry().abandoned().onHeard(client.session, client.attachment, server.now);
        lead(true);
        run(10, true);
        lifetimes.onAccessChanged();
        assertThat(sockets.closed.values()).containsExactly(CloseReason.MIRROR, CloseReason.MIRROR);
        assertThat(server.locals.size()).as("local sessions are not enabled").isZero();
        assertThat(lifetimes.expiry().abandoned().isOwn(client.session)).isFalse();
        run(12, true);
        assertThat(commands).isEmpty();
        run(1, true);
        assertThat(commands).hasSize(1);
    }
}
