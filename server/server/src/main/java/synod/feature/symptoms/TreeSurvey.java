package synod.feature.symptoms;

import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.replica.Node;
import synod.server.state.LargestSubtrees;
import synod.server.state.NearLimit;
import synod.service.zookeeper.ClientMemory;

/**
 * Repeats a {@link TreeScan} while the tree changes. It takes the event loop for a millisecond at a time, and rests so long between two
 * scans that it needs at most half a percent of the loop. For the event loop only.
 */
// Ignore the future of the next slice: it ends with the event loop.
@SuppressWarnings("FutureReturnValueIgnored")
final class TreeSurvey {
    private static final long SLICE_NANOS = 1_000_000;
    private static final long PAUSE_NANOS = 3 * SLICE_NANOS;
    private static final int REST_FACTOR = 200;

    /** The rest after a scan if the data has crossed a threshold since. The operator then needs new figures. */
    private static final int URGENT_REST_FACTOR = 10;

    /** The fill level of the data. */
    enum Level {
        NORMAL,
        NEAR,
        FULL;

        static Level of(Node node) {
            ClientMemory.Use data = node.figures().memory().data();
            if (data.bytes() >= data.limitBytes()) {
                return FULL;
            }
            return data.bytes() >= NearLimit.NEAR * data.limitBytes() ? NEAR : NORMAL;
        }
    }

    /**
     * The findings of a scan.
     *
     * @param subtrees none at the level {@code NORMAL}
     * @param dataBytes the memory of all data at the end of the scan, but at least what the scan has visited
     */
    record Result(Level level, List<TreeScan.LongList> lists, List<LargestSubtrees.Size> subtrees, long dataBytes) {}

    private final ScheduledExecutorService loop;
    private final Supplier<@Nullable Node> node;
    private final long minListBytes;
    private final Runnable onNewLevel;
    private Result latest = new Result(Level.NORMAL, List.of(), List.of(), 0);
    private boolean isScanning;
    private long scannedZxid = -1;
    private long workNanos;
    private long endNanos = System.nanoTime();

    /**
     * @param node returns the replica; null while it is loaded
     * @param onNewLevel runs after the first scan at another level
     */
    TreeSurvey(ScheduledExecutorService loop, Supplier<@Nullable Node> node, long minListBytes, Runnable onNewLevel) {
        this.loop = loop;
        this.node = node;
        this.minListBytes = minListBytes;
        this.onNewLevel = onNewLevel;
    }

    Result latest() {
        return latest;
    }

    /** Begins a scan if one is due. */
    void tick() {
        Node present = node.get();
        if (isScanning || present == null) {
            return;
        }
        Level level = Level.of(present);
        long restNanos = System.nanoTime() - endNanos;
        boolean isDue = level != latest.level()
                ? restNanos >= URGENT_REST_FACTOR * workNanos
                : restNanos >= REST_FACTOR * workNanos && present.tree().lastZxid() != scannedZxid;
        if (isDue) {
            isScanning = true;
            scannedZxid = present.tree().lastZxid();
            workNanos = 0;
            slice(new TreeScan(minListBytes, level != Level.NORMAL), level);
        }
    }

    private void slice(TreeScan scan, Level level) {
        Node present = node.get();
        if (present == null) {
            isScanning = false;
            scannedZxid = -1;
            return;
        }
        long start = System.nanoTime();
        boolean isDone = scan.step(present.tree());
        while (!isDone && System.nanoTime() - start < SLICE_NANOS) {
            isDone = scan.step(present.tree());
        }
        endNanos = System.nanoTime();
        // A pause of the process is no work, and must not lengthen the rest.
        workNanos += Math.min(SLICE_NANOS, endNanos - start);
        if (!isDone) {
            loop.schedule(() -> slice(scan, level), PAUSE_NANOS, TimeUnit.NANOSECONDS);
            return;
        }
        isScanning = false;
        boolean isNew = level != latest.level();
        // The count of the log is below that of the scan after deletes, and for large values at the second feature
        // level.
        long dataBytes = Math.max(present.figures().memory().data().bytes(), scan.memoryBytes());
        latest = new Result(level, scan.lists(), scan.subtrees(), dataBytes);
        if (isNew) {
            onNewLevel.run();
        }
    }
}
