package synod.service.locks.state;

/**
 * A lock delay of the whole cell. It lasts while clients of a predecessor may still rely on their locks and caches. Meanwhile the cell
 * grants no lock and changes no node. Clients can create empty nodes, and wait for their locks.
 *
 * @param number counts the delays of the cell, so that the end of an earlier delay does not end this one
 * @param millis the duration, which each server measures from the time at which it learns of the delay; 0 after the end
 */
public record CellDelay(long number, int millis) {
    /** The longest time for which a client can rely on a lock without an answer of its master. */
    public static final int MAX_MILLIS = LockSession.MAX_LEASE_MILLIS + LockHold.MAX_DELAY_MILLIS;

    /** The state of a cell that never had a delay. */
    static final CellDelay NONE = new CellDelay(0, 0);

    /** Returns true until a master has ended the delay. */
    public boolean isRunning() {
        return millis > 0;
    }

    /** Returns true if a client must repeat a write later. */
    boolean refuses(LockCommand write) {
        boolean isEmptyNode =
                write instanceof LockCommand.Create create && create.content().length() == 0;
        return isRunning() && !isEmptyNode && !(write instanceof LockCommand.Acquire);
    }
}
