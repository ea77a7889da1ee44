package synod.service.locks.state;

/** Counts the locks in use after each change, so that metrics need not visit all nodes. */
public final class LockCounts {
    private int held;
    private int delayed;
    private int waiting;

    LockCounts() {}

    /** Counts the new state of a lock with the sign 1, or its former state with -1. */
    void add(NodeLock lock, int sign) {
        waiting += sign * lock.waiters().size();
        if (!lock.holds().isEmpty()) {
            if (lock.isHeld()) {
                held += sign;
            } else {
                delayed += sign;
            }
        }
    }

    /** Returns the number of locks with at least one holder. */
    public int held() {
        return held;
    }

    /** Returns the number of locks that have a lock delay and no holder. */
    public int delayed() {
        return delayed;
    }

    /** Returns the number of requests in the queues of all locks. */
    public int waiting() {
        return waiting;
    }
}
