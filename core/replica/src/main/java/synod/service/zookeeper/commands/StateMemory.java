package synod.service.zookeeper.commands;

import java.util.Arrays;
import java.util.Collections;
import java.util.SortedMap;
import java.util.function.LongSupplier;
import synod.kernel.DataRoom;
import synod.kernel.FeatureLevel;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.PoolLoans;
import synod.service.zookeeper.StateLimit;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeGrowth;

/**
 * Compares the memory of the replicated state with its limit. {@link StateLimit} divides the limit. All figures are
 * estimates that depend on the log alone.
 *
 * <p>The second feature level has rules of its own: a coarser count of znodes, a fixed tenth for sessions, and no reserve for locks.
 * Before that level the log has no limit, so each server can use the present rules for its own clients.
 */
public final class StateMemory implements DataRoom {
    /** A session with this many ephemeral znodes does not use them for locks alone. */
    private static final int MANY_EPHEMERALS = 32;

    /** The part of the state that another service holds. */
    public interface Share {
        /** Returns the memory of its data. */
        long dataBytes();

        /** Returns the part of its data that can have come from the reserve for locks. */
        default long lockBytes() {
            return 0;
        }

        /** Returns the memory of its sessions. */
        default long sessionBytes() {
            return 0;
        }
    }

    private final ZooKeeperState state;
    private Share[] shares = new Share[0];
    private LongSupplier limit = () -> ClientLimits.UNLIMITED;
    private SortedMap<Integer, Long> capacities = Collections.emptySortedMap();
    private boolean isSecondLevel;

    StateMemory(ZooKeeperState state) {
        this.state = state;
    }

    /** Counts the state of another service from now on. */
    public void count(Share share) {
        shares = Arrays.copyOf(shares, shares.length + 1);
        shares[shares.length - 1] = share;
    }

    /** Sets the source of {@link #limitBytes}. It must depend on the log alone. */
    public void limitBy(LongSupplier bytes) {
        limit = bytes;
    }

    /** Sets the view that {@link #capacities} returns. */
    public void showCapacities(SortedMap<Integer, Long> view) {
        capacities = view;
    }

    /** Returns the bytes that each voter can hold, by its number; none if the log has no limit. */
    public SortedMap<Integer, Long> capacities() {
        return capacities;
    }

    void onFeatureLevel(int level) {
        isSecondLevel = level == FeatureLevel.SECOND;
    }

    /** Returns the limit for a server with this capacity. The data gets the same part of the capacity at every feature level. */
    public long limitFor(long capacity) {
        boolean isScaled = isSecondLevel && capacity != ClientLimits.UNLIMITED;
        return isScaled ? StateLimit.forData(capacity) + StateLimit.forData(capacity) / 9 : capacity;
    }

    /** Returns the smallest capacity of all voters; {@link ClientLimits#UNLIMITED} if the log has no limit. */
    public long agreedCapacity() {
        long bytes = limitBytes();
        return isSecondLevel && bytes != ClientLimits.UNLIMITED ? StateLimit.withReserves(forData(bytes)) : bytes;
    }

    /** Returns the part of a limit that is for data now. */
    public long forData(long limitBytes) {
        return isSecondLevel ? limitBytes - limitBytes / 10 : StateLimit.forData(limitBytes, sessionBytes());
    }

    /** Returns the part of a limit that is for sessions now. */
    public long forSessions(long limitBytes) {
        return isSecondLevel ? limitBytes / 10 : StateLimit.forSessions(limitBytes, dataBytes());
    }

    /** Returns the limit in the log; {@link ClientLimits#UNLIMITED} with ZAB, and at the first feature level. */
    public long limitBytes() {
        return limit.getAsLong();
    }

    /** Returns the memory of znodes, ACLs, copies of mirrors, lock nodes and transaction outcomes. */
    public long dataBytes() {
        long bytes =
                isSecondLevel ? state.tree().secondLevelBytes() : state.tree().memoryBytes();
        bytes += state.shipping().copyBytes();
        for (Share share : shares) {
            bytes += share.dataBytes();
        }
        return bytes;
    }

    /** Tells this server the heap that the state needs there. It can exceed the count of the log, so it must decide no command. */
    public void reportTo(PoolLoans loans) {
        Tree tree = state.tree();
        long counted = isSecondLevel ? tree.secondLevelBytes() : tree.memoryBytes();
        long needed = tree.memoryBytes() + tree.excessBytes(loans.layout()::heapOfArray);
        loans.onState(dataBytes() + sessionBytes(), needed - counted);
    }

    /** Returns the memory of sessions and of requests for locks. */
    public long sessionBytes() {
        long bytes = (long) StateLimit.SESSION_BYTES * state.sessions().size();
        for (Share share : shares) {
            bytes += share.sessionBytes();
        }
        return bytes;
    }

    @Override
    public boolean admitsData() {
        return dataBytes() < forData(limitBytes());
    }

    @Override
    public boolean admitsSessions() {
        return sessionBytes() < forSessions(limitBytes());
    }

    @Override
    public boolean hasReserve() {
        return dataBytes() + (isSecondLevel ? 0 : sessionBytes()) < limitBytes();
    }

    /** Returns the memory that is left for a restore or an undo. They may use the reserve from the third feature level on. */
    public long roomForRestore() {
        long limitBytes = isSecondLevel ? forData(limitBytes()) : limitBytes() - sessionBytes();
        return Math.max(0, limitBytes - dataBytes());
    }

    @Override
    public boolean admitsLocks() {
        return admitsData() || isWithinLockReserve(limitBytes(), 1);
    }

    /**
     * Returns true if a write that adds data may use the reserve for locks and elections. Containers, and sessions with many
     * ephemerals, get only its first half. So a program that has filled the data does not take all of it.
     *
     * @param kind the result of {@link TreeGrowth#lockUse}
     */
    public boolean admitsLock(long limitBytes, TreeGrowth.LockUse kind, long session) {
        boolean isModest = kind == TreeGrowth.LockUse.EPHEMERAL && state.tree().ephemeralsOf(session) < MANY_EPHEMERALS;
        return kind != TreeGrowth.LockUse.NONE && isWithinLockReserve(limitBytes, isModest ? 1 : 2);
    }

    /**
     * The data can be far above its limit, after a large write or with a smaller voter. So the reserve counts as used only as far
     * as nodes exist that it would admit.
     */
    private boolean isWithinLockReserve(long limitBytes, int divisor) {
        long admissible = state.tree().temporaryBytes();
        for (Share share : shares) {
            admissible += share.lockBytes();
        }
        long used = Math.min(dataBytes() - forData(limitBytes), admissible);
        return !isSecondLevel && used < StateLimit.forLocks(limitBytes) / divisor;
    }
}
