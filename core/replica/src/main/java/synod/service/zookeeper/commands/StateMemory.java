package synod.service.zookeeper.commands;

import synod.kernel.DataRoom;
import synod.service.zookeeper.ClientLimits;

/**
 * Compares the memory of the replicated state with its limit. Nine tenths of the limit are for data, and one tenth is for sessions.
 * All figures are estimates that depend on the log alone.
 */
public final class StateMemory implements DataRoom {
    /** A session in the table, in a snapshot and in the leader's timers. Another value needs a new feature level. */
    public static final int SESSION_BYTES = 200;

    /** The part of the state that other services hold. */
    public interface Others {
        /** For a server with no other service, whose log has no limit. */
        Others NONE = new Others() {
            @Override
            public long limitBytes() {
                return ClientLimits.UNLIMITED;
            }

            @Override
            public long dataBytes() {
                return 0;
            }

            @Override
            public long sessionBytes() {
                return 0;
            }
        };

        /** Returns the limit in the log; {@link ClientLimits#UNLIMITED} if it has none. */
        long limitBytes();

        /** Returns the memory of their data. */
        long dataBytes();

        /** Returns the memory of their sessions. */
        long sessionBytes();
    }

    private final ZooKeeperState state;
    private Others others = Others.NONE;

    StateMemory(ZooKeeperState state) {
        this.state = state;
    }

    void shareWith(Others services) {
        others = services;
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
        return others.limitBytes();
    }

    /** Returns the memory of znodes, ACLs, copies of mirrors, lock nodes and transaction outcomes. */
    public long dataBytes() {
        return state.tree().memoryBytes() + state.shipping().copyBytes() + others.dataBytes();
    }

    /** Returns the memory of sessions and of requests for locks. */
    public long sessionBytes() {
        return (long) SESSION_BYTES * state.sessions().size() + others.sessionBytes();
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
