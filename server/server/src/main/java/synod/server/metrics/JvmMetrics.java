package synod.server.metrics;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Metrics of the Java process, with the names of the Prometheus library that ZooKeeper 3.9 contains. For one thread.
 */
public final class JvmMetrics {
    /** Searching for deadlocks stops all threads for a moment, and counting open files takes long if there are many. */
    private static final long SLOW_INTERVAL_NANOS = 10_000_000_000L;

    private static final Path PROCESS_STATUS = Path.of("/proc/self/status");

    private final MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    private final List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans();
    private final List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    private final List<BufferPoolMXBean> buffers = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class);
    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final ClassLoadingMXBean classes = ManagementFactory.getClassLoadingMXBean();
    private final java.lang.management.OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
    private boolean hasSlow;
    private long slowNanos;
    private boolean hasDeadlocks;
    private long deadlocksNanos;
    private long deadlocked;
    /** -1 if this system does not tell the number. */
    private long openFiles = -1;

    private long maxFiles;

    /**
     * Writes the number of open files with ZooKeeper's names.
     *
     * @param now monotonic nanoseconds
     */
    public void writeFiles(MetricsSink text, long now) {
        refresh(now);
        if (openFiles >= 0) {
            one(text, "open_file_descriptor_count", openFiles);
            one(text, "max_file_descriptor_count", maxFiles);
        }
    }

    /**
     * Writes the metrics of the process and its memory.
     *
     * @param now monotonic nanoseconds
     */
    public void write(MetricsSink text, long now) {
        refresh(now);
        if (!hasDeadlocks || now - deadlocksNanos >= SLOW_INTERVAL_NANOS) {
            hasDeadlocks = true;
            deadlocksNanos = now;
            long @Nullable [] found = threads.findDeadlockedThreads();
            deadlocked = found == null ? 0 : found.length;
        }
        writeMemory(text);
        ofCollectors(text);
        ofThreads(text);
        ofProcess(text);
    }

    private void refresh(long now) {
        if (!hasSlow || now - slowNanos >= SLOW_INTERVAL_NANOS) {
            hasSlow = true;
            slowNanos = now;
            if (system instanceof com.sun.management.UnixOperatingSystemMXBean unix) {
                openFiles = unix.getOpenFileDescriptorCount();
                maxFiles = unix.getMaxFileDescriptorCount();
            }
        }
    }

    /** Writes only the metrics of the memory. Unlike {@link #write}, it does not stop the threads. */
    public void writeMemory(MetricsSink text) {
        MemoryUsage heap = memory.getHeapMemoryUsage();
        MemoryUsage other = memory.getNonHeapMemoryUsage();
        area(text, "jvm_memory_bytes_used", heap, other, MemoryUsage::getUsed);
        area(text, "jvm_memory_bytes_committed", heap, other, MemoryUsage::getCommitted);
        area(text, "jvm_memory_bytes_max", heap, other, MemoryUsage::getMax);
        begin(text, "jvm_memory_pool_bytes_used");
        for (MemoryPoolMXBean pool : pools) {
            text.sample("", pool.getUsage().getUsed(), "pool", pool.getName());
        }
        begin(text, "jvm_memory_pool_bytes_max");
        for (MemoryPoolMXBean pool : pools) {
            text.sample("", pool.getUsage().getMax(), "pool", pool.getName());
        }
        begin(text, "jvm_memory_pool_collection_used_bytes");
        for (MemoryPoolMXBean pool : pools) {
            MemoryUsage after = pool.getCollectionUsage();
            if (after != null) {
                text.sample("", after.getUsed(), "pool", pool.getName());
            }
        }
        begin(text, "jvm_buffer_pool_used_bytes");
        for (BufferPoolMXBean pool : buffers) {
            text.sample("", pool.getMemoryUsed(), "pool", pool.getName());
        }
    }

    private static void area(
            MetricsSink text, String name, MemoryUsage heap, MemoryUsage other, ToLongFunction<MemoryUsage> value) {
        begin(text, name);
        text.sample("", value.applyAsLong(heap), "area", "heap");
        text.sample("", value.applyAsLong(other), "area", "nonheap");
    }

    private void ofCollectors(MetricsSink text) {
        begin(text, "jvm_gc_collection_seconds");
        for (GarbageCollectorMXBean collector : collectors) {
            text.sample("_count", collector.getCollectionCount(), "gc", collector.getName());
            text.sample("_sum", collector.getCollectionTime() / 1e3, "gc", collector.getName());
        }
    }

    private void ofThreads(MetricsSink text) {
        one(text, "jvm_threads_current", threads.getThreadCount());
        one(text, "jvm_threads_daemon", threads.getDaemonThreadCount());
        one(text, "jvm_threads_peak", threads.getPeakThreadCount());
        one(text, "jvm_threads_started_total", threads.getTotalStartedThreadCount());
        one(text, "jvm_threads_deadlocked", deadlocked);
        Map<Thread.State, Integer> states = new EnumMap<>(Thread.State.class);
        // Without stack traces this call does not stop the threads.
        for (ThreadInfo info : threads.getThreadInfo(threads.getAllThreadIds(), 0)) {
            if (info != null) {
                states.merge(info.getThreadState(), 1, Integer::sum);
            }
        }
        begin(text, "jvm_threads_state");
        for (Thread.State state : Thread.State.values()) {
            text.sample("", states.getOrDefault(state, 0), "state", state.name());
        }
        one(text, "jvm_classes_loaded", classes.getLoadedClassCount());
    }

    private void ofProcess(MetricsSink text) {
        begin(text, "process_start_time_seconds");
        text.sample("", ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
        if (system instanceof com.sun.management.UnixOperatingSystemMXBean unix) {
            begin(text, "process_cpu_seconds_total");
            text.sample("", unix.getProcessCpuTime() / 1e9);
            one(text, "process_open_fds", openFiles);
            one(text, "process_max_fds", maxFiles);
        }
        for (String line : processStatus()) {
            if (line.startsWith("VmSize:")) {
                one(text, "process_virtual_memory_bytes", kilobytes(line));
            } else if (line.startsWith("VmRSS:")) {
                one(text, "process_resident_memory_bytes", kilobytes(line));
            }
        }
    }

    /** Returns the lines of Linux about this process; none on other systems. */
    private static List<String> processStatus() {
        try {
            return Files.isReadable(PROCESS_STATUS) ? Files.readAllLines(PROCESS_STATUS) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + PROCESS_STATUS, e);
        }
    }

    private static long kilobytes(String line) {
        return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
    }

    private static void one(MetricsSink text, String name, long value) {
        begin(text, name);
        text.sample("", value);
    }

    private static void begin(MetricsSink text, String name) {
        text.begin(MetricNames.of(name));
    }
}
