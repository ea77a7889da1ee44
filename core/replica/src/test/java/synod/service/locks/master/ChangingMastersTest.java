package synod.service.locks.master;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.service.locks.master.LockServer.SECOND;

import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockStatus;
import synod.tree.Paths;

/** Leases of 12 s and lock delays of 5 s, while no master lasts longer than 3 s. */
class ChangingMastersTest {
    private static final int NEVER = 100;

    private final LockServer server = new LockServer();

    private long start(int level) {
        server.level = level;
        server.lead();
        return server.open();
    }

    /** Changes the master every 3 s until the condition is true. Returns the seconds, or {@link #NEVER}. */
    private int secondsUntil(BooleanSupplier condition) {
        int seconds = 0;
        for (; seconds < NEVER && !condition.getAsBoolean(); seconds++) {
            if (seconds % 3 == 0) {
                server.lead();
            }
            server.tick(SECOND);
        }
        return seconds;
    }

    private int secondsUntilEnd(long session) {
        return secondsUntil(() -> server.table.session(session) == null);
    }

    @Test
    void aDeadClientLosesItsLockAfterTwoLeasesAndItsDelay() {
        long dead = start(FeatureLevel.THIRD);
        long instance = server.command(
                        dead, new LockCommand.Create(dead, Paths.of("/lock"), false, false, Bytes.EMPTY, null))
                .value();
        server.acquire(dead, 1, instance, 0);

        assertThat(secondsUntilEnd(dead)).isBetween(24, 27);
        // A cell without sessions has no master.
        server.open();
        assertThat(secondsUntil(() -> server.table.nodes().stream()
                        .allMatch(node -> node.lock().isIdle())))
                .isBetween(5, 8);
    }

    @Test
    void lk8EachGrantRestartsTheSilence() {
        long session = start(FeatureLevel.THIRD);
        for (int master = 0; master < 10; master++) {
            server.lead();
            server.keepAlive(session, 0);
            assertThat(server.reply().value()).isEqualTo(12 * SECOND);
            server.tick(3 * SECOND);
        }

        assertThat(secondsUntilEnd(session)).isBetween(24, 27);
    }

    @Test
    void lk8OnlyTheFirstGrantOfAMasterWaitsForTheLog() {
        long session = start(FeatureLevel.THIRD);
        server.lead();
        server.isLogStalled = true;
        server.keepAlive(session, 0);
        assertThat(server.hasReply()).isFalse();
        server.isLogStalled = false;
        server.settle();
        assertThat(server.reply().status()).isEqualTo(LockStatus.OK);

        long commands = server.commands();
        server.keepAlive(session, 1);
        server.tick(9 * SECOND);
        assertThat(server.reply().status()).isEqualTo(LockStatus.OK);
        assertThat(server.commands()).isEqualTo(commands);
    }

    @Test
    void lk8AMasterOfAnEarlierLevelMayHaveGrantedAnyLease() {
        long session = start(FeatureLevel.SECOND);
        assertThat(secondsUntilEnd(session)).isEqualTo(NEVER);

        server.level = FeatureLevel.THIRD;
        assertThat(secondsUntilEnd(session)).isBetween(24, 27);
    }

    @Test
    void timeWithoutAWorkingLeaderDoesNotCount() {
        long session = start(FeatureLevel.THIRD);
        server.lead();
        server.isFollowed = false;
        server.tick(60 * SECOND);
        server.isFollowed = true;

        assertThat(secondsUntilEnd(session)).isBetween(24, 27);
    }

    @Test
    void aDelayOfTheCellEnds() {
        start(FeatureLevel.THIRD);
        server.table.handover().delay(10_000);

        assertThat(secondsUntil(() -> !server.table.handover().delay().isRunning()))
                .isBetween(10, 13);
    }
}
