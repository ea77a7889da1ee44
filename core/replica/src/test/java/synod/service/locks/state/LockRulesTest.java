package synod.service.locks.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.service.locks.state.LockHold.Mode;
import synod.tree.Paths;

/** Tests of the {@link LockRule}s. The name of each method starts with the id of its rule. */
class LockRulesTest {
    private final LockCell cell = new LockCell();
    private long one;
    private long two;
    private long three;
    private long lock;

    @BeforeEach
    void openSessions() {
        one = cell.open();
        two = cell.open();
        three = cell.open();
        lock = cell.create(one, "/lock", "");
        cell.takeEvents();
    }

    private LockNode locked(long generation, LockHold... holds) {
        return cell.node(lock).withLock(new NodeLock(generation, List.of(holds), List.of()));
    }

    private static LockHold hold(long session, Mode mode, boolean isDelayed) {
        return new LockHold(session, 1, mode, 1000, isDelayed, false, 0);
    }

    private void assertRefused(LockRule rule, LockNode before, LockNode after) {
        LockState state = new LockState();
        state.put(new LockSession(one, 0, false, List.of(), Bytes.EMPTY, 1000));
        state.put(new LockSession(two, 0, false, List.of(), Bytes.EMPTY, 1000));
        assertThatThrownBy(() -> LockChecks.check(before, after, state))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("rule " + rule.id() + " ");
    }

    @Test
    void lk1ExclusiveLockHasOneHolder() {
        assertThat(cell.acquire(one, lock, Mode.EXCLUSIVE)).isEqualTo(LockStatus.OK);
        assertThat(cell.acquire(two, lock, Mode.EXCLUSIVE)).isEqualTo(LockStatus.WAITING);
        assertThat(cell.acquire(three, lock, Mode.SHARED)).isEqualTo(LockStatus.WAITING);
        assertThat(cell.node(lock).lock().holds()).hasSize(1);
        assertRefused(
                LockRule.ONE_WRITER,
                locked(1, hold(one, Mode.EXCLUSIVE, false)),
                locked(1, hold(one, Mode.EXCLUSIVE, false), hold(two, Mode.SHARED, false)));
    }

    @Test
    void lk2GenerationGrowsWithEachHolder() {
        cell.acquire(one, lock, Mode.EXCLUSIVE);
        assertThat(cell.value).isEqualTo(1);
        cell.acquire(two, lock, Mode.EXCLUSIVE);
        cell.release(one, lock);
        assertThat(cell.takeEvents()).containsExactly("granted to " + two);
        assertThat(cell.node(lock).lock().generation()).isEqualTo(2);
        assertRefused(
                LockRule.GENERATION_GROWS,
                locked(1, hold(one, Mode.EXCLUSIVE, false)),
                locked(1, hold(two, Mode.EXCLUSIVE, false)));
    }

    @Test
    void lk2SharedHoldersHaveOneGeneration() {
        cell.acquire(one, lock, Mode.SHARED);
        cell.acquire(two, lock, Mode.SHARED);
        assertThat(cell.value).isEqualTo(1);
        cell.release(one, lock);
        cell.acquire(one, lock, Mode.SHARED);
        assertThat(cell.value).isEqualTo(1);
    }

    @Test
    void lk3NewNodeIsNewerThanDeletedOne() {
        cell.acquire(one, lock, Mode.EXCLUSIVE);
        Sequencer old = cell.sequencer(lock, Mode.EXCLUSIVE);
        assertThat(cell.apply(new LockCommand.Delete(one, lock)))
                .as("while it is held")
                .isEqualTo(LockStatus.LOCKED);
        cell.release(one, lock);
        assertThat(cell.apply(new LockCommand.Delete(one, lock))).isEqualTo(LockStatus.OK);
        long next = cell.create(two, "/lock", "");
        assertThat(next).isGreaterThan(lock);
        assertThat(cell.acquire(one, lock, Mode.EXCLUSIVE)).isEqualTo(LockStatus.NO_NODE);
        cell.acquire(two, next, Mode.EXCLUSIVE);
        assertThat(cell.table.isValid(old)).isFalse();
        assertThat(old.isOlderThan(cell.sequencer(next, Mode.EXCLUSIVE))).isTrue();
    }

