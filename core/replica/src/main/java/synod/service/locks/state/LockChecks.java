package synod.service.locks.state;

import java.util.List;
import synod.service.locks.state.LockHold.Mode;

/** Checks the {@link LockRule}s about one lock after each change of it. */
final class LockChecks {
    private LockChecks() {}

    /** Throws an exception if a lock violates a rule, or if it cannot have changed in this way. */
    static void check(LockNode before, LockNode after, LockState state) {
        NodeLock lock = after.lock();
        List<LockHold> holders =
                lock.holds().stream().filter(hold -> !hold.isDelayed()).toList();
        boolean isExclusive = lock.isHeld(Mode.EXCLUSIVE);
        if (isExclusive && holders.size() > 1) {
            throw LockRule.ONE_WRITER.broken(describe(after));
        }
        for (LockHold hold : lock.holds()) {
            if (hold.isDelayed() && !holders.isEmpty() && (isExclusive || hold.mode() == Mode.EXCLUSIVE)) {
                throw LockRule.DELAY_KEPT.broken(describe(after));
            }
            if (!hold.isDelayed() && state.session(hold.session()) == null) {
                throw LockRule.HOLDER_HAS_SESSION.broken(describe(after));
            }
        }
        for (LockHold hold : lock.waiters()) {
            if (state.session(hold.session()) == null) {
                throw LockRule.HOLDER_HAS_SESSION.broken(describe(after));
            }
        }
        // Holders are in the order in which they got the lock. So the first one shows whether the lock was free in
        // between.
        boolean wasFree = !holders.isEmpty() && !before.lock().holds().contains(holders.get(0));
        if (lock.generation() != before.lock().generation() + (wasFree ? 1 : 0)) {
            throw LockRule.GENERATION_GROWS.broken(before.lock().generation() + " before, now " + describe(after));
        }
    }

    private static String describe(LockNode node) {
        return "instance " + node.instance() + ": " + node.lock();
    }
}
