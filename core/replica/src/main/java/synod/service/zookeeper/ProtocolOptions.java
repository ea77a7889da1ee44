package synod.service.zookeeper;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import synod.wire.zookeeper.KeeperFlag;

/**
 * The choices of a server in the parts of the protocol that only some clients know.
 *
 * @param hasExactCodes true if all clients get QuotaExceeded and ThrottledOp, although some fail on these codes
 * @param hasKeepalives true if waiting clients get unsolicited replies to pings, although some fail on these frames
 * @param zone the availability zone that clients of ClickHouse Keeper read; empty for none
 * @param disabledFlags the features of ClickHouse Keeper that this server does not announce
 * @param maxRequestBytes the maximum length of a request
 * @param maxBatchBytes the maximum length of a multi read from a client of ClickHouse Keeper
 */
public record ProtocolOptions(
        boolean hasExactCodes,
        boolean hasKeepalives,
        String zone,
        Set<KeeperFlag> disabledFlags,
        int maxRequestBytes,
        int maxBatchBytes,
        MultiReadLimits multiRead) {
    /**
     * The operator's limits for a multi read, as in ZooKeeper 3.10. Only a positive number is a limit.
     *
     * @param maxBytes counts values and the names of children, but no headers and no Stat
     */
    public record MultiReadLimits(int maxParts, int maxBytes) {}

    /** The options of a replica that is not part of a server. It takes requests of any length. */
    public static final ProtocolOptions DEFAULTS = new ProtocolOptions(
            false,
            false,
            "",
            EnumSet.noneOf(KeeperFlag.class),
            Integer.MAX_VALUE,
            Integer.MAX_VALUE,
            new MultiReadLimits(0, 0));

    public ProtocolOptions {
        disabledFlags = Collections.unmodifiableSet(new TreeSet<>(disabledFlags));
    }

    /** Returns the same options with the exact error codes for all clients. */
    public ProtocolOptions withExactCodes() {
        return new ProtocolOptions(true, hasKeepalives, zone, disabledFlags, maxRequestBytes, maxBatchBytes, multiRead);
    }

    /** Returns the same options with keepalives. */
    public ProtocolOptions withKeepalives() {
        return new ProtocolOptions(hasExactCodes, true, zone, disabledFlags, maxRequestBytes, maxBatchBytes, multiRead);
    }
}
