package synod.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Writes the wall time and the processor time of each test class into the folder {@code -Dsynod.times}, for {@code .ci/times}. A third
 * word says whether a test with a tag has run in that time.
 */
public final class ClassTimes implements TestExecutionListener {
    private static final Path STAT = Path.of("/proc/self/stat");
    private static final int MILLIS_PER_TICK = 10;

    private final @Nullable String folder = System.getProperty("synod.times");
    private long beganNanos;
    private long beganCpuMillis;
    private boolean isTagged;

    @Override
    public void executionStarted(TestIdentifier test) {
        if (folder != null && className(test) != null) {
            beganNanos = System.nanoTime();
            beganCpuMillis = cpuMillis();
            isTagged = false;
        }
        isTagged |= test.getTags().contains(TestTag.create("full"))
                || test.getTags().contains(TestTag.create("larger"));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        String name = className(test);
        if (folder != null && name != null) {
            String line = String.format(
                    Locale.ROOT,
                    "%.2f %.2f %s%n",
                    (System.nanoTime() - beganNanos) / 1e9,
                    (cpuMillis() - beganCpuMillis) / 1e3,
                    isTagged ? "tagged" : "untagged");
            try {
                Files.writeString(Files.createDirectories(Path.of(folder)).resolve(name), line);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns the name of a class directly below the engine, or null for all other parts of a run. */
    private static @Nullable String className(TestIdentifier test) {
        return test.getUniqueIdObject().getSegments().size() == 2
                        && test.getSource().orElse(null) instanceof ClassSource source
                ? source.getClassName()
                : null;
    }

    /** Includes the processes that the tests have started. */
    private static long cpuMillis() {
        ProcessHandle self = ProcessHandle.current();
        return millisOf(self)
                + self.descendants().mapToLong(ClassTimes::millisOf).sum()
                + millisOfEndedChildren();
    }

    private static long millisOf(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
    }

    /** Only Linux reports this time, in the fields cutime and cstime. */
    private static long millisOfEndedChildren() {
        if (!Files.exists(STAT)) {
            return 0;
        }
        try {
            String stat = Files.readString(STAT);
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return MILLIS_PER_TICK * (Long.parseLong(fields[13]) + Long.parseLong(fields[14]));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