    @Test
    void lk4EndOfSessionRemovesItsRequests() {
        cell.acquire(one, lock, Mode.EXCLUSIVE);
        cell.acquire(two, lock, Mode.EXCLUSIVE);
        cell.acquire(three, lock, Mode.EXCLUSIVE);
        cell.apply(new LockCommand.EndSession(two, true));
        cell.release(one, lock);
        assertThat(cell.takeEvents()).containsExactly("ended " + two, "granted to " + three);
        assertRefused(LockRule.HOLDER_HAS_SESSION, locked(0), locked(1, hold(three, Mode.SHARED, false)));
    }

    @Test
    void lk5LockStaysClosedAfterHolderFails() {
        cell.acquire(one, lock, Mode.EXCLUSIVE);
        cell.acquire(two, lock, Mode.EXCLUSIVE);
        cell.apply(new LockCommand.EndSession(one, true));
        assertThat(cell.takeEvents()).containsExactly("delay after " + one, "ended " + one);
        assertThat(cell.apply(new LockCommand.Acquire(three, 1, lock, Mode.SHARED, false, 0, false)))
                .isEqualTo(LockStatus.LOCKED);
        assertThat(cell.apply(new LockCommand.EndDelay(one, 1, lock))).isEqualTo(LockStatus.OK);
        assertThat(cell.takeEvents()).containsExactly("granted to " + two);
        assertRefused(
                LockRule.DELAY_KEPT,
                locked(1, hold(three, Mode.EXCLUSIVE, true)),
                locked(2, hold(three, Mode.EXCLUSIVE, true), hold(one, Mode.SHARED, false)));
    }

    @Test
    void lk5ReleasedOrClosedLockIsFreeAtOnce() {
        cell.acquire(one, lock, Mode.EXCLUSIVE);
        cell.release(one, lock);
        assertThat(cell.acquire(two, lock, Mode.EXCLUSIVE)).isEqualTo(LockStatus.OK);
        cell.apply(new LockCommand.EndSession(two, false));
        assertThat(cell.acquire(three, lock, Mode.EXCLUSIVE)).isEqualTo(LockStatus.OK);
    }

    @Test
    void lk5DeletionDoesNotEndLockDelay() {
        cell.acquire(one, lock, Mode.EXCLUSIVE);
        cell.apply(new LockCommand.EndSession(one, true));
        assertThat(cell.apply(new LockCommand.Delete(two, lock))).isEqualTo(LockStatus.LOCKED);
    }

    @Test
    void lk5SharedLockDelayBlocksOnlyWriters() {
        cell.acquire(one, lock, Mode.SHARED);
        cell.apply(new LockCommand.EndSession(one, true));
        assertThat(cell.acquire(two, lock, Mode.SHARED)).isEqualTo(LockStatus.OK);
        assertThat(cell.value).as("the generation of a new holder").isEqualTo(2);
        assertThat(cell.acquire(three, lock, Mode.EXCLUSIVE)).isEqualTo(LockStatus.WAITING);
        cell.release(two, lock);
        assertThat(cell.takeEvents()).containsExactly("delay after " + one, "ended " + one);
        cell.apply(new LockCommand.EndDelay(one, 1, lock));
        assertThat(cell.takeEvents()).containsExactly("granted to " + three);
    }

    @Test
    void lk6CommandOfEarlierLeadershipHasNoEffect() {
        cell.leadership = 3;
        long digest = cell.table.digest();
        assertThat(cell.applyIn(2, new LockCommand.Acquire(one, 1, lock, Mode.EXCLUSIVE, true, 0, false)))
                .isEqualTo(LockStatus.OTHER_LEADERSHIP);
        assertThat(cell.applyIn(1, new LockCommand.EndSession(one, true))).isEqualTo(LockStatus.OTHER_LEADERSHIP);
        assertThat(cell.table.digest()).isEqualTo(digest);
        assertThatThrownBy(() -> cell.applyIn(4, new LockCommand.EndSession(one, true)))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("rule LK6 ");
    }

    @Test
    void recoveryKeepsTheCommandOfALeadershipWhoseBeginningIsLost() {
        cell.hasLostSlot = true;
        assertThat(cell.applyIn(cell.leadership + 1, new LockCommand.EndSession(one, true)))
                .isEqualTo(LockStatus.OK);
    }

    @Test
    void lk7DamagedContentIsFound() {
        byte[] content = {1, 2, 3};
        LockNode node = LockNode.create(
                9, Paths.of("/file"), false, Lifetime.PERMANENT, Bytes.EMPTY, AclNames.OPEN, Bytes.wrap(content));
        assertThat(LockTable.content(node).length()).isEqualTo(3);
        content[1] ^= 4;
        assertThatThrownBy(() -> LockTable.content(node))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("rule LK7 ");
    }
}
