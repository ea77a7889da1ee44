package synod.jta;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import synod.jta.RecoveryStatus.State;

/** The result of the last recovery scan of each resource. Thread-safe. */
final class ScanResults {
    /** A pass that takes longer probably waits for a driver without a socket timeout. */
    private static final Duration LONGEST_PASS = Duration.ofMinutes(1);

    private static final RecoveryStatus SCANNED =
            new RecoveryStatus(State.UP, "recovery can list its prepared branches");
    private static final RecoveryStatus NOT_SCANNED =
            new RecoveryStatus(State.UNKNOWN, "no recent scan: recovery waits for Synod or for a resource");

    private record Result(RecoveryStatus status, long timeNanos) {}

    private final Map<String, Result> results = new ConcurrentHashMap<>();
    private final long validNanos;

    ScanResults(Duration recoveryInterval) {
        validNanos = recoveryInterval.plus(LONGEST_PASS).toNanos();
    }

    void onScanned(String resource, long nowNanos) {
        results.put(resource, new Result(SCANNED, nowNanos));
    }

    void onFailed(String resource, String detail, long nowNanos) {
        results.put(resource, new Result(new RecoveryStatus(State.DOWN, detail), nowNanos));
    }

    /** A failure stays until a scan succeeds. A success counts only while recovery can still run. */
    RecoveryStatus status(String resource, boolean isConnected, long nowNanos) {
        Result last = results.get(resource);
        if (last == null) {
            return NOT_SCANNED;
        }
        boolean isCurrent = isConnected && nowNanos - last.timeNanos() <= validNanos;
        return isCurrent || last.status().state() == State.DOWN ? last.status() : NOT_SCANNED;
    }
}
