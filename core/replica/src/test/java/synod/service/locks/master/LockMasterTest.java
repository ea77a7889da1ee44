package synod.service.locks.master;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.service.locks.master.LockServer.SECOND;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.kernel.Note;
import synod.replica.log.CloseReason;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHold.Mode;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockStatus;
import synod.tree.Identity;
import synod.tree.Paths;

/** Sessions, leases, events and fail-over, seen by clients of one server. */
class LockMasterTest {
    private final LockServer server = new LockServer();

    private static final LockSession LAST = new LockSession(1, 7, false, List.of(), Bytes.EMPTY, 1_000);
    private static final LockMaster.Actions NOTHING = new LockMaster.Actions() {
        @Override
        public void note(Note note) {}

        @Override
        public void submit(LockCommand command) {}

        @Override
        public void confirm(SessionLease lease) {}

        @Override
        public void giveUp(SessionLease lease, SessionLease.WaitingRequest request) {}
    };

    private static LockCommand create(long session, boolean isEphemeral) {
        return new LockCommand.Create(session, Paths.of("/lock"), false, isEphemeral, Bytes.EMPTY, null);
    }

    private static LockCommand acquire(long session, long instance) {
        return new LockCommand.Acquire(session, 1, instance, Mode.EXCLUSIVE, true, 5_000, false);
    }

    @Test
    void onlyMasterServesClients() {
        assertThat(server.call(LockOperation.OPEN_SESSION, 0, 7, LockServer.OPEN)
                        .status())
                .isEqualTo(LockStatus.NOT_MASTER);
        server.lead();
        assertThat(server.open()).isEqualTo(1);
        server.clients.onLeading(false);
        assertThat(server.call(LockOperation.READ, 1, 7, LockServer.ROOT).status())
                .isEqualTo(LockStatus.NOT_MASTER);
    }

    @Test
    void masterHoldsKeepAliveUntilLeaseIsNearItsEnd() {
        server.lead();
        long session = server.open();
        server.keepAlive(session, 0);
        server.tick(7 * SECOND);
        assertThat(server.hasReply()).isFalse();
        server.tick(2 * SECOND);
        LockReply reply = server.reply();
        assertThat(reply.status()).isEqualTo(LockStatus.OK);
        assertThat(reply.value()).as("lease since the KeepAlive").isBetween(19 * SECOND, 21 * SECOND);
    }

    @Test
    void lk8SilentSessionEndsAfterItsLease() {
        server.lead();
        long session = server.open();
        server.tick(11 * SECOND);
        assertThat(server.table.session(session)).isNotNull();
        server.tick(2 * SECOND);
        assertThat(server.table.session(session)).isNull();
        LockMaster master = new LockMaster(server.table, new CellClock(), 1, 0, 1, NOTHING);
        assertThatThrownBy(() -> master.expire(new SessionLease(LAST, SECOND, master.memory), SECOND))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("rule LK8 ");
    }

    @Test
    void masterWithoutSessionsStopsAskingForTicks() {
        LockMaster master = new LockMaster(server.table, new CellClock(), 1, 0, 1, NOTHING);
        master.onTick(UnusedNodes.KEEP_NANOS, true);
        long now = master.deadline();
        assertThat(now).isLessThan(UnusedNodes.KEEP_NANOS + SECOND);
        master.onTick(now, true);
        assertThat(master.deadline()).isEqualTo(Long.MAX_VALUE);
        master.onOpened(LAST, now);
        assertThat(master.deadline()).isLessThan(now + SECOND);
    }

    @Test
    void lk8NewMasterGivesFullLeases() {
        server.lead();
        long session = server.open();
        server.tick(11 * SECOND);
        server.lead();
        server.tick(11 * SECOND);
        assertThat(server.table.session(session)).isNotNull();
        server.tick(2 * SECOND);
        assertThat(server.table.session(session)).isNull();
    }

    @Test
    void lk8SessionsDoNotExpireWhileMasterCannotAnswer() {
        server.lead();
        long session = server.open();
        server.isFollowed = false;
        server.tick(40 * SECOND);
        server.isFollowed = true;
        server.tick(11 * SECOND);
        assertThat(server.table.session(session)).isNotNull();
    }

