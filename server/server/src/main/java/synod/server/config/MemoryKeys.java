package synod.server.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.MemoryBudget;
import synod.server.gateway.GatewaySettings;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.HeapLayout;
import synod.service.zookeeper.StateLimit;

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
            .defaultIs("about two thirds of the heap");
    private static final Key<Integer> WATCHES = Key.number(
                    "synod.memory.watchesMiB", 1, 1, "memory for the watches of this server's clients")
            .defaultIs("borrowed from the data");

    static final List<Key<?>> KEYS = List.of(BUDGET, DATA, WATCHES);

    /** The memory of Java outside the heap and the direct memory: code, classes and stacks. {@code bin/synod} has the same value. */
    private static final long NATIVE_BYTES = 128 << 20;

    private MemoryKeys() {}

    static MemoryBudget read(ConfigurationValues values, int maxFrameBytes) {
        long heap = Runtime.getRuntime().maxMemory();
        long direct = maxDirectBytes(heap);
        long given = bytes(values, BUDGET, Long.MAX_VALUE);
        // Some collectors keep a part of -Xmx for themselves.
        if (values.isGiven(BUDGET) && given > heap + heap / 8) {
            values.warn("synod.memory.budgetMiB=" + (given >> 20) + " is above the heap of " + (heap >> 20)
                    + " MiB, so the limits follow the heap. Raise -Xmx instead");
        }
        MemoryBudget chosen = new MemoryBudget(Math.min(given, heap), Math.min(given, direct));
        // In a container, Java reports its limit.
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                        && system.getTotalMemorySize() > 0
                ? fitted(chosen, system.getTotalMemorySize(), maxFrameBytes, values::warn)
                : chosen;
    }

    /** Returns the largest heap that fits into the memory of a machine or a container, next to some direct memory. */
    public static long maxHeapBytes(long totalBytes) {
        return availableBytes(totalBytes) / 5 * 4;
    }

    private static long availableBytes(long totalBytes) {
        return Math.max(totalBytes - NATIVE_BYTES, totalBytes / 2);
    }

    /** Reduces a budget to the memory that exists, but not so far that the server would refuse to start. */
    static MemoryBudget fitted(MemoryBudget chosen, long totalBytes, int maxFrameBytes, Consumer<String> warnings) {
        long least = MemoryBudget.neededFor(maxFrameBytes);
        long fitting = maxHeapBytes(totalBytes);
        long heap = Math.min(chosen.heapBytes(), Math.max(least, fitting));
        // The tables of the collector need a 25th of the heap. The buffers fill at most seven tenths of their budget.
        long direct = (availableBytes(totalBytes) - heap - heap / 25) / 7 * 10;
        if (chosen.heapBytes() > fitting) {
            warnings.accept("the heap of " + (chosen.heapBytes() >> 20) + " MiB does not fit into the "
                    + (totalBytes >> 20) + " MiB of this machine or container: the limits follow a heap of "
                    + (heap >> 20)
                    + " MiB. Garbage can still fill the rest, and the kernel then kills the server. Set -Xmx"
                    + (fitting >> 20) + "m, or add memory");
        }
        return new MemoryBudget(heap, Math.min(chosen.directBytes(), Math.max(Math.max(1, least), direct)));
    }

    /** Returns the limits for clients. With a key for the data or the watches, each has a fixed part, and nothing is borrowed. */
    static ClientLimits limits(ConfigurationValues values, MemoryBudget memory, int maxFrameBytes) {
        Collector collector = "true".equals(javaOption("UseG1GC")) ? Collector.G1 : Collector.OTHER;
        long pool = collector.poolBytes(memory, maxFrameBytes);
        ClientLimits derived = ClientLimits.of(memory, pool);
        if (!values.isGiven(DATA) && !values.isGiven(WATCHES)) {
            return derived.with(layout(0));
        }
        ClientLimits.Loans loans = derived.loans();
        long both = pool + derived.watchBytes() + loans.connectionBytes() - loans.maxConnectionBytes();
        // The key names the limit that the metrics and the log show. The reserves come on top.
        long state = values.isGiven(DATA)
                ? StateLimit.withReserves(bytes(values, DATA, 0))
                : Math.max(pool - loans.maxBytes(), both - bytes(values, WATCHES, 0));
        long watches =
                bytes(values, WATCHES, Math.max(2 * derived.watchBytes(), Math.min(loans.maxBytes(), both - state)));
        if (state + watches > both) {
            values.warn("synod.memory.dataMiB and synod.memory.watchesMiB together are above their "
                    + (StateLimit.forData(both) >> 20)
                    + " MiB of the budget: clients can make this server run out of memory. Raise -Xmx instead");
        }
        return derived.with(state, watches).with(layout(Math.max(0, both - state - watches)));
    }

    private static HeapLayout layout(long spareBytes) {
        return CollectorLayouts.of(MemoryKeys::javaOption, Runtime.getRuntime().maxMemory(), spareBytes);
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
        String option = javaOption("MaxDirectMemorySize");
        long set = option == null ? 0 : Long.parseLong(option);
        return set > 0 ? set : heap;
    }

    /** Returns the value of an option of HotSpot; null if this Java does not have it. */
    static @Nullable String javaOption(String name) {
        try {
            HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return options == null ? null : options.getVMOption(name).getValue();
        } catch (IllegalArgumentException unknown) {
            // Another virtual machine, such as OpenJ9, can lack the option or the whole bean.
            return null;
        }
    }
}
