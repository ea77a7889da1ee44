package synod.service.locks.master;

import java.util.function.Consumer;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockTable;

/**
 * Chooses the factor by which a busy master lengthens all leases, so that it gets fewer KeepAlives (Burrows, The Chubby lock service
 * 3).
 *
 * <p>A new master must know the longest lease that its predecessor can have granted. So the log has an upper bound for the factor.
 * The master raises the bound before it uses a higher factor, and lowers it after the longer leases have ended.
 */
final class LeaseStretch {
    /** Leases grow above this load, and have their highest factor at twice this load. The unit is a session with the default lease. */
    static final int BUSY_SESSIONS = 25_000;

    private static final long UNIT = 1_000;
    private static final long LIMIT = BUSY_SESSIONS * UNIT;
    private static final long HOLD_NANOS = LockSession.MAX_LEASE_MILLIS * 1_000_000L;

    private final LockTable table;
    private long load;

    /** The bound in the last submitted command. */
    private int bound;

    /** The last time at which a lease may have been granted with the factor {@link #bound}. */
    private long usedNanos;

    LeaseStretch(LockTable table, long now) {
        this.table = table;
        this.bound = table.cell().stretch();
        this.usedNanos = now;
    }

    /** Counts a session. {@code sign} is 1 when it begins and -1 when it ends. */
    void count(SessionLease lease, int sign) {
        load += sign * (UNIT * LockSession.DEFAULT_LEASE_MILLIS / lease.wantedMillis);
    }

    private int needed() {
        long steps = Math.max(0, load - LIMIT) * (LockSession.MAX_STRETCH - 1);
        return (int) Math.min(LockSession.MAX_STRETCH, 1 + (steps + LIMIT - 1) / LIMIT);
    }

    /** Returns the factor for a lease that begins now. */
    int use(long now) {
        int factor = Math.min(needed(), Math.min(bound, table.cell().stretch()));
        if (factor == bound) {
            usedNanos = Math.max(usedNanos, now);
        }
        return factor;
    }

    /** Submits another bound if one is due. */
    void onTick(long now, Consumer<LockCommand> log) {
        boolean isTooHigh = needed() < bound && now - usedNanos > HOLD_NANOS;
        if (bound == table.cell().stretch() && (needed() > bound || isTooHigh)) {
            bound = isTooHigh ? bound - 1 : needed();
            usedNanos = now;
            log.accept(new LockCommand.SetStretch(bound));
        }
    }
}
