package synod.service.locks.master;

import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.BytesComparator;

/**
 * Finds nodes that clients use to publish messages (Burrows, The Chubby lock service 4.5). Each change costs a KeepAlive and a read
 * for each reader. A rare change with many readers is the intended use, and so is a frequent one with few readers.
 */
final class FrequentChanges {
    private static final long SECOND = 1_000_000_000L;
    private static final long PERIOD_NANOS = 60 * SECOND;

    /** A change can have two rounds: one for the caches, and one for the observers. */
    private static final int MIN_ROUNDS = 120;

    private static final int MIN_EVENTS = 6_000;

    /** The nodes with a single reader can be many, and they are not counted. */
    private static final int MIN_READERS = 2;

    private static final int MAX_NODES = 10_000;

    private record Count(int rounds, int events) {}

    private final TreeMap<Bytes, Count> counts = new TreeMap<>(BytesComparator.BY_BYTES);
    private long beganNanos;

    FrequentChanges(long now) {
        beganNanos = now;
    }

    /** Counts a round of events for the readers of a node. */
    void count(Bytes path, int readers) {
        if (readers >= MIN_READERS && (counts.size() < MAX_NODES || counts.containsKey(path))) {
            counts.merge(
                    path, new Count(1, readers), (sum, one) -> new Count(sum.rounds() + 1, sum.events() + readers));
        }
    }

    /** Reports the busiest node at the end of each period, if it is above the limits. */
    void onTick(long now, Consumer<BusyNode> warnings) {
        long passed = now - beganNanos;
        if (passed < PERIOD_NANOS) {
            return;
        }
        counts.entrySet().stream()
                .filter(node -> node.getValue().rounds() >= MIN_ROUNDS
                        && node.getValue().events() >= MIN_EVENTS)
                .max(Map.Entry.comparingByValue(Comparator.comparingInt(Count::events)))
                .ifPresent(node -> warnings.accept(
                        new BusyNode(node.getKey(), node.getValue().events(), (int) (passed / SECOND))));
        counts.clear();
        beganNanos = now;
    }
}