    @Test
    void waitingClientGetsLockAfterDelayOfFailedHolder() {
        server.lead();
        long holder = server.open();
        long instance = server.command(holder, create(holder, false)).value();
        server.acquire(holder, 1, instance, LockRequest.NO_LIMIT);
        assertThat(server.reply().value()).as("generation").isEqualTo(1);
        server.tick(8 * SECOND);
        long waiting = server.open();
        server.acquire(waiting, 1, instance, LockRequest.NO_LIMIT);
        server.tick(5 * SECOND);
        assertThat(server.table.session(holder)).isNull();
        assertThat(server.hasReply()).as("during the lock delay").isFalse();
        server.tick(6 * SECOND);
        LockReply reply = server.reply();
        assertThat(reply.status()).isEqualTo(LockStatus.OK);
        assertThat(reply.value()).as("generation").isEqualTo(2);
    }

    @Test
    void newMasterServesEachSessionThatKnowsIt() throws MalformedBytesException {
        server.lead();
        long one = server.open();
        long two = server.open();
        server.lead();
        assertThat(server.call(LockOperation.READ, one, 7, LockServer.ROOT).status())
                .isEqualTo(LockStatus.TAKING_OVER);
        server.keepAlive(one, 0);
        LockReply reply = server.reply();
        assertThat(reply.readEvents()).hasSize(1);
        server.keepAlive(one, 1);
        server.tick(SECOND);
        assertThat(server.call(LockOperation.READ, two, 7, LockServer.ROOT).status())
                .isEqualTo(LockStatus.TAKING_OVER);
        assertThat(server.call(LockOperation.READ, one, 7, LockServer.ROOT).status())
                .isEqualTo(LockStatus.OK);
    }

    @Test
    void ephemeralNodeStaysWhileClientUsesIt() {
        server.lead();
        long session = server.open();
        long instance = server.command(session, create(session, true)).value();
        server.tick(SECOND);
        assertThat(server.table.node(instance)).isNotNull();
        server.lead();
        server.keepAlive(session, 1, instance);
        server.tick(SECOND);
        assertThat(server.table.node(instance)).as("after a fail-over").isNotNull();
        assertThat(server.call(LockOperation.CLOSE_NODE, session, 7, LockRequest.number(instance))
                        .status())
                .isEqualTo(LockStatus.OK);
        server.tick(SECOND);
        assertThat(server.table.node(instance)).isNull();
    }

    @Test
    void ephemeralNodeOfEndedSessionIsDeleted() {
        server.lead();
        long session = server.open();
        long instance = server.command(session, create(session, true)).value();
        server.command(session, new LockCommand.EndSession(session, false));
        server.tick(SECOND);
        assertThat(server.table.node(instance)).isNull();
    }

    @Test
    void badRequestsChangeNothing() {
        server.lead();
        long one = server.open();
        long two = server.open();
        long digest = server.table.digest();
        assertThat(server.call(LockOperation.READ, one, 8, LockServer.ROOT).status())
                .as("wrong key")
                .isEqualTo(LockStatus.NO_SESSION);
        List<LockCommand> forbidden = new ArrayList<>(List.of(
                create(two, false),
                new LockCommand.EndSession(two, false),
                new LockCommand.EndSession(one, true),
                new LockCommand.EndDelay(one, 1, 1),
                new LockCommand.DeleteUnused(1),
                new LockCommand.OpenSession(7, true, List.of(), Bytes.EMPTY, 12_000),
                acquire(one, 1)));
        for (LockCommand command : forbidden) {
            assertThat(server.command(one, command).status()).as("%s", command).isEqualTo(LockStatus.BAD_ARGUMENT);
        }
        server.clients.onRequest(1, Bytes.wrap(new byte[] {1, 2, 3}));
        assertThat(server.closed).containsExactly(CloseReason.MALFORMED);
        server.clients.onConnected(1, Bytes.EMPTY, List.of(Identity.of("super", "")));
        server.clients.onRequest(1, Bytes.wrap(new byte[40]));
        assertThat(server.closed).containsExactly(CloseReason.MALFORMED, CloseReason.UNKNOWN_OPERATION);
        assertThat(server.table.digest()).isEqualTo(digest);
    }
}
