package synod.resilience;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Newest version of a service's data that a caller has seen, such as a zxid. All commands of one session share it; see {@link
 * CommandBuilder#notOlderThan}. Thread-safe.
 */
public final class SeenVersion {
    private final AtomicLong newest;

    /** Starts with a version that the caller knows, or with the lowest one of the service. */
    public SeenVersion(long first) {
        newest = new AtomicLong(first);
    }

    /** Records a version, for example that of a write or an event. An older one has no effect. */
    public void advance(long version) {
        newest.accumulateAndGet(version, Math::max);
    }

    /** Returns the highest recorded version. */
    public long newest() {
        return newest.get();
    }
}
