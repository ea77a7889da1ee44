package synod.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import synod.kernel.MemoryBudget;
import synod.server.gateway.GatewaySettings;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.commands.StateMemory;

/** Derives the memory budget from the limits of the process and from the keys that begin with {@code synod.memory}. */
final class MemoryKeys {
    private static final int MIN_BUDGET_MIB = 16;

    private MemoryKeys() {}

    static MemoryBudget read(ConfigurationValues values) {
        long heap = Runtime.getRuntime().maxMemory();
        long direct = maxDirectBytes(heap);
        if (values.find("synod.memory.budgetMiB") == null) {
            return new MemoryBudget(heap, direct);
        }
        long given =
                (long) values.number("synod.memory.budgetMiB", MIN_BUDGET_MIB, MIN_BUDGET_MIB, Integer.MAX_VALUE) << 20;
        return new MemoryBudget(Math.min(given, heap), Math.min(given, direct));
    }

    /** Returns the limits for clients. The operator can give the data or the watches more than their share. */
    static ClientLimits limits(ConfigurationValues values, MemoryBudget memory) {
        ClientLimits derived = ClientLimits.of(memory);
        long data = bytes(values, "synod.memory.dataMiB", StateMemory.forData(derived.stateBytes()));
        long watches = bytes(values, "synod.memory.watchesMiB", derived.watchBytes());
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

    private static long bytes(ConfigurationValues values, String key, long fallback) {
        return values.find(key) == null ? fallback : (long) values.number(key, 1, 1, Integer.MAX_VALUE) << 20;
    }

    /**
     * Refuses a maximum length of requests that the memory cannot carry. Only a server checks this: tools read its file with a
     * heap of their own.
     *
     * @throws ConfigurationException with the memory that the length needs
     */
    static void checkFrames(MemoryBudget memory, int maxFrameBytes) {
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
