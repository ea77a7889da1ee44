package synod.service.locks.state;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.service.locks.state.LockHold.Mode;

/**
 * The lock of a node. Immutable. Requests are served in the order of their arrival: a waiting exclusive request also blocks
 * the shared requests behind it.
 *
 * @param generation the number of times that the lock became held
 * @param holds the holders, and former holders whose lock delay is not over
 * @param waiters the waiting requests, oldest first
 */
public record NodeLock(long generation, List<LockHold> holds, List<LockHold> waiters) {
    /** A lock that was never held. */
    static final NodeLock FREE = new NodeLock(0, List.of(), List.of());

    /** Copies the lists. */
    public NodeLock {
        holds = List.copyOf(holds);
        waiters = List.copyOf(waiters);
    }

    /** Returns true if nothing holds the lock or waits for it, not even a lock delay. */
    public boolean isIdle() {
        return holds.isEmpty() && waiters.isEmpty();
    }

    /** Returns true if a client holds the lock. The lock is not held during a lock delay. */
    public boolean isHeld() {
        return holds.stream().anyMatch(hold -> !hold.isDelayed());
    }

    /** Returns true if a client holds the lock in this mode. */
    public boolean isHeld(Mode mode) {
        return holds.stream().anyMatch(hold -> !hold.isDelayed() && hold.mode() == mode);
    }

    /** Returns the number of holders, lock delays and waiting requests. */
    int size() {
        return holds.size() + waiters.size();
    }

    /** Returns the exclusive holder, or null. */
    @Nullable
    LockHold writer() {
        return find(holds, hold -> !hold.isDelayed() && hold.mode() == Mode.EXCLUSIVE);
    }

    /** Returns the entry of a handle that holds the lock, or null. */
    public @Nullable LockHold holder(long session, long handle) {
        return find(holds, hold -> !hold.isDelayed() && hold.isOf(session, handle));
    }

    /** Returns the entry of a handle that waits for the lock, or null. */
    public @Nullable LockHold waiter(long session, long handle) {
        return find(waiters, hold -> hold.isOf(session, handle));
    }

    /** Returns the entries of a session that hold the lock or wait for it. */
    public List<LockHold> of(long session) {
        return Stream.concat(holds.stream(), waiters.stream())
                .filter(hold -> hold.session() == session && !hold.isDelayed())
                .toList();
    }

    private static @Nullable LockHold find(List<LockHold> all, Predicate<LockHold> condition) {
        for (LockHold hold : all) {
            if (condition.test(hold)) {
                return hold;
            }
        }
        return null;
    }

    /** Adds a request behind all others. {@link #granted} may follow. */
    NodeLock withWaiter(LockHold request) {
        List<LockHold> more = new ArrayList<>(waiters);
        more.add(request);
        return new NodeLock(generation, holds, more);
    }

    /** Removes a handle, whether it holds the lock or waits for it. */
    NodeLock without(long session, long handle) {
        Predicate<LockHold> others = hold -> hold.isDelayed() || !hold.isOf(session, handle);
        return new NodeLock(generation, filter(holds, others), filter(waiters, others));
    }

    /** Ends the lock delay that a failed holder left. */
    NodeLock withoutDelay(long session, long handle) {
        return new NodeLock(
                generation, filter(holds, hold -> !hold.isDelayed() || !hold.isOf(session, handle)), waiters);
    }

    /**
     * Removes all handles of a session.
     *
     * @param hasExpired true if the lock delays of the session begin
     */
    NodeLock withoutSession(long session, boolean hasExpired, long timeMillis) {
        List<LockHold> remaining = new ArrayList<>();
        for (LockHold hold : holds) {
            if (hold.session() != session || hold.isDelayed()) {
                remaining.add(hold);
            } else if (hasExpired && hold.delayMillis() > 0) {
                remaining.add(hold.delayed(timeMillis));
            }
        }
        return new NodeLock(generation, remaining, filter(waiters, hold -> hold.session() != session));
    }

    private static List<LockHold> filter(List<LockHold> all, Predicate<LockHold> condition) {
        return all.stream().filter(condition).toList();
    }

    /** Gives the lock to the first requests in the queue, as far as their modes permit. New holders are last in the list. */
    NodeLock granted(long timeMillis) {
        int count = 0;
        List<LockHold> holders = new ArrayList<>(holds);
        while (count < waiters.size() && isCompatible(holders, waiters.get(count))) {
            holders.add(waiters.get(count).granted(timeMillis));
            count++;
        }
        if (count == 0) {
            return this;
        }
        return new NodeLock(isHeld() ? generation : generation + 1, holders, waiters.subList(count, waiters.size()));
    }

    /** A lock delay has the mode of the failed holder: readers may follow a failed reader at once. */
    private static boolean isCompatible(List<LockHold> holders, LockHold request) {
        return holders.isEmpty()
                || (request.mode() == Mode.SHARED && holders.stream().allMatch(hold -> hold.mode() == Mode.SHARED));
    }
}
