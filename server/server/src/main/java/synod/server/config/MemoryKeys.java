package synod.server.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import synod.kernel.MemoryBudget;
import synod.server.gateway.GatewaySettings;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.commands.StateMemory;

/** Derives the memory budget from the limits of the process and from the keys that begin with {@code synod.memory}. */
public final class MemoryKeys {
    private static final int MIN_BUDGET_MIB = 16;

    private static final Key<Integer> BUDGET = Key.number(
                    "synod.memory.budgetMiB",
                    MIN_BUDGET_MIB,
                    MIN_BUDGET_MIB,
                    "memory from which the server derives its limits. Set it if the server shares its process")
            .defaultIs("the heap");
    private static final Key<Integer> DATA = Key.number(
                    "synod.memory.dataMiB",
                    1,
                    1,
                    "memory for znodes, ACLs, lock nodes and transaction outcomes. The smallest value of all voters"
                            + " counts: see limits")
            .defaultIs("31.5 % of the heap");
    private static final Key<Integer> WATCHES = Key.number(
                    "synod.memory.watchesMiB", 1, 1, "memory for the watches of this server's clients")
            .defaultIs("6 % of the heap");

    static final List<Key<?>> KEYS = List.of(BUDGET, DATA, WATCHES);

    private MemoryKeys() {}

    static MemoryBudget read(ConfigurationValues values) {
        long heap = Runtime.getRuntime().maxMemory();
        long direct = maxDirectBytes(heap);
        long given = bytes(values, BUDGET, Long.MAX_VALUE);
        return new MemoryBudget(Math.min(given, heap), Math.min(given, direct));
    }

    /** Returns the limits for clients. The operator can give the data or the watches more than their share. */
    static ClientLimits limits(ConfigurationValues values, MemoryBudget memory) {
        ClientLimits derived = ClientLimits.of(memory);
        long data = bytes(values, DATA, StateMemory.forData(derived.stateBytes()));
        long watches = bytes(values, WATCHES, derived.watchBytes());
        // The key names the limit that the metrics and the log show. The sessions come on top.
        long state = data == StateMemory.forData(derived.stateBytes())
                ? derived.stateBytes()
                : StateMemory.withSessions(data);
        if (state + watches > derived.stateBytes() + derived.watchBytes()) {
            values.warn("synod.memory.dataMiB and synod.memory.watchesMiB together are above their "
                    + ((StateMemory.forData(derived.stateBytes()) + derived.watchBytes()) >> 20)
                    + " MiB of the budget: clients can make this server run out of memory. Raise -Xmx instead");
        }
        return derived.with(state, watches);
    }

    private static long bytes(ConfigurationValues values, Key<Integer> key, long fallback) {
        return values.isGiven(key) ? values.get(key).longValue() << 20 : fallback;
    }

    /**
     * Refuses a maximum length of requests that the memory cannot carry. Only a server checks this: tools read its file with a
     * heap of their own.
     *
     * @throws ConfigurationException with the memory that the length needs
     */
    public static void checkFrames(MemoryBudget memory, int maxFrameBytes) {
        if (maxFrameBytes <= Math.max(memory.maxFrameBytes(), GatewaySettings.DEFAULT_FRAME_BYTES)) {
            return;
        }
        long needed = (MemoryBudget.neededFor(maxFrameBytes) >> 20) + 1;
        // Some collectors keep a part of -Xmx for themselves.
        long proposed = needed + needed / 8;
        String option =
                memory.directBytes() < memory.heapBytes() ? "-XX:MaxDirectMemorySize=" + proposed + "m -Xmx" : "-Xmx";
        throw new ConfigurationException("jute.maxbuffer=" + maxFrameBytes + " needs a heap of " + needed
                + " MiB, and this server has " + (Math.min(memory.heapBytes(), memory.directBytes()) >> 20)
                + " MiB: start it with " + option + proposed + "m, or set jute.maxbuffer=" + memory.maxFrameBytes()
                + " or less");
    }

    private static long maxDirectBytes(long heap) {
        HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        long set = options == null
                ? 0
                : Long.parseLong(options.getVMOption("MaxDirectMemorySize").getValue());
        return set > 0 ? set : heap;
    }
}
