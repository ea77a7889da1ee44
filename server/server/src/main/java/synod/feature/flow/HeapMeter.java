package synod.feature.flow;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;

/** Measures the heap that was in use after the last collection, compared with 90 % of the maximum. */
final class HeapMeter {
    private static final double FULL = 0.9;

    private final List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans();

    /** Returns the load; NaN if the collector does not report it. */
    double load() {
        long used = 0;
        boolean isReported = false;
        for (MemoryPoolMXBean pool : pools) {
            MemoryUsage usage = pool.getType() == MemoryType.HEAP ? pool.getCollectionUsage() : null;
            used += usage == null ? 0 : usage.getUsed();
            isReported |= usage != null;
        }
        return isReported ? used / (FULL * Runtime.getRuntime().maxMemory()) : Double.NaN;
    }
}
