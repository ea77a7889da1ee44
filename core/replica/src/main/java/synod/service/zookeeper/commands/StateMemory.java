package synod.service.zookeeper.commands;

import java.util.Arrays;
import java.util.function.LongSupplier;
import synod.kernel.DataRoom;
import synod.service.zookeeper.ClientLimits;

/**
 * Compares the memory of the replicated state with its limit. Nine tenths of the limit are for data, and one tenth is for sessions.
 * All figures are estimates that depend on the log alone.
 */
public final class StateMemory implements DataRoom {
    /** A session in the table, in a snapshot and in the leader's timers. Another value needs a new feature level. */
    public static final int SESSION_BYTES = 200;

    /** The part of the state that another service holds. */
    public interface Share {
        /** Returns the memory of its data. */
        long dataBytes();

        /** Returns the memory of its sessions. */
        default long sessionBytes() {
            return 0;
        }
    }

    private final ZooKeeperState state;
    private Share[] shares = new Share[0];
    private LongSupplier limit = () -> ClientLimits.UNLIMITED;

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

    /** Returns the part of a limit that is for data. */
    public static long forData(long limitBytes) {
        return limitBytes - forSessions(limitBytes);
    }

    /** Returns the limit whose part for data is this large. */
    public static long withSessions(long dataBytes) {
        return dataBytes + dataBytes / 9;
    }

    /** Returns the part of a limit that is for sessions. */
    public static long forSessions(long limitBytes) {
        return limitBytes / 10;
    }

    /** Returns the limit in the log; {@link ClientLimits#UNLIMITED} with ZAB, and at the first feature level. */
    public long limitBytes() {
        return limit.getAsLong();
    }

    /** Returns the memory of znodes, ACLs, copies of mirrors, lock nodes and transaction outcomes. */
    public long dataBytes() {
        long bytes = state.tree().memoryBytes() + state.shipping().copyBytes();
        for (Share share : shares) {
            bytes += share.dataBytes();
        }
        return bytes;
    }

    /** Returns the memory of sessions and of requests for locks. */
    public long sessionBytes() {
        long bytes = (long) SESSION_BYTES * state.sessions().size();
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
        return dataBytes() < limitBytes();
    }
}
