package synod.server.config;

import synod.kernel.MemoryBudget;
import synod.service.zookeeper.HeapLayout;

/** The garbage collectors of Java, as far as they change the limits of a server. */
public enum Collector {
    G1("G1", "UseG1GC"),
    SHENANDOAH("Shenandoah", "UseShenandoahGC"),
    ZGC("ZGC", "UseZGC"),
    OTHER("", "");

    /** Other collectors than G1 keep a third of the heap for new objects, or need more free space. */
    private static final int POOL_PERCENT_WITHOUT_G1 = 60;

    private final String title;
    private final String option;

    Collector(String title, String option) {
        this.title = title;
        this.option = option;
    }

    /** Returns the collector of a {@code GarbageCollectorMXBean} with this name. Without a name, it is the default of a server. */
    public static Collector ofBean(String name) {
        for (Collector each : values()) {
            if (name.isEmpty() || name.startsWith(each.title)) {
                return each;
            }
        }
        return OTHER;
    }

    /** Returns the name by which the manual calls this collector. */
    public String title() {
        return title;
    }

    /** Returns the part of a budget for the data, the watches and the connections. */
    public long poolBytes(MemoryBudget memory, int maxFrameBytes) {
        long pool = memory.poolBytes(maxFrameBytes);
        return this == G1 ? pool : Math.min(pool, memory.heapBytes() / 100 * POOL_PERCENT_WITHOUT_G1);
    }

    /** Returns the way in which this collector stores large arrays if no further option tunes it. */
    public HeapLayout layout(long heapBytes) {
        return CollectorLayouts.of(name -> name.equals(option) ? "true" : null, heapBytes, 0);
    }
}
