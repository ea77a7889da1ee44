package synod.cli.migration;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The heap that this process can fill without making the kernel kill the running ZooKeeper. */
final class SpareMemory {
    private SpareMemory() {}

    static long bytes() throws IOException {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        Path info = Path.of("/proc/meminfo");
        return bytes(
                Runtime.getRuntime().maxMemory(),
                Files.isReadable(info) ? Files.readString(info) : "",
                system.getTotalMemorySize(),
                system.getFreeMemorySize());
    }

    /**
     * @param memoryInfo knows the page cache that the kernel can free, but no limit of a container
     * @param totalBytes the limit of the container, or else the memory of the machine
     * @param freeBytes the unused part of it
     */
    static long bytes(long heapBytes, String memoryInfo, long totalBytes, long freeBytes) {
        long available = field(memoryInfo, "MemAvailable");
        boolean isLimited = totalBytes < field(memoryInfo, "MemTotal");
        // The other half is for garbage, and for the growth of ZooKeeper.
        return Math.min(heapBytes, (isLimited ? Math.min(available, freeBytes) : Math.max(available, freeBytes)) / 2);
    }

    private static long field(String memoryInfo, String name) {
        Matcher line = Pattern.compile(name + ": *([0-9]+) kB").matcher(memoryInfo);
        return line.find() ? Long.parseLong(line.group(1)) << 10 : 0;
    }
}
