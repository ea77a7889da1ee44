package synod.server.loop;

import java.util.EnumMap;
import java.util.Map;
import synod.service.zookeeper.WriteLimit;

/** Limits for the writes of this server's clients, each for its own reason. The strongest one holds. For one thread. */
final class WriteLimits {
    private final Map<LimitReason, WriteLimit> limits = new EnumMap<>(LimitReason.class);

    void set(LimitReason reason, WriteLimit limit) {
        limits.put(reason, limit);
    }

    WriteLimit strongest() {
        WriteLimit strongest = WriteLimit.NONE;
        for (WriteLimit limit : limits.values()) {
            strongest = limit.compareTo(strongest) > 0 ? limit : strongest;
        }
        return strongest;
    }
}
